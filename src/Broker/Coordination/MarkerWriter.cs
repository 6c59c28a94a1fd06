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

    /// <summary>Appends and waits until the markers are replicated. One result for each partition, in the order of the
    /// request.</summary>
    public async ValueTask<WriteTxnMarkersResponse> WriteAsync(WriteTxnMarkersRequest request)
    {
        var response = new WriteTxnMarkersResponse();
        List<(PartitionResult Result, ValueTask<ErrorCode> Replicated)>? waits = null;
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
                    if (Append(marker, new TopicIdPartition(topic.TopicId, new TopicPartition(topic.Name, index)), result) is { } wait)
                        (waits ??= []).Add((result, wait));
                }
            }
        }
        if (waits is null)
            return response;
        foreach (var (result, replicated) in waits)
            result.ErrorCode = await replicated;
        return response;
    }

    private ValueTask<ErrorCode>? Append(
        WriteTxnMarkersRequest.WritableTxnMarker marker, TopicIdPartition id, PartitionResult result)
    {
        // A coordinator with the id of a deleted topic must retry: the result belongs to that topic, not to a new one with its name.
        var partition = id.TopicId == Uuid.Zero ? replicas.Find(id.TopicPartition) : replicas.Find(id.TopicId, id.Partition);
        if (partition is null)
        {
            result.ErrorCode = metadata.WhyNotHosted(id.Topic, id.TopicId, id.Partition);
            return null;
        }
        var (error, offset, leaderEpoch) = Append(marker, partition);
        result.ErrorCode = error;
        return error == ErrorCode.None ? replicas.WhenReplicatedAsync(partition, offset, leaderEpoch, timeoutMs) : null;
    }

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
        var appended = partition.AppendAsLeader(
            batch, AcksAll, AppendOrigin.Coordinator, expectedLeaderEpoch: -1, nowMs, transaction);
        return (appended.Error, appended.LastOffset + 1, appended.LeaderEpoch);
    }
}
