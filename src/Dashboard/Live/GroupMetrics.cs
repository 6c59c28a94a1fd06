using System.Diagnostics.Metrics;
using Platform.Client.Observability;
using Platform.Operations.Health;
using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Live;

/// <summary>Lag and offsets of consumer groups under the names of kafka_exporter, which lag panels and alerts are written
/// for. Read from the sampler's snapshot when the page is asked for: scraping costs the cluster nothing.</summary>
internal sealed class GroupMetrics : IDisposable
{
    /// <summary>Name of the meter.</summary>
    public const string MeterName = "Platform.Dashboard.Groups";

    /// <summary>What is older says nothing of now: an alert on the lag could neither fire nor end.</summary>
    private const long MaxAgeMs = 30_000;

    /// <summary>With many groups each is asked in its turn only; one turn takes about as long.</summary>
    private const long MaxTurnMs = 3_000;

    private readonly Meter _meter = new(MeterName);
    private readonly ClusterMonitor _monitor;
    private readonly KeyValuePair<string, object?>[] _labels;

    public GroupMetrics(ClusterMonitor monitor, DashboardOptions options)
    {
        (_monitor, _labels) = (monitor, options.MetricLabels);
        PartitionGauge("kafka_consumergroup_lag", "Consumer lag of a group in a partition, in records.", p => p.Lag);
        PartitionGauge("kafka_consumergroup_current_offset", "Offset that a group has committed.", p => p.Committed);
        _meter.CreateObservableGauge(
            "kafka_consumergroup_members", Members, null, "Members of a group.", Labels("consumergroup"));
        _meter.CreateObservableGauge("kafka_topic_partition_current_offset", EndOffsets, null,
            "Log end offset of a partition.", Labels("topic", "partition"));
    }

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();

    private ClusterSnapshot? Fresh => _monitor.AgeMs <= MaxAgeMs ? _monitor.Current.Snapshot : null;

    private IEnumerable<GroupState> Groups
    {
        get
        {
            var groups = Fresh?.Groups ?? [];
            var oldest = _monitor.NowMs - MaxAgeMs - MaxTurnMs * (groups.Count / SamplePlan.MaxGroupsPerSecond);
            return groups.Where(group => group.SampledAtMs >= oldest);
        }
    }

    private void PartitionGauge(string name, string help, Func<GroupPartition, long?> read) =>
        _meter.CreateObservableGauge(name, () => Told(Groups.ToList(), static g => g.Partitions.Count, g =>
            from partition in g.Partitions
            let value = read(partition)
            where value is not null
            select Measured(
                value.Value, Label("consumergroup", g.GroupId), Label("topic", partition.Partition.Topic),
                Label("partition", partition.Partition.Partition))),
            null, help, Labels("consumergroup", "topic", "partition"));

    // Counted first: what the page does not show need not be made.
    private static IEnumerable<Measurement<long>> Told<T>(
        IReadOnlyCollection<T> all, Func<T, int> count, Func<T, IEnumerable<Measurement<long>>> measure) =>
        PrometheusExporter.Takes(all.Sum(count)) ? all.SelectMany(measure) : [];

    private IEnumerable<Measurement<long>> Members() =>
        Groups.Select(g => Measured(g.Members.Count, Label("consumergroup", g.GroupId)));

    private IEnumerable<Measurement<long>> EndOffsets() => Told(Fresh?.Topics ?? [], static topic => topic.Partitions.Count, topic =>
        from partition in topic.Partitions
        where partition.EndOffset >= 0
        select Measured(partition.EndOffset, Label("topic", topic.Name), Label("partition", partition.Index)));

    private IEnumerable<KeyValuePair<string, object?>> Labels(params IEnumerable<string> names) =>
        PrometheusExporter.Labels([.. _labels.Select(static label => label.Key), .. names]);

    private Measurement<long> Measured(long value, params ReadOnlySpan<KeyValuePair<string, object?>> labels) => new(value, [.. _labels, .. labels]);

    private static KeyValuePair<string, object?> Label(string name, object value) => new(name, value);
}
