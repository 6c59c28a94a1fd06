using Platform.Client.Consuming;
using Platform.Client.Metadata;
using Platform.Client.Network;
using Platform.Protocol.Messages;
using Platform.Protocol.Records;
using Platform.Streams.Records;
using EpochEnd = Platform.Protocol.Messages.OffsetForLeaderEpochResponse.EpochEndOffset;

namespace Platform.Streams.Runtime;

/// <summary>The content of a log at the offset of an expected record.</summary>
/// <param name="Fingerprint">The record or transaction marker there. Null if there is none.</param>
/// <param name="IsInAnotherEpoch">Whether the offset no longer belongs to the record's leader epoch.</param>
internal sealed record FoundRecord(RecordFingerprint? Fingerprint, bool IsInAnotherEpoch = false)
{
    /// <summary>Whether the fingerprint is that of a transaction marker.</summary>
    public bool IsMarker { get; init; }

    /// <summary>Whether the offset belongs to an aborted transaction, as after the loss of a commit marker.</summary>
    public bool IsAborted { get; init; }

    /// <summary>
    /// Whether the leader cannot confirm the record's epoch. It has either lost the record, or retention or the copy of
    /// a compacted log has erased that epoch.
    /// </summary>
    public bool IsEpochUnknown { get; init; }

    /// <summary>Whether the offset is before the log start offset.</summary>
    public bool IsExpired { get; init; }

    /// <summary>Whether the log has lost the record by other means than compaction.</summary>
    public bool Contradicts(RecordFingerprint expected) => Fingerprint is { } found
        ? found.Hash != expected.Hash
        : IsAborted || IsInAnotherEpoch || expected.SurvivesCompaction;

    /// <summary>Whether a record that is gone is known to have been removed from an intact log.</summary>
    public bool Confirms(RecordFingerprint expected) =>
        (IsExpired && expected.IsExpired) || (expected.LeaderEpoch >= 0 && !IsEpochUnknown);
}

/// <summary>Fetches single records. Lookups take turns, because each holds a whole batch.</summary>
internal sealed class RecordLookup(KafkaCluster cluster)
{
    /// <summary>Earlier versions of OffsetForLeaderEpoch need an ACL for the cluster.</summary>
    private const short FirstVersionForConsumers = 3;

    private const int ConsumerReplicaId = -1;

    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Returns null if the offset is outside of the log.</summary>
    /// <exception cref="KafkaException">The offset cannot be read yet.</exception>
    public async Task<FoundRecord?> FindAsync(
        TopicPartition partition, LogRange log, RecordFingerprint expected, IsolationLevel isolation,
        CancellationToken cancellation)
    {
        var offset = expected.Offset;
        if (offset < log.Start || offset >= log.End)
            return null;
        if (cluster.Metadata.TopicId(partition.Topic).ToString() != log.TopicId)
            await cluster.RefreshMetadataAsync([partition.Topic], cancellation);
        await _turn.EnterAsync(cluster.Options.TimeProvider, cancellation);
        try
        {
            await using var fetcher = new BatchFetcher(cluster) { Isolation = isolation };
            using var fetched = await fetcher.FetchAsync(new() { [partition] = offset }, 1, cancellation);
            var stableEnd = fetched.Partitions[partition].LastStableOffset;
            if (isolation == IsolationLevel.ReadCommitted && stableEnd >= 0 && stableEnd <= offset)
                throw KafkaException.For(ErrorCode.OffsetNotAvailable, $"waiting for a transaction in {partition}");
            if (Find(fetched, partition, offset) is { } found)
                return found;
            if (expected.LeaderEpoch < 0)
                return new(Fingerprint: null);
            // Leader epochs never decrease along a log, and the fetched batch does not end before the offset.
            var nextEpoch = fetched.LastBatchOf(partition)?.PartitionLeaderEpoch;
            if (nextEpoch >= 0 && nextEpoch < expected.LeaderEpoch)
                return new(Fingerprint: null, IsInAnotherEpoch: true);
            return await CompareEpochAsync(partition, expected, cancellation);
        }
        catch (StreamsException)
        {
            // The offset has just left the log.
            return null;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Finds out whether the log had a record until retention or DeleteRecords removed it.</summary>
    public async Task<FoundRecord> FindExpiredAsync(
        TopicPartition partition, LogRange log, RecordFingerprint expected, CancellationToken cancellation)
    {
        var expired = new FoundRecord(Fingerprint: null) { IsExpired = true };
        // A log loses records only at a leader change.
        if (expected.IsExpired || expected.LeaderEpoch < 0 || expected.LeaderEpoch == log.LeaderEpoch)
            return expired;
        var leader = await EndOfEpochAsync(partition, expected.LeaderEpoch, cancellation);
        // Any epoch that a leader has erased seems to end at the log start offset.
        var reachesIntoLog = leader.LeaderEpoch == expected.LeaderEpoch
            && leader.EndOffset > Math.Max(log.Start, expected.Offset + 1);
        return expired with { IsEpochUnknown = !reachesIntoLog && leader.LastDeletedEpoch != expected.LeaderEpoch };
    }

    private static FoundRecord? Find(FetchedBatches fetched, TopicPartition partition, long offset)
    {
        var committed = fetched.CommittedOf(partition).Select(static batch => batch.Header.BaseOffset).ToHashSet();
        foreach (var batch in RecordBatches.In(fetched.Partitions[partition].Records.Memory))
        {
            // A restore puts a marker without a producer in the place of a last record that compaction had removed.
            if (batch.Header is { IsControl: true, HasProducerId: false })
                continue;
            using var records = batch.Records(FetchedData.MaxDecompressedBatchBytes);
            while (records.MoveNext())
            {
                var record = records.Current;
                if (record.Offset != offset)
                    continue;
                if (!batch.Header.IsControl && !committed.Contains(batch.Header.BaseOffset))
                    return new(Fingerprint: null) { IsAborted = true };
                var fingerprint = RecordFingerprint.Of(offset, record.Timestamp, record.Key, record.Value);
                return new(fingerprint with { LeaderEpoch = batch.Header.PartitionLeaderEpoch })
                {
                    IsMarker = batch.Header.IsControl,
                };
            }
        }
        return null;
    }

    // A leader knows the end offset of an epoch even after compaction has removed its records (KIP-320).
    private async Task<FoundRecord> CompareEpochAsync(
        TopicPartition partition, RecordFingerprint expected, CancellationToken cancellation)
    {
        var leader = await EndOfEpochAsync(partition, expected.LeaderEpoch, cancellation);
        // If the log has lost only the commit marker, the transaction was aborted in a later epoch.
        var lastOffset = expected.PrecedesMarker ? expected.Offset + 1 : expected.Offset;
        return new(Fingerprint: null, IsInAnotherEpoch: leader.EndOffset >= 0 && leader.EndOffset <= lastOffset)
        {
            IsEpochUnknown = leader.EndOffset >= 0 && leader.LeaderEpoch < expected.LeaderEpoch,
        };
    }

    private async Task<EpochEnd> EndOfEpochAsync(
        TopicPartition partition, int leaderEpoch, CancellationToken cancellation)
    {
        var requests = new LeaderRequests<EpochEnd>(cluster);
        var (error, end) = await requests.RunOneAsync(partition, async (leader, token) =>
        {
            var connection = await cluster.ConnectAsync(leader, ConnectionUse.General, token);
            if (!connection.Versions.SupportsFrom(ApiKey.OffsetForLeaderEpoch, FirstVersionForConsumers))
                return (ErrorCode.None, new EpochEnd());
            var epoch = new OffsetForLeaderEpochRequest.OffsetForLeaderPartition
            {
                Partition = partition.Partition,
                CurrentLeaderEpoch = cluster.Metadata.Partition(partition)?.LeaderEpoch ?? -1,
                LeaderEpoch = leaderEpoch,
            };
            var request = new OffsetForLeaderEpochRequest
            {
                ReplicaId = ConsumerReplicaId,
                Topics = [new() { Topic = partition.Topic, Partitions = [epoch] }],
            };
            var found = (await connection.SendAsync(request, default, token)).Topics[0].Partitions[0];
            return (found.ErrorCode, found);
        }, cancellation);
        KafkaException.ThrowIfError(error, $"finding the end of leader epoch {leaderEpoch} of {partition}");
        return end!;
    }
}
