using Platform.Broker.Lifecycle;
using Platform.Broker.Network;
using Platform.Broker.Quorum;
using Platform.Cluster.Controller;

namespace Platform.Broker.Hosting;

/// <summary>The role of a controller: its listeners, which voters, observers and brokers connect to.</summary>
internal sealed class ControllerServer : IAsyncDisposable
{
    private readonly NodeParts _node;
    private readonly IRequestServer _server;
    private readonly ControllerMetrics _metrics;
    private readonly ControllerChannel _active;
    private readonly ControllerRegistrar _registrar;
    private readonly DuplicateNodeCheck _duplicates;
    private readonly CancellationTokenSource _stopping = new();
    private Task _watching = Task.CompletedTask;
    private List<BoundListener> _listeners = [];

    /// <summary>A controller that does not listen yet.</summary>
    public ControllerServer(NodeParts node)
    {
        _node = node;
        var handlers = ControllerHandlers.Create(node, QuorumSetup.LocalChannel(node));
        _server = ListenerSetup.Server(node, new RequestDispatcher(handlers, node.Options.Time),
            node.Options.LoggerFactory.CreateLogger<ControllerServer>());
        _metrics = new ControllerMetrics(node.MetricsOwner, node.Quorum, node.EffectiveConfig);
        _active = QuorumSetup.Channel(node);
        _registrar = new ControllerRegistrar(
            _active, node.Options.Time, node.Options.LoggerFactory.CreateLogger<ControllerRegistrar>());
        _duplicates = QuorumSetup.Duplicates(node);
    }

    /// <summary>Where this controller is found.</summary>
    public IReadOnlyList<EndPoint> EndPoints { get; private set; } = [];

    /// <summary>Sees to it that nobody else is this controller, as long as it does not listen itself.</summary>
    /// <exception cref="BrokerStartException">Another live process has this node's id.</exception>
    public async Task RefuseDuplicateAsync(CancellationToken cancellation)
    {
        if (await _duplicates.FindOtherAsync(cancellation) is { } taken)
            throw new BrokerStartException(taken);
    }

    /// <summary>Takes the ports, and tells those of this process which they are.</summary>
    public void Bind()
    {
        _listeners = ListenerSetup.Bind(_server, _node, isController: true);
        EndPoints = [.. _listeners.Select(listener => ListenerSetup.Advertised(listener, _node.Config))];
        _node.Options.BoundControllers?.Set(_node.NodeId, new HostAndPort(EndPoints[0].Host, EndPoints[0].Port));
    }

    /// <summary>Starts to accept.</summary>
    public void Start()
    {
        _listeners.ForEach(_server.Accept);
        _registrar.Start(_node.NodeId, EndPoints);
        _watching = WatchAsync();
    }

    /// <summary>Shows nothing of this controller any more.</summary>
    public void DisposeMetrics() => _metrics.Dispose();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Client.Background.CancelAsync(_node.Options.Time, _stopping);
        await Client.Background.WhenEnded(_watching);
        await _registrar.DisposeAsync();
        _active.Dispose();
        await _server.DisposeAsync();
        _metrics.Dispose();
    }

    private async Task WatchAsync()
    {
        await Task.Yield();
        if (await _duplicates.WatchAsync(_stopping.Token) is { } taken)
            _node.OnFatal(new BrokerStartException(taken));
        else if (await FindSecondRecoveryAsync() is { } other)
            _node.OnFatal(new BrokerStartException(
                $"the quorum was recovered on two nodes: {other.Server} reports node {other.LeaderId} as the active controller, but node {_node.NodeId} "
                + "is the only voter in its own log. Run 'platform quorum recover --as-observer --execute' on the node that you did not choose"));
    }

    // A leader from before the recovery is ignored, because it steps down when it reaches this node.
    private async Task<OtherLeader?> FindSecondRecoveryAsync()
    {
        if (_node.Addresses.Voters.Voters is not [var only] || only.Id != _node.NodeId || !IsRecovered(_node.Quorum.Leader.Epoch))
            return null;
        var leaders = await QuorumSetup.OtherQuorums(_node.Config, _node.Options, _node.ClusterId).FindAsync(_stopping.Token);
        return leaders.Find(static leader => IsRecovered(leader.Epoch));

        static bool IsRecovered(int epoch) => RecoveredMetadata.IsRecoveryBetween(0, epoch);
    }
}
