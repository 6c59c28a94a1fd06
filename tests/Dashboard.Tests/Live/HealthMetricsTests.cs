using Microsoft.Extensions.Logging.Abstractions;
using Platform.Client.Observability;

namespace Platform.Dashboard.Tests.Live;

public sealed class HealthMetricsTests
{
    [Fact]
    public async Task The_metrics_show_the_status_and_what_cannot_be_checked()
    {
        // The label separates these series from those of other tests' dashboards.
        var options = new DashboardOptions { ClusterName = "metered", IsOneOfSeveral = true };
        var cluster = new FakeCluster { DescribesLogDirs = false }.WithBrokers(1);
        using var exporter = new PrometheusExporter();
        using var monitor = new ClusterMonitor(cluster, options, NullLogger<ClusterMonitor>.Instance);
        using var metrics = new HealthMetrics(monitor, options);

        await monitor.SampleAsync(default);

        var lines = exporter.Render().Split('\n').Where(line => line.Contains("\"metered\"")).ToList();
        Assert.Collection(lines.Where(line => line.EndsWith(" 1", StringComparison.Ordinal)).Order(),
            line => Assert.Matches("^platform_health_status.*status=\"unknown\"", line),
            line => Assert.Matches("^platform_health_unknown.*check=\"log-dirs\"", line));
    }
}
