using Platform.Storage.Checkpoints;
using Platform.Storage.FileSystem;
using Platform.Storage.Logs;

namespace Platform.Storage.Manager;

/// <content>Logs of deleted topics that can be undeleted (ADR 32). Both directions rename a directory and read no segment.</content>
public sealed partial class LogManager
{
    /// <summary>The logs of deleted topics.</summary>
    public RetainedLogs Retained { get; }

    /// <summary>Closes and flushes logs, and moves them out of the way of new topics. A log for which the disk has no room is deleted.</summary>
    /// <param name="logs">Logs that are no longer hosted.</param>
    /// <param name="isComplete">See <see cref="RetainedLog.IsComplete"/>.</param>
    public void Retain(IReadOnlyList<UnifiedLog> logs, bool isComplete)
    {
        foreach (var inDirectory in logs.Where(Detach).ToList().GroupBy(StateOf))
        {
            var retained = new Dictionary<UnifiedLog, RetainedLog>();
            inDirectory.Key.TryClose([.. inDirectory], (log, flush) =>
            {
                var name = LogFileNames.Renamed(log.TopicPartition, _options.NewId(), LogFileNames.RetainedDirectory);
                var description = RetainedLog.Of(log, Path.Combine(log.LogDirectory.Path, name), isComplete);
                description.Write(inDirectory.Key.Files, log.DirectoryPath, flush);
                retained[log] = description;
            });
            foreach (var log in inDirectory)
            {
                log.Shutdown.ReleaseFiles();
                // A log in an offline directory stays on its disk.
                if (log.LogDirectory.Failure is not null)
                    continue;
                if (!retained.TryGetValue(log, out var description) || !TryMove(log, description))
                    DeleteInPlace(log);
            }
            if (inDirectory.Key.Directory.Failure is null)
                inDirectory.Key.TryRun(() => inDirectory.Key.Files.SyncDirectory(inDirectory.Key.Directory.Path));
        }
    }

    /// <summary>Makes retained logs the logs of their undeleted partitions. A log that fails stays retained.</summary>
    /// <exception cref="IOException">The first failure. The other logs are restored.</exception>
    public void Restore(IReadOnlyList<(RetainedLog Log, TopicIdPartition Partition)> logs, long nowMs)
    {
        var failures = new List<IOException>();
        var opened = new List<(RetainedLog Retained, UnifiedLog Log)>();
        foreach (var (retained, partition) in logs)
            Attempt(() => opened.Add((retained, Reopen(retained, partition, nowMs))), failures);
        // Before the rename: a start after a crash must not apply the checkpoints of another topic with the same name.
        var checkpointed = opened.Select(each => StateOf(each.Log)).Distinct().Where(TryCheckpointAll).ToList();
        foreach (var (retained, log) in opened)
            Attempt(() => MoveIntoPlace(retained, log, checkpointed.Contains(StateOf(log))), failures);
        if (failures.Count > 0)
            throw failures[0];
    }

    private static void Attempt(Action action, List<IOException> failures)
    {
        try
        {
            action();
        }
        catch (IOException error)
        {
            failures.Add(error);
        }
    }

    private bool TryMove(UnifiedLog log, RetainedLog retained)
    {
        if (!StateOf(log).TryRun(() => StateOf(log).Files.Move(log.DirectoryPath, retained.Path)))
            return log.LogDirectory.Failure is not null;
        Retained.Add(retained);
        return true;
    }

    private UnifiedLog Reopen(RetainedLog retained, TopicIdPartition partition, long nowMs)
    {
        if (Get(partition.TopicPartition) is { } other)
            throw new LogDirectoryException($"{retained.Path} cannot be undeleted yet: {other.DirectoryPath} is left over from a topic with the same name");
        var directory = Array.Find(_directories, state => state.Directory == retained.Directory)!;
        if (!directory.TryRun(() => AssignTopicId(directory.Files, retained.Path, partition.TopicId)))
            throw new KafkaStorageException(retained.Directory.Path, $"Writing the topic id into {retained.Path} failed");
        directory.Forget(partition.TopicPartition);
        var context = ContextOf(directory, partition.TopicPartition, config: null, nowMs, Path.GetFileName(retained.Path)) with
        {
            IsListed = true,
            RecoveryPoint = retained.LogEndOffset,
            LogStartOffset = retained.LogStartOffset,
            CleanedOffset = retained.CleanedOffset,
        };
        var log = UnifiedLog.Open(context, directory.Deletions, retained.HighWatermark);
        Register(log);
        return log;
    }

    private static void AssignTopicId(IFileSystem files, string path, Uuid topicId)
    {
        if (PartitionMetadataFile.Read(files, path) != topicId)
            PartitionMetadataFile.Write(files, path, topicId, flush: true);
    }

    private void MoveIntoPlace(RetainedLog retained, UnifiedLog log, bool isCheckpointed)
    {
        try
        {
            RequireWritten(StateOf(log), isCheckpointed);
            log.MoveTo(Path.Combine(log.LogDirectory.Path, log.TopicPartition.ToString()));
        }
        catch (IOException)
        {
            Unregister(log.TopicPartition);
            log.Shutdown.ReleaseFiles();
            throw;
        }
        Retained.Remove(retained);
        StateOf(log).TryRun(() => StateOf(log).Files.DeleteFile(Path.Combine(log.DirectoryPath, RetainedLog.FileName)));
    }
}
