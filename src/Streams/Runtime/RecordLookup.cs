using Platform.Client.Consuming;
using Platform.Client.Metadata;
using Platform.Client.Network;
using Platform.Protocol.Messages;
using Platform.Protocol.Records;
using Platform.Streams.Records;

namespace Platform.Streams.Runtime;

/// <summary>The content of a log at the offset of an expected record.</summary>
/// <param name="Fingerprint">The record or transaction marker there. Null if there is none.</param>
/// <param name="IsInAnotherEpoch">Whether the offset no longer belongs to the record's leader epoch.</param>
internal sealed record FoundRecord(RecordFingerprint? Fingerprint, bool IsInAnotherEpoch = false)
{
    /// <summary>Whether the offset belongs to an aborted transaction, as after the loss of a commit marker.</summary>
    public bool IsAborted { get; init; }

    /// <summary>
    /// Whether the leader does not know the record's epoch. It has either lost the record, or copied the log after
    /// compaction had removed all records of that epoch.
    /// </summary>
    public bool IsEpochUnknown { get; init; }

    /// <summary>Whether the log has lost the record by other means than compaction.</summary>
    public bool Contradicts(RecordFingerprint expected) => Fingerprint is { } found
        ? found.Hash != expected.Hash
        : IsAborted || IsInAnotherEpoch || expected.SurvivesCompaction;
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
                return new(fingerprint with { LeaderEpoch = batch.Header.PartitionLeaderEpoch });
            }
        }
        return null;
    }

    // A leader knows the end offset of an epoch even after compaction has removed its records (KIP-320).
    private async Task<FoundRecord> CompareEpochAsync(
        TopicPartition partition, RecordFingerprint expected, CancellationToken cancellation)
    {
        var requests = new LeaderRequests<(int Epoch, long End)>(cluster);
        var (error, (knownEpoch, end)) = await requests.RunOneAsync(partition, async (leader, token) =>
        {
            var connection = await cluster.ConnectAsync(leader, ConnectionUse.General, token);
            if (!connection.Versions.SupportsFrom(ApiKey.OffsetForLeaderEpoch, FirstVersionForConsumers))
                return (ErrorCode.None, (-1, -1));
            var epoch = new OffsetForLeaderEpochRequest.OffsetForLeaderPartition
            {
                Partition = partition.Partition,
                CurrentLeaderEpoch = cluster.Metadata.Partition(partition)?.LeaderEpoch ?? -1,
                LeaderEpoch = expected.LeaderEpoch,
            };
            var request = new OffsetForLeaderEpochRequest
            {
                ReplicaId = ConsumerReplicaId,
                Topics = [new() { Topic = partition.Topic, Partitions = [epoch] }],
            };
            var found = (await connection.SendAsync(request, default, token)).Topics[0].Partitions[0];
            return (found.ErrorCode, (found.LeaderEpoch, found.EndOffset));
        }, cancellation);
        KafkaException.ThrowIfError(error, $"finding the end of leader epoch {expected.LeaderEpoch} of {partition}");
        // If the log has lost only the commit marker, the transaction was aborted in a later epoch.
        var lastOffset = expected.PrecedesMarker ? expected.Offset + 1 : expected.Offset;
        return new(Fingerprint: null, IsInAnotherEpoch: end >= 0 && end <= lastOffset)
        {
            IsEpochUnknown = end >= 0 && knownEpoch < expected.LeaderEpoch,
        };
    }
}
