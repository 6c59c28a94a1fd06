using System.Collections.Concurrent;
using Platform.Broker.Observability;

namespace Platform.Broker.Tiering;

/// <summary>What was copied, read and deleted, by topic, and what waits, under the names that the JMX exporter gives Kafka's
/// own metrics (KIP-405, KIP-963, KIP-1018).</summary>
internal sealed class RemoteLogMetrics : NodeMetrics
{
    private readonly ConcurrentDictionary<string, RemoteTopicCounters> _topics = new(StringComparer.Ordinal);

    public RemoteLogMetrics(MetricsOwner owner, Func<(int Waiting, int Running)> reads)
        : base(owner)
    {
        AddCopies();
        AddFetches();
        AddDeletions();
        AddLag();
        Gauge("kafka_log_remote_remotestoragethreadpool_remotelogreadertaskqueuesize",
            "Queued reads from remote storage.", () => reads().Waiting);
        Gauge("platform_remotelogreader_running", "Running reads from remote storage.", () => reads().Running);
    }

    /// <summary>The counters of a topic.</summary>
    public RemoteTopicCounters Of(string topic) => _topics.GetOrAdd(topic, static _ => new RemoteTopicCounters());

    /// <summary>A topic is gone, so that its series end.</summary>
    public void Forget(string topic) => _topics.TryRemove(topic, out _);

    private void AddCopies()
    {
        Counter("remotecopybytes", "Bytes uploaded to remote storage.", c => c.CopyBytes);
        Counter("remotecopyrequests", "Started uploads of segments to remote storage.", c => c.CopyRequests);
        Counter("remotecopyerrors", "Failed uploads to remote storage.", c => c.CopyErrors);
    }

    private void AddFetches()
    {
        Counter("remotefetchbytes", "Bytes read from remote storage for consumers.", c => c.FetchBytes);
        Counter("remotefetchrequests", "Reads from remote storage.", c => c.FetchRequests);
        Counter("remotefetcherrors", "Reads from remote storage that failed.", c => c.FetchErrors);
    }

    private void AddDeletions()
    {
        Counter("remotedeleterequests", "Started deletions of remote segments.", c => c.DeleteRequests);
        Counter("remotedeleteerrors", "Deletions from remote storage that failed.", c => c.DeleteErrors);
        Counter("buildremotelogauxstaterequests", "Attempts of a follower to rebuild its state from remote storage.",
            c => c.BuildRequests);
        Counter("buildremotelogauxstateerrors", "Failed attempts of a follower to rebuild its state from remote storage.", c => c.BuildErrors);
    }

    private void AddLag()
    {
        TopicGauge("remotecopylagbytes", "Bytes of closed segments that are not in remote storage yet.",
            c => c.Sum(static p => p.CopyLagBytes));
        TopicGauge("remotecopylagsegments", "Closed segments that are not in remote storage yet.",
            c => c.Sum(static p => p.CopyLagSegments));
        TopicGauge("remotedeletelagbytes", "Bytes in remote storage that are pending deletion.",
            c => c.Sum(static p => p.DeleteLagBytes));
        TopicGauge("remotedeletelagsegments", "Segments in remote storage that are pending deletion.",
            c => c.Sum(static p => p.DeleteLagSegments));
        TopicGauge("remotelogsizebytes", "Bytes in remote storage.", c => c.Sum(static p => p.SizeBytes));
        TopicGauge("remotelogmetadatacount", "Segments in the remote log metadata.",
            c => c.Sum(static p => p.MetadataCount));
    }

    private void Counter(string name, string help, Func<RemoteTopicCounters, long> read) =>
        Counters($"kafka_server_brokertopicmetrics_{name}_total", help, ["topic"], () => _topics, static t => [t.Key], t => read(t.Value));

    private void TopicGauge(string name, string help, Func<RemoteTopicCounters, long> read) =>
        Gauges($"kafka_server_brokertopicmetrics_{name}", help, ["topic"], () => _topics, static t => [t.Key], t => read(t.Value));
}

/// <summary>Running totals of one topic on this broker.</summary>
internal sealed class RemoteTopicCounters
{
    public long CopyBytes;
    public long CopyRequests;
    public long CopyErrors;
    public long FetchBytes;
    public long FetchRequests;
    public long FetchErrors;
    public long DeleteRequests;
    public long DeleteErrors;
    public long BuildRequests;
    public long BuildErrors;
    private readonly ConcurrentDictionary<int, RemotePartitionGauges> _partitions = new();

    /// <summary>Figures of the partitions that are led here.</summary>
    public RemotePartitionGauges Of(int partition) =>
        _partitions.GetOrAdd(partition, static _ => new RemotePartitionGauges());

    /// <summary>A partition is led elsewhere.</summary>
    public void Forget(int partition) => _partitions.TryRemove(partition, out _);

    public long Sum(Func<RemotePartitionGauges, long> read) => _partitions.Values.Sum(read);
}

/// <summary>Where one partition stands.</summary>
internal sealed class RemotePartitionGauges
{
    public long CopyLagBytes;
    public long CopyLagSegments;
    public long DeleteLagBytes;
    public long DeleteLagSegments;
    public long SizeBytes;
    public long MetadataCount;
}
