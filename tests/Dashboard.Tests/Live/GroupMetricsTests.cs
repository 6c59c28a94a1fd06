using Microsoft.Extensions.Logging.Abstractions;
using Platform.Client.Observability;

namespace Platform.Dashboard.Tests.Live;

public sealed class GroupMetricsTests : IDisposable
{
    private readonly FakeClock _clock = new();
    private readonly PrometheusExporter _exporter = new();
    private readonly FakeCluster _cluster = new FakeCluster().WithBrokers(1).WithTopic("metered").At("metered", 0, 0, 100);
    private readonly ClusterMonitor _monitor;
    private readonly GroupMetrics _metrics;

    public GroupMetricsTests()
    {
        var options = new DashboardOptions { TimeProvider = _clock };
        _monitor = new ClusterMonitor(_cluster, options, NullLogger<ClusterMonitor>.Instance);
        _metrics = new GroupMetrics(_monitor, new DashboardOptions());
    }

    public void Dispose()
    {
        _metrics.Dispose();
        _monitor.Dispose();
        _exporter.Dispose();
    }

    private bool HasLagOf(string group) => Tells("kafka_consumergroup_lag", group);

    private bool Tells(string metric, string label) => _exporter.Render().Split('\n').Any(line =>
        line.StartsWith(metric, StringComparison.Ordinal) && line.Contains($"\"{label}\"", StringComparison.Ordinal));

    [Fact]
    public async Task Lag_of_a_cluster_that_is_away_is_told_for_half_a_minute_only()
    {
        _cluster.WithGroup("away", "Stable", 1, "metered", 90);
        await _monitor.SampleAsync(CancellationToken.None);
        _cluster.Failure = new KafkaException(ErrorCode.NetworkException);

        _clock.Advance(TimeSpan.FromSeconds(29));
        await _monitor.SampleAsync(CancellationToken.None);
        Assert.True(HasLagOf("away"));

        _clock.Advance(TimeSpan.FromSeconds(2));
        Assert.False(HasLagOf("away"));
        Assert.False(Tells("kafka_topic_partition_current_offset", "metered"));
    }

    [Fact]
    public async Task Lag_of_a_group_whose_coordinator_does_not_answer_ends_while_others_go_on()
    {
        _cluster.WithGroup("answering", "Stable", 1, "metered", 90).WithGroup("silent", "Stable", 1, "metered", 90);
        await _monitor.SampleAsync(CancellationToken.None);
        _cluster.Unanswered.Add("silent");

        _clock.Advance(TimeSpan.FromSeconds(31));
        await _monitor.SampleAsync(CancellationToken.None);

        Assert.Equal((true, false), (HasLagOf("answering"), HasLagOf("silent")));
    }
}
