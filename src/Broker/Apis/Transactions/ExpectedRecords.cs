using Platform.Broker.Replication;

namespace Platform.Broker.Apis.Transactions;

/// <summary>Finds the records that the end of a transaction was sent with: a producer that does not wait for their answer
/// must not commit without them.</summary>
internal sealed class ExpectedRecords(ReplicaManager replicas, int timeoutMs)
{
    /// <summary>True when all of them are in partitions that this broker leads, and as safe as acks=all makes them.</summary>
    public async ValueTask<bool> AreThereAsync(EndTxnRequest request)
    {
        foreach (var expected in request.Expected)
            if (!await IsThereAsync(request, expected))
                return false;
        return true;
    }

    private async ValueTask<bool> IsThereAsync(EndTxnRequest request, EndTxnRequest.ExpectedRecords expected)
    {
        if (replicas.Find(new TopicPartition(expected.Topic, expected.Partition)) is not { IsLeader: true } partition)
            return false;
        var leaderEpoch = partition.LeaderEpoch;
        // The lookup takes the log's lock, which a slow append holds.
        await partition.Io.ToAppendThreadIfSlow();
        var end = partition.Log.EndOfTransaction(request.ProducerId, request.ProducerEpoch, expected.LastSequence);
        return end is { } offset
            && await replicas.WhenReplicatedAsync(partition, offset, leaderEpoch, timeoutMs) == ErrorCode.None;
    }
}
