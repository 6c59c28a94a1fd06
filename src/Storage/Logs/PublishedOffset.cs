using Platform.Storage.Segments;

namespace Platform.Storage.Logs;

/// <summary>
/// An offset with its place, behind a sequence lock, so that readers write nothing. An immutable object would be simpler, but the
/// latest one of every partition would survive each garbage collection, and pauses would grow with the partitions. Must not be copied.
/// </summary>
internal struct PublishedOffset
{
    // Odd during a write.
    private long _version;
    private long _offset;
    private long _segmentBaseOffset;
    private int _position;
    private int _truncations;

    public long Offset => Volatile.Read(ref _offset);

    public LogOffsetMetadata Read()
    {
        for (var spin = default(SpinWait); ; spin.SpinOnce(sleep1Threshold: -1))
        {
            var version = Volatile.Read(ref _version);
            var value = ReadFields();
            if (long.IsEvenInteger(version) && Volatile.Read(ref _version) == version)
                return value;
        }
    }

    /// <summary>Replaces the value, unless <paramref name="expected"/> is given and differs from it.</summary>
    public void Write(in LogOffsetMetadata value, LogOffsetMetadata? expected = null)
    {
        var version = BeginWrite();
        if (expected is null || expected == ReadFields())
        {
            _segmentBaseOffset = value.SegmentBaseOffset;
            _position = value.Position;
            _truncations = value.Truncations;
            Volatile.Write(ref _offset, value.Offset);
        }
        Volatile.Write(ref _version, version + 1);
    }

    private LogOffsetMetadata ReadFields() =>
        new(Offset, Volatile.Read(ref _segmentBaseOffset), Volatile.Read(ref _position), Volatile.Read(ref _truncations));

    private long BeginWrite()
    {
        for (var spin = default(SpinWait); ; spin.SpinOnce(sleep1Threshold: -1))
        {
            var version = Volatile.Read(ref _version);
            if (long.IsEvenInteger(version) && Interlocked.CompareExchange(ref _version, version + 1, version) == version)
                return version + 1;
        }
    }
}
