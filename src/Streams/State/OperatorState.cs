namespace Platform.Streams.State;

/// <summary>A typed view of one section of an operator's store. It holds all changes in memory until the next commit.</summary>
internal interface ICachedSection
{
    /// <summary>An estimate of the memory in use.</summary>
    long CachedBytes => 0;

    /// <summary>The coalesced updates that the next flush sends to later steps.</summary>
    int PendingUpdates => 0;

    /// <summary>Adds the changes since the last flush. They must be applied to the store before the section is used again.</summary>
    void Flush(List<StoreWrite> writes);

    /// <summary>Drops entries that were not used since the last call, or all entries. It is only called after a flush.</summary>
    void Evict(bool all)
    {
    }
}

/// <summary>
/// The state of one operator in one task: one store with one changelog. The first byte of each key names a section of the store.
/// Uncommitted changes never reach the store, so a task that fails only drops its caches.
/// </summary>
internal sealed class OperatorState(string name, IByteStore store)
{
    private readonly List<ICachedSection> _sections = [];

    public string Name => name;

    public IByteStore Store => store;

    public long CachedBytes
    {
        get
        {
            var bytes = 0L;
            foreach (var section in _sections)
                bytes += section.CachedBytes;
            return bytes;
        }
    }

    public int PendingUpdates
    {
        get
        {
            var count = 0;
            foreach (var section in _sections)
                count += section.PendingUpdates;
            return count;
        }
    }

    /// <summary>Sections are flushed in the order in which they were added.</summary>
    public void Add(ICachedSection section) => _sections.Add(section);

    public List<StoreWrite> Flush()
    {
        var writes = new List<StoreWrite>();
        foreach (var section in _sections)
            section.Flush(writes);
        return writes;
    }

    public void Evict(bool all) => _sections.ForEach(section => section.Evict(all));
}
