using Platform.Broker.Network;
using Platform.Broker.Quorum;
using Platform.Broker.Replication;

namespace Platform.Broker.Hosting;

/// <summary>Where clients and other brokers come in.</summary>
/// <param name="node">The node.</param>
/// <param name="dispatcher">Answers them.</param>
/// <param name="rates">How often they may connect.</param>
/// <param name="controller">Ends what still waits for the controller when the listeners close.</param>
/// <param name="replicas">Ends what still waits for followers.</param>
internal sealed class BrokerListeners(
    NodeParts node, RequestDispatcher dispatcher, ConnectionRates rates, ControllerChannel controller, ReplicaManager replicas) : BrokerPart
{
    private readonly IRequestServer _server =
        ListenerSetup.Server(node, dispatcher, node.Options.LoggerFactory.CreateLogger<SocketServer>(), rates);

    private ConnectionMetrics? _metrics;
    private List<BoundListener> _listeners = [];

    /// <summary>Where clients find this broker.</summary>
    public IReadOnlyList<EndPoint> Advertised { get; private set; } = [];

    /// <summary>The connections and their request memory.</summary>
    public IRequestServer Server => _server;

    /// <summary>Connections open now.</summary>
    public int ConnectionCount => _server.ConnectionCount;

    /// <summary>Takes the ports; nobody is let in yet.</summary>
    public void Bind()
    {
        _listeners = ListenerSetup.Bind(_server, node, isController: false);
        Advertised = [.. _listeners.Select(listener => ListenerSetup.Advertised(listener, node.Config))];
    }

    public override void Start() => _metrics = new ConnectionMetrics(node.MetricsOwner, _server, node.Options.Files.OpenFiles);

    public override void DisposeMetrics() => _metrics?.Dispose();

    /// <inheritdoc cref="ListenerSetup.WhenReadyAsync"/>
    public Task WhenReadyAsync(CancellationToken cancellation) => ListenerSetup.WhenReadyAsync(_listeners, cancellation);

    /// <summary>Lets clients in.</summary>
    public void Open() => _listeners.ForEach(_server.Accept);

    public override async ValueTask StopAsync()
    {
        var closing = _server.DisposeAsync();
        controller.Stop();
        // Who waits for followers would keep its connection open until its request times out.
        replicas.Retire();
        await closing;
    }
}
