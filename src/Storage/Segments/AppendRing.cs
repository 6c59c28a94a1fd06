using System.Runtime.InteropServices;

namespace Platform.Storage.Segments;

/// <summary>
/// A circular buffer with the latest appends of many segments. Each entry links to the previous append of its segment, so a
/// segment only keeps the address of its last one. Addresses grow forever, which shows when an entry has been overwritten.
/// The caller holds <see cref="Sync"/>.
/// </summary>
internal sealed class AppendRing(int capacity)
{
    internal const long NoAddress = -1;

    private const int HeaderBytes = 16;

    private byte[]? _buffer;
    private long _head;

    internal Lock Sync { get; } = new();

    /// <summary>The size of the largest append that fits.</summary>
    internal int MaxBytes => capacity - HeaderBytes;

    /// <summary>Adds an append, and returns its address.</summary>
    internal long Add(long previous, int position, ReadOnlySpan<byte> records)
    {
        Invariant.Check(Sync.IsHeldByCurrentThread, "The ring's lock is not held.");
        Invariant.Check(records.Length <= MaxBytes, "The append is too large for the ring.");
        _buffer ??= GC.AllocateUninitializedArray<byte>(capacity);
        var start = (int)(_head % capacity);
        // An entry never wraps around.
        if (start + HeaderBytes + records.Length > capacity)
        {
            _head += capacity - start;
            start = 0;
        }
        MemoryMarshal.Write(_buffer.AsSpan(start), new Header(previous, position, records.Length));
        records.CopyTo(_buffer.AsSpan(start + HeaderBytes));
        var address = _head;
        _head += HeaderBytes + records.Length;
        return address;
    }

    /// <summary>Returns false for <see cref="NoAddress"/>, and if the entry has been overwritten.</summary>
    internal bool TryGet(long address, out Entry entry)
    {
        Invariant.Check(Sync.IsHeldByCurrentThread, "The ring's lock is not held.");
        entry = default;
        if (address == NoAddress || address < _head - capacity)
            return false;
        var stored = _buffer.AsSpan((int)(address % capacity));
        var header = MemoryMarshal.Read<Header>(stored);
        entry = new Entry(header.Previous, header.Position, stored.Slice(HeaderBytes, header.Length));
        return true;
    }

    /// <summary>An append, with its position in the segment's file.</summary>
    internal readonly ref struct Entry(long previous, int position, ReadOnlySpan<byte> records)
    {
        public long Previous { get; } = previous;

        public int Position { get; } = position;

        public ReadOnlySpan<byte> Records { get; } = records;
    }

    private readonly record struct Header(long Previous, int Position, int Length);
}
