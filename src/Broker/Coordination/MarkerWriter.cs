using Platform.Broker.Metadata;
using Platform.Broker.Replication;
using Platform.Cluster.Coordination;
using Platform.Protocol.Records;
using Platform.Storage;
using PartitionResult = Platform.Protocol.Messages.WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult;

namespace Platform.Broker.Coordination;

/// <summary>Appends the markers that end transactions to partitions that this broker leads.</summary>
internal sealed class MarkerWriter(
    ReplicaManager replicas, GroupCoordinator groups, MetadataCache metadata, TimeProvider time, int timeoutMs)
{
    private const short AcksAll = -1;
    private static readonly TimeSpan LeaderCheckInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Appends and waits until the markers are replicated. One result for each partition, in the order of the
    /// request.</summary>
    public async ValueTask<WriteTxnMarkersResponse> WriteAsync(WriteTxnMarkersRequest request)
    {
        var response = new WriteTxnMarkersResponse();
        var waits = new List<(PartitionResult Result, Task<ErrorCode> Replicated)>();
        foreach (var marker in request.Markers)
        {
            var markerResult = new WriteTxnMarkersResponse.WritableTxnMarkerResult { ProducerId = marker.ProducerId };
            response.Markers.Add(markerResult);
            foreach (var topic in marker.Topics)
            {
                var topicResult = new WriteTxnMarkersResponse.WritableTxnMarkerTopicResult { Name = topic.Name };
                markerResult.Topics.Add(topicResult);
                foreach (var index in topic.PartitionIndexes)
                {
                    var result = new PartitionResult { PartitionIndex = index };
                    topicResult.Partitions.Add(result);
                    var id = new TopicIdPartition(topic.TopicId, new TopicPartition(topic.Name, index));
                    waits.Add((result, WriteAsync(marker, id)));
                }
            }
        }
        foreach (var (result, replicated) in waits)
            result.ErrorCode = await replicated;
        return response;
    }

    private async Task<ErrorCode> WriteAsync(WriteTxnMarkersRequest.WritableTxnMarker marker, TopicIdPartition id)
    {
        // A coordinator with the id of a deleted topic must retry: the result belongs to that topic, not to a new one with its name.
        var partition = id.TopicId == Uuid.Zero ? replicas.Find(id.TopicPartition) : replicas.Find(id.TopicId, id.Partition);
        if (partition is null)
            return metadata.WhyNotHosted(id.Topic, id.TopicId, id.Partition);
        var leaderEpoch = partition.LeaderEpoch;
        if (partition.Isr.Count <= 1)
            return await AppendAndReplicateAsync(marker, partition, leaderEpoch);
        // If the disk stalls, another replica takes over and needs the marker. So the caller must not block in the append.
        var error = ErrorCode.NotLeaderOrFollower;
        var write = Background.Run(time, async () => error = await AppendAndReplicateAsync(marker, partition, leaderEpoch));
        while (!write.IsCompleted)
        {
            if (!IsLedSince(partition, leaderEpoch))
                return ErrorCode.NotLeaderOrFollower;
            await Background.WhenEnded(write.WaitAsync(LeaderCheckInterval, time));
        }
        await write;
        return error;
    }

    private async Task<ErrorCode> AppendAndReplicateAsync(
        WriteTxnMarkersRequest.WritableTxnMarker marker, Partition partition, int leaderEpoch)
    {
        // The caller can be the fetch of a follower that has just committed the decision.
        if (IsLedSince(partition, leaderEpoch))
        {
            await (partition.Id.Topic == InternalTopics.ConsumerOffsets
                ? partition.Io.ToCoordinatorThreadIfSlow()
                : partition.Io.ToAppendThreadIfSlow());
        }
        // After a break in the leadership, the marker was sent again, and this one could end the next transaction.
        if (!IsLedSince(partition, leaderEpoch))
            return ErrorCode.NotLeaderOrFollower;
        var (error, offset, appendEpoch) = Append(marker, partition);
        return error == ErrorCode.None ? await replicas.WhenReplicatedAsync(partition, offset, appendEpoch, timeoutMs) : error;
    }

    private static bool IsLedSince(Partition partition, int leaderEpoch) =>
        partition.HasLedSince(leaderEpoch) && !partition.IsHandedOver;

    private (ErrorCode Error, long EndOffset, int LeaderEpoch) Append(
        WriteTxnMarkersRequest.WritableTxnMarker marker, Partition partition)
    {
        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        var type = marker.TransactionResult ? ControlRecordType.Commit : ControlRecordType.Abort;
        var batch = ControlRecord.EndTransactionBatch(
            marker.ProducerId, marker.ProducerEpoch, type, marker.CoordinatorEpoch, nowMs);
        var transaction = new TransactionAppend(null, marker.TransactionVersion);
        if (partition.Id.Topic == InternalTopics.ConsumerOffsets)
            return groups.EndTransaction(partition.Id.Partition,
                new ProducerIdAndEpoch(marker.ProducerId, marker.ProducerEpoch), marker.TransactionResult, batch, transaction);
        // The topic has rejected the transaction's records. A marker would take the offset of a record to be copied.
        if (partition.Log.Config.KeepsOffsets && partition.Log.LastStableOffset >= partition.Log.HighWatermark)
            return (ErrorCode.None, 0, partition.LeaderEpoch);
        var appended = partition.AppendAsLeader(
            batch, AcksAll, AppendOrigin.Coordinator, expectedLeaderEpoch: -1, nowMs, transaction);
        return (appended.Error, appended.LastOffset + 1, appended.LeaderEpoch);
    }
}
