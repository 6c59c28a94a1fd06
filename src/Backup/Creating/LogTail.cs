using System.Buffers;
using Platform.Protocol.Messages;

namespace Platform.Backup.Creating;

/// <summary>The batches of a compacted partition that follow its copy, in memory until a cut selects them.</summary>
internal sealed class LogTail(BatchFetcher fetcher, TopicPartition partition, LogPosition start)
{
    private readonly ArrayBufferWriter<byte> _batches = new();
    private readonly LogPosition _start = start;
    private LogPosition _next = start;

    /// <summary>The first fetch offset at which compaction can have used a record that the cut lacks.</summary>
    private long _firstLateGap = long.MaxValue;

    public TopicPartition Partition => partition;

    public FetchPosition NextFetch => fetcher.RequestAt(_next);

    public int Bytes => _batches.WrittenCount;

    /// <summary>Whether the log no longer continues the tail.</summary>
    public bool IsLost { get; private set; }

    /// <summary>Whether the last response has ended before the high watermark.</summary>
    public bool HasBacklog { get; private set; }

    /// <summary>Adds the response to <see cref="NextFetch"/>. Returns false if it has an error.</summary>
    /// <param name="data">The partition's part of the response.</param>
    /// <param name="isBeforeCut">Whether the response has arrived before the first offset of the cut was read.</param>
    public bool TryAppend(FetchResponse.PartitionData data, bool isBeforeCut)
    {
        if (fetcher.TryRead(data, _next, long.MaxValue) is not { } fetched)
            return false;
        if (fetched.IsPositionLost)
        {
            IsLost = true;
            return false;
        }
        if (fetched.IsCompacted && !isBeforeCut)
            _firstLateGap = Math.Min(_firstLateGap, _next.Offset);
        _batches.Write(fetched.Bytes.Span);
        _next = fetched.Next;
        HasBacklog = _next.Offset < data.HighWatermark;
        return true;
    }

    /// <summary>Returns the batches before the end offset, or null if they do not continue the position.</summary>
    public FetchedBatches? Read(LogPosition position, long endOffset)
    {
        if (position != _start || (Bytes == 0 && position.Offset < endOffset))
            return null;
        var fetched = fetcher.ReadBatches(response: null, _batches.WrittenMemory, position, endOffset);
        fetched.GapsPredateCut = _firstLateGap >= endOffset;
        return fetched;
    }
}
