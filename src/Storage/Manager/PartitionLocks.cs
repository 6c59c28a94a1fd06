namespace Platform.Storage.Manager;

/// <summary>A reentrant lock for each partition name. A disk call under it delays no other partition.</summary>
public sealed class PartitionLocks
{
    // Only the locks that a thread holds or waits for.
    private readonly Dictionary<TopicPartition, Entry> _entries = [];

    /// <summary>Holds the lock until the same thread disposes of the result.</summary>
    public IDisposable Enter(TopicPartition partition)
    {
        Entry? entry;
        lock (_entries)
        {
            if (!_entries.TryGetValue(partition, out entry))
                _entries[partition] = entry = new Entry(this, partition);
            entry.Users++;
        }
        entry.Lock.Enter();
        return entry;
    }

    private sealed class Entry(PartitionLocks owner, TopicPartition partition) : IDisposable
    {
        public Lock Lock { get; } = new();

        public int Users { get; set; }

        public void Dispose()
        {
            Lock.Exit();
            lock (owner._entries)
            {
                if (--Users == 0)
                    owner._entries.Remove(partition);
            }
        }
    }
}
