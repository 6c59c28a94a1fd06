using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Broker.Sharing;
using Platform.Cluster.FetchSessions;
using Platform.Cluster.Telemetry;

namespace Platform.Broker.Apis.Data;

/// <summary>Enters the results of Produce, Fetch and ShareFetch requests into the client table.</summary>
/// <remarks>Only authorized requests for hosted partitions count, so other clients cannot fill the table.</remarks>
internal sealed class TopicClientTracker(TopicClientTable table, ReplicaManager replicas, TimeProvider time)
    : IMetadataPublisher
{
    // A fetch session can hold thousands of partitions without new records.
    private const long IdleFetchIntervalMs = 1_000;

    public TopicClientTable Table => table;

    public void Publish(MetadataDelta delta, MetadataImage image)
    {
        foreach (var topicId in delta.Topics.Deleted.Keys)
            table.Remove(topicId);
    }

    public void Produced(Partition partition, long records, int bytes, RequestContext context) =>
        Record(partition, TopicClientRole.Producer, records, bytes, ErrorCode.None, context, time.SteadyMs());

    /// <summary>Counts the errors of a final response.</summary>
    public void ProduceCompleted(ProduceResponse response, RequestContext context)
    {
        foreach (var topic in response.Responses)
        {
            foreach (var result in topic.PartitionResponses)
            {
                if (result.ErrorCode == ErrorCode.None)
                    continue;
                var partition = topic.TopicId != Uuid.Zero
                    ? replicas.Find(topic.TopicId, result.Index)
                    : replicas.Find(new TopicPartition(topic.Name, result.Index));
                Record(partition, TopicClientRole.Producer, 0, 0, result.ErrorCode, context, time.SteadyMs());
            }
        }
    }

    // The broker sends batches without reading them, so it does not know the number of records.
    public void Fetched(List<FetchedPartition> fetched, bool hasAllPartitions, RequestContext context)
    {
        var nowMs = time.SteadyMs();
        var includesIdle = hasAllPartitions && TryStartIdleInterval(context.Connection, nowMs);
        foreach (var read in fetched)
        {
            var bytes = read.Data.Records.SizeInBytes;
            var error = read.Data.ErrorCode;
            if (includesIdle || bytes > 0 || error != ErrorCode.None)
                Record(replicas.Find(read.Target), TopicClientRole.Consumer, 0, bytes, error, context, nowMs);
        }
    }

    public void ShareFetched(ShareSession session, List<SharedFetch> fetched, RequestContext context)
    {
        const TopicClientRole role = TopicClientRole.ShareConsumer;
        var nowMs = time.SteadyMs();
        // A fetch that ends early has not reported which partitions are denied.
        var isAuthorized = !session.IsClosed && !context.Aborted.IsCancellationRequested;
        foreach (var (topicId, partition, _, got) in fetched)
        {
            var records = 0L;
            for (var i = 0; i < got.Acquired.Count; i++)
                records += got.Acquired[i].Count;
            isAuthorized &= got.Error != ErrorCode.TopicAuthorizationFailed;
            Record(replicas.Find(topicId, partition), role, records, got.Records.Length, got.Error, context, nowMs);
        }
        if (!isAuthorized || !TryStartIdleInterval(context.Connection, nowMs))
            return;
        foreach (var (topicId, partition) in session.Partitions)
            Record(replicas.Find(topicId, partition), role, 0, 0, ErrorCode.None, context, nowMs);
    }

    private static bool TryStartIdleInterval(ConnectionContext connection, long nowMs)
    {
        if (nowMs < connection.NextIdleFetchMs)
            return false;
        connection.NextIdleFetchMs = nowMs + IdleFetchIntervalMs;
        return true;
    }

    private void Record(
        Partition? partition, TopicClientRole role, long records, int bytes, ErrorCode error, RequestContext context,
        long nowMs)
    {
        if (partition is null || error == ErrorCode.TopicAuthorizationFailed)
            return;
        var client = context.Connection.IdentityOf(context.ClientId);
        table.Record(new(partition.Id.TopicId, role), client, records, bytes, error, nowMs);
    }
}
