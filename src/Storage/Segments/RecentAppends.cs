using System.Runtime.CompilerServices;

namespace Platform.Storage.Segments;

/// <summary>
/// Where a segment's latest appends begin. Followers and consumers that keep up fetch from exactly these offsets, so their reads need neither the
/// index nor a scan. One thread writes at a time, and any thread may read.
/// </summary>
internal struct RecentAppends
{
    private const int Capacity = 8;

    // An entry has the relative offset plus one in its high half, and the position in its low half. Zero is an empty entry.
    private Entries _entries;
    private int _next;

    public void Add(long relativeOffset, int position)
    {
        Volatile.Write(ref _entries[_next], ((relativeOffset + 1) << 32) | (uint)position);
        _next = (_next + 1) % Capacity;
    }

    /// <summary>The position of the batch with this base offset, or null if no recent append begins with it.</summary>
    public int? Find(long relativeOffset)
    {
        for (var index = 0; index < Capacity; index++)
        {
            var entry = Volatile.Read(ref _entries[index]);
            if (entry != 0 && entry >>> 32 == relativeOffset + 1)
                return (int)entry;
        }
        return null;
    }

    public void Clear()
    {
        for (var index = 0; index < Capacity; index++)
            Volatile.Write(ref _entries[index], 0);
    }

    [InlineArray(Capacity)]
    private struct Entries
    {
        private long _first;
    }
}
