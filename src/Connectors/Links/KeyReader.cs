using System.IO.Hashing;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Network;
using Platform.Protocol.Messages;
using Platform.Protocol.Records;

namespace Platform.Connectors.Links;

/// <summary>A committed record, reduced to the hash of its key.</summary>
internal readonly record struct KeyedOffset(long Offset, UInt128 Key, bool IsTombstone);

/// <summary>Reads the keys of a partition in offset order, up to its last stable offset.</summary>
/// <param name="cluster">The source or the target.</param>
/// <param name="start">The partition and the first offset.</param>
/// <param name="minEnd">An offset that the partition is known to have reached.</param>
internal sealed class KeyReader(KafkaCluster cluster, FetchPosition start, long minEnd)
{
    private const int EmptyFetchesUntilEnd = 3;

    private static readonly BatchReader Reader = new(MaxBytes: 1 << 20, MaxWaitMs: 500) { ReadsCommitted = true };

    private readonly Queue<KeyedOffset> _fetched = new();
    private long _offset = start.Offset;
    private long _end = long.MaxValue;
    private int _emptyFetches;

    /// <summary>Returns null at the end.</summary>
    /// <exception cref="KafkaException">A fetch has failed.</exception>
    /// <exception cref="CorruptRecordException">A batch cannot be decompressed.</exception>
    public async ValueTask<KeyedOffset?> NextAsync(CancellationToken cancellation)
    {
        // Compaction can remove the last batches of a log.
        while (_fetched.Count == 0 && _offset < _end && _emptyFetches < EmptyFetchesUntilEnd)
            await FetchAsync(cancellation);
        return _fetched.TryDequeue(out var next) ? next : null;
    }

    private async Task FetchAsync(CancellationToken cancellation)
    {
        var id = start.Partition;
        var leader = cluster.Metadata.LeaderOf(id) ?? throw KafkaException.For(ErrorCode.LeaderNotAvailable, $"{id}");
        // The connection for fetches would queue this request behind a copier that waits for records.
        var connection = await cluster.ConnectAsync(Destination.Node(leader.Id), cancellation: cancellation);
        using var response = await Reader.FetchAsync(connection, [start with { Offset = _offset }], cancellation);
        var data = response.Partitions.GetValueOrDefault(id);
        KafkaException.ThrowIfError(data?.ErrorCode ?? ErrorCode.None, $"{id} on {connection.Endpoint}");
        if (response.ThrottleTimeMs > 0 && data is not { Records.SizeInBytes: > 0 })
            return;
        if (data is null || data.LastStableOffset < minEnd)
            throw KafkaException.For(ErrorCode.OffsetNotAvailable, $"{id} on {connection.Endpoint}");
        _end = data.LastStableOffset;
        var before = _offset;
        AddKeys(data);
        _emptyFetches = _offset == before ? _emptyFetches + 1 : 0;
    }

    private void AddKeys(FetchResponse.PartitionData data)
    {
        var aborted = new AbortedTransactions(data.AbortedTransactions);
        foreach (var batch in RecordBatches.In(data.Records.Memory))
        {
            if (!aborted.Hides(batch) && batch.Header.RecordCount > 0)
            {
                foreach (var record in batch.Records(FetchedData.MaxDecompressedBatchBytes))
                {
                    if (record.Offset >= _offset && record.Key is { } key)
                        _fetched.Enqueue(new(record.Offset, XxHash128.HashToUInt128(key.Span), record.Value is null));
                }
            }
            _offset = Math.Max(_offset, batch.Header.NextOffset);
        }
    }
}
