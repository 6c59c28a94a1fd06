using Platform.Client.Consuming;
using Platform.Client.Network;
using Platform.Protocol.Records;
using Platform.Streams.Records;

namespace Platform.Streams.Runtime;

/// <summary>The record or transaction marker that a log has at an offset now.</summary>
internal sealed record FoundRecord(RecordFingerprint Fingerprint, int LeaderEpoch, bool IsMarker);

/// <summary>Fetches single records. Lookups take turns, because each holds a whole batch.</summary>
internal sealed class RecordLookup(KafkaCluster cluster)
{
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Returns null if retention, compaction or a truncation has left nothing at the offset.</summary>
    public async Task<FoundRecord?> FindAsync(
        TopicPartition partition, LogRange log, long offset, CancellationToken cancellation)
    {
        if (offset < log.Start || offset >= log.End)
            return null;
        await _turn.EnterAsync(cluster.Options.TimeProvider, cancellation);
        try
        {
            await using var fetcher = new BatchFetcher(cluster) { Isolation = IsolationLevel.ReadUncommitted };
            using var fetched = await fetcher.FetchAsync(new() { [partition] = offset }, 1, cancellation);
            return Find(fetched.Partitions[partition].Records.Memory, offset);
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

    private static FoundRecord? Find(ReadOnlyMemory<byte> batches, long offset)
    {
        foreach (var batch in RecordBatches.In(batches))
        {
            using var records = batch.Records(FetchedData.MaxDecompressedBatchBytes);
            while (records.MoveNext())
            {
                var record = records.Current;
                if (record.Offset != offset)
                    continue;
                var fingerprint = RecordFingerprint.Of(offset, record.Timestamp, record.Key, record.Value);
                return new(fingerprint, batch.Header.PartitionLeaderEpoch, batch.Header.IsControl);
            }
        }
        return null;
    }
}
