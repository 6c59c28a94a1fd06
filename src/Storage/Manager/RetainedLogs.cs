using Platform.Storage.Directories;

namespace Platform.Storage.Manager;

/// <summary>The retained logs of a node. A partition has several if a log directory was offline in between. Thread-safe.</summary>
public sealed class RetainedLogs
{
    private readonly Func<LogDirectory, LogDirectoryState> _stateOf;
    private readonly Lock _lock = new();
    private readonly SortedDictionary<(Uuid TopicId, int Partition), List<RetainedLog>> _logs = [];
    // Purged logs whose files may still exist.
    private readonly List<RetainedLog> _purged = [];

    internal RetainedLogs(Func<LogDirectory, LogDirectoryState> stateOf) => _stateOf = stateOf;

    /// <summary>True when no log is retained.</summary>
    public bool IsEmpty
    {
        get
        {
            lock (_lock)
                return _logs.Count == 0;
        }
    }

    /// <summary>The logs in online log directories.</summary>
    public List<RetainedLog> All()
    {
        lock (_lock)
            return [.. _logs.Values.SelectMany(static logs => logs).Where(IsOnline)];
    }

    /// <summary>The most recent log of a partition in an online log directory, or null.</summary>
    /// <param name="topicIds">All ids that the topic has had.</param>
    /// <param name="partition">Number of the partition.</param>
    public RetainedLog? Find(IEnumerable<Uuid> topicIds, int partition)
    {
        lock (_lock)
        {
            return topicIds.SelectMany(id => _logs.GetValueOrDefault((id, partition), [])).Where(IsOnline)
                .MaxBy(static log => (log.LastEpoch, log.LogEndOffset, log.IsComplete));
        }
    }

    /// <summary>Deletes a log in the background, without a delay.</summary>
    public void Purge(RetainedLog log)
    {
        if (MarkPurged(log))
            DeletePurged(log);
    }

    /// <summary>The first step of <see cref="Purge"/>, which needs no disk. The log's size now counts as free.</summary>
    /// <returns>False if the log is no longer retained.</returns>
    public bool MarkPurged(RetainedLog log)
    {
        lock (_lock)
        {
            if (!_logs.GetValueOrDefault((log.TopicId, log.Partition), []).Contains(log))
                return false;
            Remove(log);
            _purged.Add(log);
            return true;
        }
    }

    /// <summary>The second step of <see cref="Purge"/>.</summary>
    public void DeletePurged(RetainedLog log)
    {
        var state = _stateOf(log.Directory);
        try
        {
            // Without this file, the next start continues the deletion instead of retaining a partly deleted log.
            state.Files.DeleteFile(Path.Combine(log.Path, RetainedLog.FileName));
        }
        catch (IOException error)
        {
            log.Directory.OnError($"Deleting {log.Path} failed", error);
        }
        state.Deletions.Add(log.Path, isDirectory: true, long.MinValue);
    }

    /// <summary>Free bytes of a log directory once the purged logs are deleted.</summary>
    public long AvailableBytes(LogDirectory directory)
    {
        long purged;
        lock (_lock)
            purged = _purged.Where(log => log.Directory == directory).Sum(static log => log.SizeInBytes);
        // A file system without a limit may report the largest number there is.
        return Math.Min(_stateOf(directory).Files.AvailableBytes(directory.Path), long.MaxValue - purged) + purged;
    }

    /// <summary>Stops counting the purged logs whose files are gone.</summary>
    internal void ForgetDeleted(LogDirectory directory)
    {
        List<RetainedLog> purged;
        lock (_lock)
            purged = _purged.FindAll(log => log.Directory == directory);
        var files = _stateOf(directory).Files;
        var deleted = purged.Where(log => !IsOnline(log) || !files.DirectoryExists(log.Path)).ToHashSet();
        lock (_lock)
            _purged.RemoveAll(deleted.Contains);
    }

    /// <summary>Takes a directory that was found at the start.</summary>
    internal void Load(LogDirectory directory, string path)
    {
        if (RetainedLog.Read(_stateOf(directory).Files, directory, path) is { } log)
            Add(log);
        else
            _stateOf(directory).Deletions.Add(path, isDirectory: true, long.MinValue);
    }

    internal void Add(RetainedLog log)
    {
        lock (_lock)
        {
            if (!_logs.TryGetValue((log.TopicId, log.Partition), out var logs))
                _logs[(log.TopicId, log.Partition)] = logs = [];
            logs.Add(log);
        }
    }

    internal void Remove(RetainedLog log)
    {
        lock (_lock)
        {
            if (_logs.TryGetValue((log.TopicId, log.Partition), out var logs) && logs.Remove(log) && logs.Count == 0)
                _logs.Remove((log.TopicId, log.Partition));
        }
    }

    private static bool IsOnline(RetainedLog log) => log.Directory.Failure is null;
}
