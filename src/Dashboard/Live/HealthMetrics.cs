using System.Diagnostics.Metrics;
using Platform.Client.Observability;
using Platform.Operations.Diagnosis;
using Platform.Operations.Health;

namespace Platform.Dashboard.Live;

/// <summary>The overview's verdict, and the checks that it lacks, as metrics.</summary>
internal sealed class HealthMetrics : IDisposable
{
    private readonly Meter _meter = new("Platform.Dashboard.Health");
    private readonly ClusterMonitor _monitor;
    private readonly KeyValuePair<string, object?>[] _labels;

    public HealthMetrics(ClusterMonitor monitor, DashboardOptions options)
    {
        _monitor = monitor;
        _labels = options.MetricLabels;
        Gauge("platform_health_status", "1 for the status that the overview shows, and 0 for the others.", "status",
            Statuses);
        Gauge("platform_health_unknown", "1 for each part that cannot be checked, unless it is muted.", "check",
            UnknownChecks);
    }

    public void Dispose() => _meter.Dispose();

    private void Gauge(string name, string help, string label, Func<IEnumerable<(string Label, int Value)>> read) =>
        _meter.CreateObservableGauge(name,
            () => read().Select(one => new Measurement<int>(one.Value, [.. _labels, new(label, one.Label)])),
            unit: null, help, PrometheusExporter.Labels([.. _labels.Select(static known => known.Key), label]));

    private IEnumerable<(string, int)> Statuses()
    {
        var current = _monitor.Current.Verdict.Level;
        return Enum.GetValues<HealthLevel>().Select(level =>
            (level == HealthLevel.AtRisk ? "at_risk" : level.ToString().ToLowerInvariant(), level == current ? 1 : 0));
    }

    private IEnumerable<(string, int)> UnknownChecks()
    {
        var view = _monitor.Current;
        if (!view.IsLive)
            return [("cluster", 1)];
        return view.Findings.Where(static active => active is { Finding.Level: HealthLevel.Unknown, Mute: null })
            .Select(static active => (active.Finding.Subject, 1));
    }
}
