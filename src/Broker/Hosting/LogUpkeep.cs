using Platform.Broker.Lifecycle;
using Platform.Broker.Quorum;

namespace Platform.Broker.Hosting;

/// <summary>Compacts logs, and reads what is at rest to notice disks that rot.</summary>
internal sealed class LogUpkeep : BrokerPart
{
    private readonly NodeParts _node;
    private readonly CleanupGate _gate;
    private readonly ILogger _logger;
    private readonly CleanerMetrics _metrics;
    private readonly TopicLogMetrics _topicMetrics;
    private CleanerWorkers? _cleaners;
    private ScrubWorker? _scrubber;

    public LogUpkeep(NodeParts node, CleanupGate gate, ILogger logger)
    {
        (_node, _logger) = (node, logger);
        _gate = gate;
        _metrics = new CleanerMetrics(node.MetricsOwner, node.Logs, () => _cleaners, node.Options.Time);
        _topicMetrics = new TopicLogMetrics(node.MetricsOwner, node.Logs);
    }

    public override void Start()
    {
        _cleaners = new CleanerWorkers(_node.Logs.Cleaner, _node.EffectiveConfig, _gate, _node.Options.Time, _logger);
        _scrubber = new ScrubWorker(_node.Logs.Scrubber, _node.EffectiveConfig, _node.Options.Time, _logger);
    }

    public override ValueTask StopAsync()
    {
        _scrubber?.Dispose();
        _cleaners?.Dispose();
        return default;
    }

    public override void DisposeMetrics()
    {
        _metrics.Dispose();
        _topicMetrics.Dispose();
    }
}
