using Platform.Client.Network;

namespace Platform.Client.Producing;

/// <summary>Identifies an open transaction, so that another process can commit it or learn its outcome.</summary>
/// <param name="TransactionalId">The producer's transactional id.</param>
/// <param name="ProducerId">Its producer id.</param>
/// <param name="Epoch">Its epoch in this transaction.</param>
/// <param name="HasOwnEpoch">False before transaction.version 2. The handle then also matches later transactions.</param>
internal sealed record TransactionHandle(string TransactionalId, long ProducerId, short Epoch, bool HasOwnEpoch)
{
    /// <summary>Commits the transaction, unless that has happened. Returns false if it was aborted, or if its producer
    /// has begun another one.</summary>
    public async Task<bool> TryCommitAsync(KafkaCluster cluster)
    {
        var requests = new TransactionRequests(TransactionalId, cluster);
        try
        {
            var commit = requests.End(new ProducerIdentity(ProducerId, Epoch), commit: true);
            await requests.EndAsync(commit, HasOwnEpoch, CancellationToken.None);
            return true;
        }
        catch (KafkaException error)
            when (error.Code is ErrorCode.ProducerFenced or ErrorCode.InvalidProducerEpoch or ErrorCode.InvalidTxnState)
        {
            return false;
        }
    }
}
