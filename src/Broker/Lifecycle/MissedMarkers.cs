using Platform.Broker.Replication;
using Platform.Protocol.Records;
using Platform.Storage;

namespace Platform.Broker.Lifecycle;

/// <summary>Ends the transactions that were open in a partition when its topic was deleted. Without a marker they would block the last stable offset.</summary>
internal static class MissedMarkers
{
    // The markers replicate like any record. If this leader fails first, the next one finds the transaction open and appends them.
    private const short LeaderOnly = 1;

    /// <summary>Appends the markers that the log lacks. The broker has just become the leader.</summary>
    /// <exception cref="KafkaStorageException">A marker was not appended; the caller retries.</exception>
    public static void Append(Partition partition, TopicImage topic, long nowMs)
    {
        foreach (var marker in topic.MissedMarkers)
        {
            if (marker.Partition != partition.Id.Partition)
                continue;
            foreach (var producer in partition.Log.DescribeProducers())
            {
                if (producer.ProducerId != marker.ProducerId || producer.CurrentTxnFirstOffset != marker.FirstOffset)
                    continue;
                var type = marker.IsCommitted ? ControlRecordType.Commit : ControlRecordType.Abort;
                var batch = ControlRecord.EndTransactionBatch(producer.ProducerId, producer.Epoch, type, Math.Max(producer.CoordinatorEpoch, 0), nowMs);
                var error = partition.AppendAsLeader(batch, LeaderOnly, AppendOrigin.Coordinator, expectedLeaderEpoch: -1, nowMs).Error;
                if (error != ErrorCode.None)
                    throw new KafkaStorageException(partition.Log.LogDirectory.Path, $"Appending a transaction marker failed: {error.Describe()}");
            }
        }
    }
}
