using Platform.Operations.Records;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Records.Reading;

/// <summary>
/// Reads a partition from new to old. Kafka only reads forward, so this goes back window by window: each is read forward and turned
/// round. Windows grow where little is found in them.
/// </summary>
internal sealed class BackwardLane<T> : Lane<T>
{
    private const int Growth = 4;
    private const int SmallestWindow = 8;
    private const long LargestWindow = 1L << 40;
    private const long ComfortableBytes = 2 * 1024 * 1024;

    private readonly long _begin;
    private readonly LinkedList<Found<T>> _found = new();
    private long _size;
    private long _windowStart;
    private long _unreadEnd;
    private long _bytesBefore;
    private long _foundBytes;
    private long? _droppedOffset;
    private long _oldestTimestampMs = long.MaxValue;

    /// <summary>Begins with the record before <paramref name="begin"/>.</summary>
    public BackwardLane(int partition, LogRange range, RangeReader<T> reader, LaneLimits limits, long begin)
        : base(partition, range, reader, limits)
    {
        _begin = _unreadEnd = Math.Clamp(begin, range.Start, Math.Max(range.Start, range.End));
        _size = Math.Max(SmallestWindow, limits.Records);
        OpenWindow();
    }

    public override long Position => Ready.TryPeek(out var first) ? first.Offset + 1 : _unreadEnd;

    public override PartitionCoverage Coverage => new(Partition, Position, _begin, Range.Start, Range.End, Problem);

    protected override bool IsAtEnd => _unreadEnd <= Range.Start;

    public override bool IsBeyond(long timestampMs) => IsDone || _oldestTimestampMs <= timestampMs;

    protected override SchemaTag? Look(PartitionData data, CancellationToken cancellation)
    {
        var missing = Reader.Read(data, Keep, cancellation);
        if (missing is null && Reader.Next >= Reader.End)
            CloseWindow();
        return missing;
    }

    // Only the newest ones are kept: the page is full before the others have their turn, or they are read again.
    private bool Keep(Found<T> found)
    {
        _found.AddLast(found);
        _foundBytes += found.Size;
        while (_found.Count > 1 && (_found.Count > Limits.Records || _foundBytes > Limits.Bytes))
        {
            (_droppedOffset, _foundBytes) = (_found.First!.Value.Offset, _foundBytes - _found.First.Value.Size);
            _found.RemoveFirst();
        }
        return true;
    }

    private void CloseWindow()
    {
        // What is not read yet is older than the first record of the window, or than the oldest that was kept.
        _oldestTimestampMs = _droppedOffset is null ? Reader.FirstTimestampMs ?? _oldestTimestampMs : _found.First!.Value.TimestampMs;
        _unreadEnd = _droppedOffset + 1 ?? _windowStart;
        _size = NextSize(Bytes - _bytesBefore);
        while (_found.Last is { } newest)
        {
            Ready.Enqueue(newest.Value);
            _found.RemoveLast();
        }
        OpenWindow();
    }

    private long NextSize(long bytes) => _droppedOffset is not null || bytes > Growth * ComfortableBytes ? Math.Max(SmallestWindow, _size / Growth)
        : bytes < ComfortableBytes / Growth ? Math.Min(LargestWindow, _size * Growth) : _size;

    private void OpenWindow()
    {
        _windowStart = Math.Max(Range.Start, _unreadEnd - _size);
        Reader.Begin(_windowStart, _unreadEnd);
        (_bytesBefore, _foundBytes, _droppedOffset) = (Bytes, 0, null);
    }
}
