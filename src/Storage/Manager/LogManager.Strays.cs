using Platform.Storage.Logs;

namespace Platform.Storage.Manager;

/// <content>Logs of partitions that this node no longer hosts. While a log directory was away its topic may have been
/// deleted and created anew, or its partitions were copied into another one: when it comes back two directories hold a partition of
/// that name, and only the metadata, which is there later than the logs, says which of them is right.</content>
public sealed partial class LogManager
{
    private volatile UnifiedLog[] _namesakes = [];

    /// <summary>Logs whose place is taken by another one of the same name. Nobody reads or writes them.</summary>
    public IReadOnlyList<UnifiedLog> Namesakes => _namesakes;

    /// <summary>Takes away a log that this node no longer hosts, and keeps its data in a directory ending in <c>-stray</c>. A
    /// namesake takes its place.</summary>
    /// <returns>False when the log is no longer there.</returns>
    public bool MarkStray(UnifiedLog log)
    {
        using (_partitionLocks.Enter(log.TopicPartition))
        {
            if (!Detach(log))
                return false;
            SetAside(log, LogFileNames.StrayDirectory);
            return true;
        }
    }

    // Stops managing a log. A namesake, which is in another log directory, takes its place. Returns false if the log is not managed.
    private bool Detach(UnifiedLog log)
    {
        using var held = _partitionLocks.Enter(log.TopicPartition);
        if (Get(log.TopicPartition) == log)
            DeleteFuture(log.TopicPartition);
        lock (_changes)
        {
            if (!TakeNamesake(log))
            {
                if (Get(log.TopicPartition) != log)
                    return false;
                Unregister(log.TopicPartition);
            }
            if (Array.Find(_namesakes, namesake => namesake.TopicPartition == log.TopicPartition) is { } next
                && Get(log.TopicPartition) is null && TakeNamesake(next))
                Register(next);
            return true;
        }
    }

    private void RegisterLoaded(UnifiedLog log)
    {
        lock (_changes)
        {
            if (Get(log.TopicPartition) is { } other && other.TopicId != Uuid.Zero && log.TopicId != Uuid.Zero
                && log.TopicId != Uuid.MetadataTopic)
                _namesakes = [.. _namesakes, log];
            else
                Register(log);
        }
    }

    // Before anybody uses the log: the one in the directory that the metadata names takes the place of the other.
    private void PreferNamesake(TopicIdPartition partition, Uuid? directoryId)
    {
        lock (_changes)
        {
            if (Array.FindAll(_namesakes, log => log.TopicPartition == partition.TopicPartition && log.TopicId == partition.TopicId)
                is not [var first, ..] others || Get(partition.TopicPartition) is not { } current
                || current.LogDirectory.Id == directoryId)
                return;
            if (Array.Find(others, log => log.LogDirectory.Id == directoryId) is not { } wanted)
                throw new LogDirectoryException($"{current.DirectoryPath} and {first.DirectoryPath} both contain {partition.TopicPartition}, "
                    + "and the metadata assigns it to neither. Stop the node, and move one of them out of its log directory");
            Unregister(partition.TopicPartition);
            TakeNamesake(wanted);
            _namesakes = [.. _namesakes, current];
            Register(wanted);
        }
    }

    private bool TakeNamesake(UnifiedLog log)
    {
        var isOne = Array.IndexOf(_namesakes, log) >= 0;
        if (isOne)
            _namesakes = Array.FindAll(_namesakes, other => other != log);
        return isOne;
    }
}
