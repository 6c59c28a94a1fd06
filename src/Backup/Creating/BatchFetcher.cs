using Platform.Client.Network;
using Platform.Protocol.Messages;

namespace Platform.Backup.Creating;

/// <summary>The offset to fetch next, and the leader epoch of the batch before it, or -1.</summary>
internal readonly record struct LogPosition(long Offset, int LeaderEpoch);

/// <summary>Whole batches of one fetch response. They are valid until this is disposed.</summary>
internal sealed class FetchedBatches(PooledResponse<FetchResponse> response) : IDisposable
{
    public ReadOnlyMemory<byte> Bytes { get; init; }

    /// <summary>The position after the batches.</summary>
    public LogPosition Next { get; init; }

    /// <summary>Compaction has removed records between the fetched position and <see cref="Next"/>.</summary>
    public bool IsCompacted { get; init; }

    /// <summary>The log no longer continues at the fetched position: retention has passed it, or the log was truncated.</summary>
    public bool IsPositionLost { get; init; }

    public void Dispose() => response.Dispose();
}

/// <summary>Fetches the batches of one partition, including markers and uncommitted records, without decompressing them.</summary>
internal sealed class BatchFetcher(PartitionLeader leader, bool isTiered)
{
    // With its headers, the response still fits a pooled buffer of 4 MiB.
    private const int FetchBytes = (4 * 1024 * 1024) - 4096;
    private const int MaxWaitMs = 500;
    private const int EmptyResponsesUntilEnd = 3;
    private const short FirstVersionWithLastEpoch = 12;
    private const short LastVersionWithNames = 12;

    private int _emptyResponses;

    /// <summary>Fetches batches that start before <paramref name="endOffset"/>. At that offset, it only checks the position.</summary>
    public Task<FetchedBatches> FetchAsync(LogPosition position, long endOffset, CancellationToken cancellation) =>
        leader.CallAsync(ConnectionUse.Fetch, async connection =>
        {
            var version = connection.Versions.Pick(ApiKeys.Get(ApiKey.Fetch), leader.TopicId == Uuid.Zero ? LastVersionWithNames : short.MaxValue);
            var request = Request(position, expectsRecords: position.Offset < endOffset, version);
            var response = await connection.SendPooledAsync(request, new RequestSettings(MaxVersion: version), cancellation);
            try
            {
                return Read(response, position, endOffset);
            }
            catch
            {
                response.Dispose();
                throw;
            }
        }, cancellation);

    private FetchRequest Request(LogPosition position, bool expectsRecords, short version)
    {
        var partition = new FetchRequest.FetchPartition
        {
            Partition = leader.Partition.Partition,
            CurrentLeaderEpoch = leader.Epoch,
            FetchOffset = position.Offset,
            LastFetchedEpoch = version >= FirstVersionWithLastEpoch ? position.LeaderEpoch : -1,
            PartitionMaxBytes = expectsRecords ? FetchBytes : 1,
        };
        return new FetchRequest
        {
            MaxWaitMs = expectsRecords ? MaxWaitMs : 0,
            MinBytes = expectsRecords ? 1 : 0,
            MaxBytes = FetchBytes,
            Topics = [new() { Topic = leader.Partition.Topic, TopicId = leader.TopicId, Partitions = [partition] }],
        };
    }

    private FetchedBatches Read(PooledResponse<FetchResponse> pooled, LogPosition position, long endOffset)
    {
        var response = pooled.Response;
        KafkaException.ThrowIfError(response.ErrorCode, $"fetch of {leader.Partition}");
        if (response.Responses is not [{ Partitions: [var data] }])
            throw Stalled(position);
        if (data.ErrorCode == ErrorCode.OffsetOutOfRange || data.DivergingEpoch is { EndOffset: >= 0 })
            return new FetchedBatches(pooled) { IsPositionLost = true };
        KafkaException.ThrowIfError(data.ErrorCode, $"fetch of {leader.Partition} at offset {position.Offset}");
        var fetched = ReadBatches(pooled, data.Records.Memory, position, endOffset);
        if (fetched.Next.Offset > position.Offset || position.Offset >= endOffset || fetched.IsPositionLost)
        {
            _emptyResponses = 0;
            return fetched;
        }
        // Compaction can remove the last batches of a log. Throttling and remote reads also cause empty responses, but only for a time.
        var mayBeEnd = !isTiered && response.ThrottleTimeMs == 0 && data.HighWatermark >= endOffset;
        if (!mayBeEnd || ++_emptyResponses < EmptyResponsesUntilEnd)
            throw Stalled(position);
        return new FetchedBatches(pooled) { Next = new LogPosition(endOffset, -1), IsCompacted = true };
    }

    private FetchedBatches ReadBatches(PooledResponse<FetchResponse> pooled, ReadOnlyMemory<byte> records, LogPosition position, long endOffset)
    {
        if (records.Length > RecordBatchHeader.MagicPosition && records.Span[RecordBatchHeader.MagicPosition] < RecordBatchHeader.CurrentMagic)
            throw new BackupException($"{leader.Partition} has records in a message format from before Kafka 0.11. Leave the topic out with --exclude");
        var bytes = 0;
        var isCompacted = false;
        var next = position;
        while (records.Length - bytes >= RecordBatchHeader.Size && next.Offset < endOffset)
        {
            var rest = records.Span[bytes..];
            var header = RecordBatchHeader.Read(rest);
            if (header.Magic != RecordBatchHeader.CurrentMagic || header.SizeInBytes > rest.Length)
                break;
            if (header.SizeInBytes < RecordBatchHeader.Size || !RecordBatchHeader.IsValidCrc(rest[..header.SizeInBytes]))
                throw KafkaException.For(ErrorCode.CorruptMessage, $"the batch of {leader.Partition} at offset {next.Offset}");
            // Only the very first batch can start before the position, because the log start offset can lie within it.
            if (header.BaseOffset < next.Offset && next.LeaderEpoch >= 0)
                return new FetchedBatches(pooled) { IsPositionLost = true };
            isCompacted |= header.BaseOffset > next.Offset || header.RecordCount <= header.LastOffsetDelta;
            if (header.BaseOffset >= endOffset)
            {
                next = new LogPosition(endOffset, -1);
                break;
            }
            next = new LogPosition(header.NextOffset, header.PartitionLeaderEpoch);
            bytes += header.SizeInBytes;
        }
        return new FetchedBatches(pooled) { Bytes = records[..bytes], Next = next, IsCompacted = isCompacted };
    }

    private KafkaException Stalled(LogPosition position) =>
        new(ErrorCode.RequestTimedOut, $"the leader of {leader.Partition} returns no records at offset {position.Offset}");
}
