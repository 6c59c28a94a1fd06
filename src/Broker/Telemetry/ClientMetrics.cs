using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using Platform.Broker.Observability;
using Platform.Client.Observability;
using Platform.Cluster.Telemetry;

namespace Platform.Broker.Telemetry;

/// <summary>Metrics of clients at /metrics, by their own names.</summary>
internal sealed partial class ClientMetrics : NodeMetrics
{
    /// <summary>Metrics that are shown; what further names clients think of is left out.</summary>
    internal const int MaxMetrics = 2_000;

    // Names that clients agreed on in KIP-714. Others must not pass for the broker's own.
    private const string Standard = "org.apache.kafka.";
    private const string Own = "client_";

    private readonly ClientReports _reports;
    private readonly HashSet<string> _shown = new(StringComparer.Ordinal);

    public ClientMetrics(MetricsOwner owner, ClientReports reports, TimeProvider time) : base(owner)
    {
        _reports = reports;
        Gauge("platform_telemetry_clients", "Clients that push their metrics to this broker (KIP-714).", () =>
        {
            reports.Expire(time.GetUtcNow().ToUnixTimeMilliseconds());
            return reports.Count;
        });
    }

    /// <summary>Shows from now on what was told for the first time.</summary>
    public void Show(IReadOnlyDictionary<string, List<ClientValue>> told)
    {
        lock (_shown)
            foreach (var (metric, values) in told)
                if (_shown.Count < MaxMetrics && _shown.Add(NameOf(metric)))
                    Add((meter, node) => Show(meter, node, metric, values[0].IsTotal));
    }

    /// <summary>What Prometheus knows a metric by.</summary>
    internal static string NameOf(string metric) =>
        NoName().Replace(metric.StartsWith(Standard, StringComparison.Ordinal) ? metric : Own + metric, "_");

    private void Show(Meter meter, KeyValuePair<string, object?> node, string metric, bool isTotal)
    {
        const string help = "Reported by clients (KIP-714).";
        Func<IEnumerable<Measurement<double>>> read = () => _reports.Of(metric).Select(told => new Measurement<double>(
            told.Value.Value, LabelsOf(told.Client, told.Value).Prepend(node)));
        if (isTotal)
            meter.CreateObservableCounter(NameOf(metric), read, PrometheusExporter.OwnLabelsUnit, help);
        else
            meter.CreateObservableGauge(NameOf(metric), read, PrometheusExporter.OwnLabelsUnit, help);
    }

    // A label that stands twice would have Prometheus refuse the whole page.
    private static IEnumerable<KeyValuePair<string, object?>> LabelsOf(TelemetryClient client, ClientValue value) =>
        new KeyValuePair<string, object?>[]
        {
            new("client_id", client.ClientId),
            new("client_instance_id", client.InstanceId),
            new("client_software_name", client.SoftwareName),
            new("client_software_version", client.SoftwareVersion),
        }
        .Concat(value.Labels.Select(static label => new KeyValuePair<string, object?>(LabelOf(label.Key), label.Value)))
        .DistinctBy(static label => label.Key);

    private static string LabelOf(string name) => NoName().Replace(name, "_") switch
    {
        "" or "broker" => "client_label",
        var label when char.IsAsciiDigit(label[0]) || label.StartsWith("__", StringComparison.Ordinal) => "client_" + label,
        var label => label,
    };

    [GeneratedRegex("[^a-zA-Z0-9_]")]
    private static partial Regex NoName();
}
