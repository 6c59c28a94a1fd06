using System.Buffers.Binary;
using Platform.Storage.Batches;

namespace Platform.Storage.Segments;

/// <summary>The end of a segment's file, as far as an <see cref="AppendRing"/> still has it. Thread-safe.</summary>
internal sealed class CachedAppends(AppendRing ring)
{
    /// <summary>A reader that is more appends behind needs one large read, which is cheaper than the search.</summary>
    internal const int MaxAppendsSearched = 64;

    private long _last = AppendRing.NoAddress;

    // The position after the last cached append. The linked entries have no gaps between them.
    private int _end;

    internal void Add(int position, ReadOnlySpan<byte> records)
    {
        if (records.Length > ring.MaxBytes)
            return;
        lock (ring.Sync)
        {
            _last = ring.Add(position == _end ? _last : AppendRing.NoAddress, position, records);
            _end = position + records.Length;
        }
    }

    /// <summary>Must be called before the file is truncated.</summary>
    internal void Clear()
    {
        lock (ring.Sync)
            _last = AppendRing.NoAddress;
    }

    /// <summary>The first batch of the cached append that begins with this offset, or null.</summary>
    internal BatchPosition? Find(long baseOffset)
    {
        lock (ring.Sync)
        {
            var address = _last;
            for (var left = MaxAppendsSearched; left > 0 && ring.TryGet(address, out var entry); left--)
            {
                var found = BinaryPrimitives.ReadInt64BigEndian(entry.Records);
                if (found <= baseOffset)
                    return found == baseOffset ? new BatchPosition(entry.Position, RecordBatchHeader.Read(entry.Records)) : null;
                address = entry.Previous;
            }
            return null;
        }
    }

    /// <summary>True if all of a range of the file is cached.</summary>
    internal bool Contains(long position, int count)
    {
        lock (ring.Sync)
        {
            if (position + count > _end)
                return false;
            var address = _last;
            for (var left = MaxAppendsSearched; left > 0 && ring.TryGet(address, out var entry); left--)
            {
                if (entry.Position <= position)
                    return true;
                address = entry.Previous;
            }
            return false;
        }
    }

    /// <summary>Fills <paramref name="destination"/> with the file's bytes from a position, if all of them are cached.</summary>
    internal bool TryRead(Span<byte> destination, long position)
    {
        lock (ring.Sync)
        {
            if (!Contains(position, destination.Length))
                return false;
            for (var address = _last; ring.TryGet(address, out var entry); address = entry.Previous)
            {
                var from = Math.Max(position, entry.Position);
                var to = Math.Min(position + destination.Length, entry.Position + entry.Records.Length);
                if (from < to)
                    entry.Records.Slice((int)(from - entry.Position), (int)(to - from)).CopyTo(destination[(int)(from - position)..]);
                if (entry.Position <= position)
                    break;
            }
            return true;
        }
    }
}
