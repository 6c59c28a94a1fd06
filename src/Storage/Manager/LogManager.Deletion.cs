using Platform.Storage.Logs;

namespace Platform.Storage.Manager;

/// <content>Deleting logs, and the files that logs have given up.</content>
public sealed partial class LogManager
{
    /// <summary>Takes a log away: its directory is renamed at once, and deleted by <see cref="DeleteScheduled"/> after
    /// <c>file.delete.delay.ms</c>.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    /// <param name="withoutDelay">Delete the files without waiting for the delay.</param>
    /// <returns>False when there is no such log.</returns>
    public bool Delete(TopicPartition partition, long nowMs = 0, bool withoutDelay = false)
    {
        DeleteFuture(partition, nowMs);
        if (Unregister(partition) is not { } log)
            return false;
        DeleteLog(log, withoutDelay ? nowMs : nowMs + log.Config.FileDeleteDelayMs);
        return true;
    }

    /// <summary>Deletes the renamed files and directories whose delay is over; to be called about every second.</summary>
    /// <returns>How many.</returns>
    public int DeleteScheduled(long nowMs, CancellationToken stop = default)
    {
        CloseReplaced(nowMs);
        var deleted = _deletions.DeleteDue(nowMs, stop);
        Retained.ForgetDeleted();
        return deleted;
    }

    // A log in an offline directory stays on its disk.
    private void DeleteLog(UnifiedLog log, long dueMs)
    {
        try
        {
            SetAside(log, LogFileNames.DeleteDirectory);
            _deletions.Add(log.DirectoryPath, isDirectory: true, dueMs);
        }
        catch (KafkaStorageException)
        {
            if (log.LogDirectory.Failure is null)
                DeleteInPlace(log);
        }
    }

    // A full disk may have no room for the longer name, and deleting a topic is what frees it.
    private void DeleteInPlace(UnifiedLog log)
    {
        // A start after a crash would take a partly deleted log with a recovery point for a corrupt one.
        CheckpointRecoveryPoints(StateOf(log));
        try
        {
            // In the order of their offsets, so that the remaining segments have no gap.
            foreach (var entry in _files.List(log.DirectoryPath))
                _files.DeleteFile(Path.Combine(log.DirectoryPath, entry.Name));
            _files.DeleteDirectory(log.DirectoryPath);
        }
        catch (IOException error)
        {
            OnDeletionFailed(log.DirectoryPath, error);
        }
    }

    private void SetAside(UnifiedLog log, string suffix)
    {
        var name = LogFileNames.Renamed(log.TopicPartition, _options.NewId(), suffix);
        try
        {
            log.MoveTo(Path.Combine(log.LogDirectory.Path, name), goesOn: false);
        }
        finally
        {
            log.Shutdown.ReleaseFiles();
        }
    }

    private void OnDeletionFailed(string path, IOException error)
    {
        var directory = _directories.Select(static state => state.Directory)
            .Where(each => path.StartsWith(each.Path, StringComparison.Ordinal))
            .MaxBy(static each => each.Path.Length);
        directory?.OnError($"Deleting {path} failed", error);
    }
}
