using Platform.Broker.Apis.Cluster;
using Platform.Broker.Balancing;
using Platform.Broker.Network;
using Platform.Broker.Quorum;
using AdminClient = Platform.Client.Admin.AdminClient;

namespace Platform.Broker.Hosting;

/// <summary>A broker's part in self-healing: the balancer's loop, and the API that describes its plan.</summary>
internal sealed class BalancerPart : BrokerPart, IDisposable
{
    private readonly NodeParts _node;
    private readonly Func<IReadOnlyList<EndPoint>> _ownEndPoints;
    private readonly BalancerAdvisor _advisor;
    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;

    public BalancerPart(NodeParts node, MetadataBarrier barrier, Func<IReadOnlyList<EndPoint>> ownEndPoints)
    {
        _node = node;
        _ownEndPoints = ownEndPoints;
        History = new BalancerHistory(node.Options.Time);
        _advisor = new BalancerAdvisor(node.Config, node.Metadata, barrier, History, node.Options.Time);
    }

    public BalancerHistory History { get; }

    public void AddTo(ApiHandlerTable table) =>
        table.Add(new DescribeBalancerHandler(_advisor, NewAdmin, _stopping.Token));

    public override void Start()
    {
        var options = _node.Options;
        var logger = options.LoggerFactory.CreateLogger<Balancer>();
        var events = new BalancerEvents(options.Events, _node.NodeId, options.Time, logger);
        var balancer = new Balancer(
            _advisor, events, _node.Metadata, () => _node.Quorum.Leader.LeaderId, NewAdmin, options.Time);
        _running = balancer.RunAsync(_stopping.Token);
    }

    public override async ValueTask StopAsync()
    {
        await Background.CancelAsync(_node.Options.Time, _stopping);
        await Background.WhenEnded(_running);
        Dispose();
    }

    public void Dispose() => _stopping.Dispose();

    private AdminClient NewAdmin() => new(Peers.ClientOf(_node, "balancer", _ownEndPoints()));
}
