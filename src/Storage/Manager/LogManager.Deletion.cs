using Platform.Storage.Directories;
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
        using var held = _partitionLocks.Enter(partition);
        DeleteFuture(partition, nowMs);
        if (Unregister(partition) is not { } log)
            return false;
        DeleteLog(log, withoutDelay ? nowMs : nowMs + log.Config.FileDeleteDelayMs);
        return true;
    }

    /// <summary>Deletes the renamed files and directories whose delay is over; to be called about every second.</summary>
    /// <returns>How many.</returns>
    public int DeleteScheduled(long nowMs, CancellationToken stop = default) =>
        _directories.Sum(state => DeleteScheduledIn(state.Directory, nowMs, stop));

    /// <summary>The same for one log directory. A full one does not wait for the delay.</summary>
    public int DeleteScheduledIn(LogDirectory directory, long nowMs, CancellationToken stop)
    {
        var state = StateOf(directory);
        if (directory.IsFull)
            state.Deletions.EndDelays();
        state.CloseReplaced(nowMs);
        var deleted = state.Deletions.DeleteDue(nowMs, stop);
        Retained.ForgetDeleted(directory);
        return deleted;
    }

    // A log in an offline directory stays on its disk.
    private void DeleteLog(UnifiedLog log, long dueMs)
    {
        try
        {
            SetAside(log, LogFileNames.DeleteDirectory);
            StateOf(log).Deletions.Add(log.DirectoryPath, isDirectory: true, dueMs);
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
        var state = StateOf(log);
        // A start after a crash would take a partly deleted log with a recovery point for a corrupt one.
        CheckpointRecoveryPoints(state);
        try
        {
            // In the order of their offsets, so that the remaining segments have no gap.
            foreach (var entry in state.Files.List(log.DirectoryPath))
                state.Files.DeleteFile(Path.Combine(log.DirectoryPath, entry.Name));
            state.Files.DeleteDirectory(log.DirectoryPath);
        }
        catch (IOException error)
        {
            state.OnDeletionFailed(log.DirectoryPath, error);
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
}
