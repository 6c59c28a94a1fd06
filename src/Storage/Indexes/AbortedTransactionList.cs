namespace Platform.Storage.Indexes;

/// <summary>Aborted transactions in the order of their markers. One thread writes, and searches take no lock.</summary>
internal sealed class AbortedTransactionList
{
    private const int MinCapacity = 4;

    private volatile Block _block = new([], 0);

    internal int Count => _block.Count;

    /// <summary>The current entries. Later changes of the list do not affect them.</summary>
    internal ReadOnlySpan<AbortedTransaction> Snapshot
    {
        get
        {
            var block = _block;
            return block.Entries.AsSpan(0, block.Count);
        }
    }

    internal AbortedTransaction this[int index] => Snapshot[index];

    internal void Add(in AbortedTransaction aborted)
    {
        var count = Count;
        if (count == _block.Entries.Length)
        {
            var larger = new AbortedTransaction[Math.Max(MinCapacity, count * 2)];
            Snapshot.CopyTo(larger);
            _block = new Block(larger, count);
        }
        _block.Entries[count] = aborted;
        _block.Count = count + 1;
    }

    internal void KeepFirst(int count) => _block = new Block([.. Snapshot[..count]], count);

    /// <summary>The entries whose marker is at or after an offset.</summary>
    internal ReadOnlySpan<AbortedTransaction> From(long offset)
    {
        var entries = Snapshot;
        var low = 0;
        var high = entries.Length;
        while (low < high)
        {
            var middle = low + (high - low) / 2;
            if (entries[middle].LastOffset < offset)
                low = middle + 1;
            else
                high = middle;
        }
        return entries[low..];
    }

    // The entries below the count never change.
    private sealed class Block(AbortedTransaction[] entries, int count)
    {
        internal readonly AbortedTransaction[] Entries = entries;
        internal volatile int Count = count;
    }
}
