namespace Platform.Connectors.Mirror;

/// <summary>The offsets of one record in the source and in the target partition.</summary>
internal readonly record struct OffsetSync(long Upstream, long Downstream);

/// <summary>Translates the offsets of one source partition to the target. A result may be too early, but is never too late.</summary>
internal sealed class OffsetTranslator
{
    private const int MaxSyncs = 256;

    /// <summary>Ascending in both offsets.</summary>
    private readonly List<OffsetSync> _syncs = [];

    public void Add(OffsetSync sync)
    {
        // The target topic was created again or truncated, so none of its former offsets is valid.
        if (_syncs.Count > 0 && sync.Downstream < _syncs[^1].Downstream)
            _syncs.Clear();
        // A task that has restarted replicates some records again.
        while (_syncs.Count > 0 && _syncs[^1].Upstream >= sync.Upstream)
            _syncs.RemoveAt(_syncs.Count - 1);
        _syncs.Add(sync);
        if (_syncs.Count > MaxSyncs)
            RemoveLeastUseful();
    }

    /// <summary>Returns null for an offset before all known syncs.</summary>
    public long? Translate(long upstream)
    {
        var index = _syncs.FindLastIndex(sync => sync.Upstream <= upstream);
        if (index < 0)
            return null;
        // Compaction and transaction markers leave gaps, so only the next offset after a sync is known not to skip a record.
        return _syncs[index].Downstream + (_syncs[index].Upstream == upstream ? 0 : 1);
    }

    // Most groups are near the end. A group's error then stays a small fraction of its lag.
    private void RemoveLeastUseful()
    {
        double RelativeGapWithout(int index) =>
            (double)(_syncs[index + 1].Upstream - _syncs[index - 1].Upstream) / (_syncs[^1].Upstream - _syncs[index].Upstream);

        _syncs.RemoveAt(Enumerable.Range(1, _syncs.Count - 2).MinBy(RelativeGapWithout));
    }
}
