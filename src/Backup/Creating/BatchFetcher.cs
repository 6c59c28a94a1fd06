using Platform.Client.Network;
using Platform.Protocol.Messages;

namespace Platform.Backup.Creating;

/// <summary>The offset to fetch next, and the leader epoch of the batch before it, or -1.</summary>
internal readonly record struct LogPosition(long Offset, int LeaderEpoch);

/// <summary>Whole batches of one fetch response. They are valid until this is disposed.</summary>
/// <param name="response">Null if the response has other partitions too, and another owner.</param>
internal sealed class FetchedBatches(BatchResponse? response) : IDisposable
{
    public ReadOnlyMemory<byte> Bytes { get; init; }

    /// <summary>The position after the batches.</summary>
    public LogPosition Next { get; init; }

    /// <summary>Compaction has removed records between the fetched position and <see cref="Next"/>.</summary>
    public bool IsCompacted { get; init; }

    /// <summary>Those records were removed before the cut, which therefore has their replacements.</summary>
    public bool GapsPredateCut { get; set; }

    /// <summary>The log no longer continues at the fetched position: retention has passed it, or the log was truncated.</summary>
    public bool IsPositionLost { get; init; }

    public void Dispose() => response?.Dispose();
}

/// <summary>Fetches the batches of one partition, including markers and uncommitted records, without decompressing them.</summary>
internal sealed class BatchFetcher(PartitionLeader leader, bool isTiered)
{
    /// <summary>With its headers, a response still fits a pooled buffer of 4 MiB.</summary>
    public const int MaxBytes = (4 * 1024 * 1024) - 4096;

    public static readonly BatchReader PositionCheck = new(MaxBytes: 1);

    private const int EmptyResponsesUntilEnd = 3;

    private static readonly BatchReader Reader = new(MaxBytes, MaxWaitMs: 500);

    private int _emptyResponses;

    public FetchPosition RequestAt(LogPosition position) =>
        new(leader.Partition, position.Offset, leader.TopicId, leader.Epoch, position.LeaderEpoch);

    /// <summary>Returns the batches of a shared response, or null after an error.</summary>
    public FetchedBatches? TryRead(FetchResponse.PartitionData data, LogPosition position, long endOffset)
    {
        if (IsPositionLost(data))
            return new FetchedBatches(response: null) { IsPositionLost = true };
        if (data.ErrorCode != ErrorCode.None)
            return null;
        try
        {
            return ReadBatches(response: null, data.Records.Memory, position, endOffset);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.CorruptMessage)
        {
            return null;
        }
    }

    /// <summary>Fetches batches that start before <paramref name="endOffset"/>. At that offset, it only checks the position.</summary>
    public Task<FetchedBatches> FetchAsync(LogPosition position, long endOffset, CancellationToken cancellation) =>
        leader.CallAsync(ConnectionUse.Fetch, async connection =>
        {
            var reader = position.Offset < endOffset ? Reader : PositionCheck;
            var response = await reader.FetchAsync(connection, [RequestAt(position)], cancellation);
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

    private FetchedBatches Read(BatchResponse response, LogPosition position, long endOffset)
    {
        if (!response.Partitions.TryGetValue(leader.Partition, out var data))
            throw Stalled(position);
        if (IsPositionLost(data))
            return new FetchedBatches(response) { IsPositionLost = true };
        KafkaException.ThrowIfError(data.ErrorCode, $"fetch of {leader.Partition} at offset {position.Offset}");
        var fetched = ReadBatches(response, data.Records.Memory, position, endOffset);
        if (fetched.Next.Offset > position.Offset || position.Offset >= endOffset || fetched.IsPositionLost)
        {
            _emptyResponses = 0;
            return fetched;
        }
        // Compaction can remove the last batches of a log. Throttling and remote reads also cause empty responses, but only for a time.
        var mayBeEnd = !isTiered && response.ThrottleTimeMs == 0 && data.HighWatermark >= endOffset;
        if (!mayBeEnd || ++_emptyResponses < EmptyResponsesUntilEnd)
            throw Stalled(position);
        return new FetchedBatches(response) { Next = new LogPosition(endOffset, -1), IsCompacted = true };
    }

    /// <summary>Validates the batches that start before <paramref name="endOffset"/>.</summary>
    public FetchedBatches ReadBatches(
        BatchResponse? response, ReadOnlyMemory<byte> records, LogPosition position, long endOffset)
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
                return new FetchedBatches(response) { IsPositionLost = true };
            isCompacted |= header.BaseOffset > next.Offset || header.RecordCount <= header.LastOffsetDelta;
            if (header.BaseOffset >= endOffset)
            {
                next = new LogPosition(endOffset, -1);
                break;
            }
            next = new LogPosition(header.NextOffset, header.PartitionLeaderEpoch);
            bytes += header.SizeInBytes;
        }
        return new FetchedBatches(response) { Bytes = records[..bytes], Next = next, IsCompacted = isCompacted };
    }

    private static bool IsPositionLost(FetchResponse.PartitionData data) =>
        data.ErrorCode == ErrorCode.OffsetOutOfRange || data.DivergingEpoch is { EndOffset: >= 0 };

    private KafkaException Stalled(LogPosition position) =>
        new(ErrorCode.RequestTimedOut, $"the leader of {leader.Partition} returns no records at offset {position.Offset}");
}
