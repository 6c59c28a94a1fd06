using Platform.Broker.Apis.Telemetry;
using Platform.Broker.Network;
using Platform.Broker.Telemetry;

namespace Platform.Broker.Hosting;

/// <summary>What clients tell of themselves.</summary>
internal sealed class TelemetryPart : BrokerPart
{
    private readonly ClientMetrics _metrics;
    private readonly ClientTelemetry _telemetry;
    private readonly int _maxBytes;
    private readonly Func<Uuid> _newId;

    public TelemetryPart(NodeParts node)
    {
        var reports = new ClientReports();
        (_maxBytes, _newId) = (node.Config[BrokerConfigs.TelemetryMaxBytes], node.Options.NewId);
        _metrics = new ClientMetrics(node.MetricsOwner, reports, node.Options.Time);
        _telemetry = new ClientTelemetry(node.Metadata, _maxBytes, reports, _metrics);
    }

    /// <summary>Adds its APIs.</summary>
    public void AddTo(ApiHandlerTable table) => table
        .Add(new GetTelemetrySubscriptionsHandler(_telemetry, _maxBytes, _newId))
        .Add(new PushTelemetryHandler(_telemetry));

    public override void DisposeMetrics() => _metrics.Dispose();
}
