using Platform.Storage.FileSystem;

namespace Platform.Storage.Directories;

/// <summary>An offset checkpoint as it was read at start, and its file.</summary>
internal sealed class OffsetTable
{
    private static readonly Comparer<KeyValuePair<TopicPartition, long>> ByPartition =
        Comparer<KeyValuePair<TopicPartition, long>>.Create(static (a, b) => a.Key.CompareTo(b.Key));

    private readonly OffsetCheckpoint _file;
    private readonly Dictionary<TopicPartition, long> _offsets;
    private readonly Lock _lock = new();
    private List<KeyValuePair<TopicPartition, long>>? _written;

    internal OffsetTable(IFileSystem files, string directory, string name)
    {
        _file = new OffsetCheckpoint(files, Path.Combine(directory, name));
        IsDamaged = !TryRead(out _offsets);
    }

    /// <summary>The file could not be read; all offsets are 0.</summary>
    internal bool IsDamaged { get; }

    internal long At(TopicPartition partition)
    {
        lock (_lock)
            return _offsets.GetValueOrDefault(partition);
    }

    /// <summary>The offset of a partition; null when it has none. Of a damaged file, all have.</summary>
    internal long? Find(TopicPartition partition)
    {
        lock (_lock)
            return _offsets.TryGetValue(partition, out var offset) ? offset : IsDamaged ? 0 : null;
    }

    /// <summary>What the file says of a partition; null when it has no line of it.</summary>
    internal long? OnDisk(TopicPartition partition)
    {
        lock (_lock)
        {
            if (_written is null)
                return _offsets.TryGetValue(partition, out var read) ? read : null;
            var index = _written.BinarySearch(KeyValuePair.Create(partition, 0L), ByPartition);
            return index < 0 ? null : _written[index].Value;
        }
    }

    internal void Forget(TopicPartition partition)
    {
        lock (_lock)
            _offsets.Remove(partition);
    }

    /// <summary>Replaces the file, unless it says the same already.</summary>
    /// <param name="directory">The directory that it lies in.</param>
    /// <param name="collect">Gives all offsets, in order. Called when nobody else writes, so that what was collected earlier
    /// never replaces what is newer.</param>
    /// <returns>False when the old file still stands.</returns>
    internal bool Write(LogDirectory directory, Func<List<KeyValuePair<TopicPartition, long>>> collect)
    {
        lock (_lock)
        {
            var offsets = collect();
            if (_written is not null && _written.SequenceEqual(offsets))
                return true;
            try
            {
                _file.Write(offsets);
                _written = offsets;
                return true;
            }
            catch (IOException error)
            {
                directory.OnError("Writing a checkpoint failed", error);
                return false;
            }
        }
    }

    private bool TryRead(out Dictionary<TopicPartition, long> offsets)
    {
        try
        {
            offsets = _file.Read();
            return true;
        }
        catch (CorruptLogException)
        {
            offsets = [];
            return false;
        }
    }
}
