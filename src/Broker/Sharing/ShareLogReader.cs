using Platform.Broker.Replication;
using Platform.Broker.Tiering;
using Platform.Cluster.FetchSessions;
using Platform.Cluster.Sharing;
using Platform.Storage;

namespace Platform.Broker.Sharing;

/// <summary>Records as they were read for members of a share group.</summary>
/// <param name="Error">None, or why nothing could be read.</param>
/// <param name="Bytes">Whole batches.</param>
/// <param name="Batches">What is in them, and what is for members.</param>
/// <param name="LogStartOffset">The first record that is left of the log; -1 when that is not known.</param>
internal sealed record SharedRecords(ErrorCode Error, ReadOnlyMemory<byte> Bytes, IReadOnlyList<LogRun> Batches, long LogStartOffset)
{
    /// <summary>True when the records are in remote storage and have not been read yet.</summary>
    public bool IsRemote => Error == ErrorCode.OffsetMovedToTieredStorage;
}

/// <summary>A read of a partition for a share group. It returns at least one batch, unless there is none.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="LeaderEpoch">This broker must have been the leader since this epoch.</param>
/// <param name="Offset">The first offset.</param>
/// <param name="MaxBytes">Size limit, which the first batch may exceed.</param>
/// <param name="Isolation">Whether records of open transactions are visible.</param>
internal readonly record struct ShareRead(Partition Partition, int LeaderEpoch, long Offset, int MaxBytes, FetchIsolation Isolation)
{
    public FetchTarget Target => new("", Partition.Id.TopicId, Partition.Id.Partition, Offset, MaxBytes,
        CurrentLeaderEpoch: -1, LastFetchedEpoch: -1, LogStartOffset: -1);

    /// <summary>True if the read would wait for a slow disk.</summary>
    public bool WouldBlock => Partition.DoesReadBlock(Target, new FetchParams(Isolation, MinBytes: 1, MaxBytes, 0));
}

/// <summary>Reads local and remote logs for share groups.</summary>
internal sealed class ShareLogReader(ReplicaManager replicas)
{
    /// <summary>Looks up timestamps in remote storage; null on a broker without tiered storage.</summary>
    public RemoteListOffsets? RemoteOffsets { get; set; }

    /// <summary>Reads from the local log.</summary>
    public static SharedRecords ReadLocal(in ShareRead read) =>
        ToRecords(read, read.Partition.Read(read.Target, read.Isolation, read.MaxBytes, minOneMessage: true));

    /// <summary>
    /// Reads records that <see cref="ReadLocal"/> reported as remote. A slow or throttled read is reported as remote
    /// again. It continues in the background, and the same read picks up its result later.
    /// </summary>
    public async Task<SharedRecords> ReadRemoteAsync(ShareRead read)
    {
        var fetched = await replicas.ReadAsync([read.Target], new FetchParams(read.Isolation, MinBytes: 1, read.MaxBytes, 0));
        var records = ToRecords(read, fetched[0].Data);
        return records is { Error: ErrorCode.None, Batches.Count: 0 } ? records with { Error = ErrorCode.OffsetMovedToTieredStorage } : records;
    }

    /// <summary>The start offset of a group that has not consumed the partition yet.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="offsetReset">The value of <c>share.auto.offset.reset</c>.</param>
    /// <param name="nowMs">The current time.</param>
    public async Task<(ErrorCode Error, long Offset)> ResetOffsetAsync(Partition partition, string offsetReset, long nowMs)
    {
        if (offsetReset == OffsetReset.Earliest)
            return (ErrorCode.None, partition.Log.LogStartOffset);
        var end = partition.Log.HighWatermark;
        if (OffsetReset.DurationOf(offsetReset) is not { } duration)
            return (ErrorCode.None, end);
        try
        {
            // Negative timestamps have special meanings in a lookup.
            var found = await OffsetForTimestampAsync(partition, Math.Max(0, nowMs - (long)duration.TotalMilliseconds));
            return (ErrorCode.None, Math.Min(found ?? end, end));
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // The member retries. A guessed offset would be stored and would skip records.
            return (ErrorCode.KafkaStorageError, -1);
        }
    }

    private async Task<long?> OffsetForTimestampAsync(Partition partition, long timestamp)
    {
        if (RemoteOffsets is { } remote && RemoteListOffsets.IsNeeded(partition.Log, timestamp))
            return (await remote.FindAsync(partition, timestamp, limitMs: 0, CancellationToken.None))?.Offset;
        if (partition.Io.IsSlow)
            await partition.Io.ToReadThread();
        return partition.Log.OffsetForTimestamp(timestamp)?.Offset;
    }

    private static SharedRecords ToRecords(in ShareRead read, FetchResponse.PartitionData data)
    {
        if (data.ErrorCode != ErrorCode.None)
            return new(data.ErrorCode, default, [], read.Partition.Log.LogStartOffset);
        var bytes = InMemory(data.Records);
        // Asked after the reading: another leader's records may have taken the places.
        return read.Partition.HasLedSince(read.LeaderEpoch)
            ? new(ErrorCode.None, bytes, LogRuns.In(bytes, data.AbortedTransactions ?? []), data.LogStartOffset)
            : new(ErrorCode.NotLeaderOrFollower, default, [], data.LogStartOffset);
    }

    private static ReadOnlyMemory<byte> InMemory(RecordsData records)
    {
        if (records.Slice is not { } slice)
            return records.Memory;
        var copy = new byte[slice.SizeInBytes];
        slice.CopyTo(copy);
        slice.Dispose();
        return copy;
    }
}
