using Platform.Storage.Directories;
using Platform.Storage.Logs;
using Platform.Storage.Recovery;

namespace Platform.Storage.Manager;

/// <content>Where new logs go when there are several directories (KIP-858).</content>
public sealed partial class LogManager
{
    // The directories that were chosen for logs that do not exist yet. Guarded by the manager's lock.
    private readonly Dictionary<TopicPartition, LogDirectoryState> _placements = [];

    /// <summary>The log of a partition. A new one is made in the wanted directory or, when none is wanted, in the one with
    /// the fewest partitions, of those that are not cordoned if there are any; when that is full or fails, in the next.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="config">Settings of a new log.</param>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    /// <param name="directoryId">Where the log should be; <see cref="LogDirectory.UnknownId"/> when all that is known is
    /// that it is in a directory that failed. Null for anywhere.</param>
    /// <exception cref="LogDirectoryException">The log that is there belongs to another incarnation of the topic: call
    /// <see cref="Delete"/> first.</exception>
    /// <exception cref="KafkaStorageException">No log directory is online, or the one that holds the log is
    /// not.</exception>
    /// <exception cref="ResourceExhaustedException">There is no room or no descriptor for a new log; try again later.</exception>
    public UnifiedLog GetOrCreate(
        TopicIdPartition partition, LogConfig config, long nowMs = 0, Uuid? directoryId = null)
    {
        if (_namesakes.Length > 0)
            PreferNamesake(partition, directoryId);
        if (!_logs.TryGetValue(partition.TopicPartition, out var log))
        {
            using (_partitionLocks.Enter(partition.TopicPartition))
            {
                if (!_logs.TryGetValue(partition.TopicPartition, out log))
                    Register(log = Create(partition, config, nowMs, directoryId));
            }
        }
        if (partition.TopicId != Uuid.Zero && log.TopicId != Uuid.Zero && log.TopicId != partition.TopicId)
            throw new LogDirectoryException(
                $"{log.DirectoryPath} belongs to topic id {log.TopicId}, but the topic now has id {partition.TopicId}: "
                + "the directory is left over from a deleted topic with the same name");
        if (partition.TopicId != Uuid.Zero)
            log.AssignTopicId(partition.TopicId);
        return log;
    }

    /// <summary>
    /// Chooses the directory that <see cref="GetOrCreate"/> tries first, without a disk call. The log counts as part of
    /// that directory from now on, unless <see cref="CancelPlacement"/> is called before it exists.
    /// </summary>
    /// <exception cref="KafkaStorageException">No log directory can take the log.</exception>
    public LogDirectory Place(TopicPartition partition, Uuid? directoryId)
    {
        lock (_changes)
        {
            CancelPlacement(partition);
            var state = Candidates(partition, directoryId)[0];
            _placements[partition] = state;
            state.LogCount++;
            return state.Directory;
        }
    }

    public void CancelPlacement(TopicPartition partition)
    {
        lock (_changes)
        {
            if (_placements.Remove(partition, out var state))
                state.LogCount--;
        }
    }

    /// <summary>Says which log directories take no new logs while another one can (KIP-1066).</summary>
    /// <param name="paths">Their paths; * for all.</param>
    public void Cordon(IReadOnlyList<string> paths)
    {
        foreach (var state in _directories)
            state.Directory.IsCordoned = state.Directory.IsAmong(paths);
    }

    private UnifiedLog Create(TopicIdPartition partition, LogConfig config, long nowMs, Uuid? directoryId)
    {
        if (Adopt(partition, directoryId) is { } copy)
            return copy;
        IOException? problem = null;
        LogDirectoryState? placed;
        lock (_changes)
            placed = _placements.GetValueOrDefault(partition.TopicPartition);
        foreach (var directory in Candidates(partition.TopicPartition, directoryId).OrderBy(state => state != placed))
        {
            try
            {
                return CreateIn(directory, partition, config, nowMs);
            }
            catch (ResourceExhaustedException exhausted)
            {
                problem = Report(directory.Directory, exhausted, nowMs);
                // The log may exist in this directory already, and no other directory has more descriptors.
                if (exhausted is OutOfDescriptorsException)
                    throw;
            }
            catch (KafkaStorageException failed)
            {
                // One that is full has a chance to get room.
                problem ??= failed;
            }
        }
        throw problem!;
    }

    private static IOException Report(LogDirectory directory, ResourceExhaustedException exhausted, long nowMs)
    {
        try
        {
            directory.ReportExhausted(exhausted, nowMs);
            return exhausted;
        }
        catch (KafkaStorageException offline)
        {
            return offline;
        }
    }

    private List<LogDirectoryState> Candidates(TopicPartition partition, Uuid? directoryId)
    {
        var allowed = Array.FindAll(
            _directories, state => _options.MayHold?.Invoke(partition, state.Directory.Path) ?? true);
        var wanted = Array.Find(allowed, state => state.Directory.Id == directoryId);
        var preferred = directoryId is null ? TakePreferred(partition) : null;
        var lost = wanted ?? Array.Find(allowed, state => state.Directory.Id == LogDirectory.UnknownId);
        // Made again elsewhere it would be empty, and be counted among replicas that hold what was acknowledged.
        if (directoryId is not null && lost is { Directory.Failure: { } failure })
            throw new KafkaStorageException(
                lost.Directory.Path, $"{partition} is in a log directory that is offline", failure);
        var online = allowed.Where(static state => state.Directory.Failure is null)
            .OrderBy(state => state == wanted || state.Directory.Path == preferred ? 0 : 1)
            .ThenBy(static state => state.Directory.IsCordoned)
            .ThenBy(static state => state.Directory.IsFull)
            .ThenBy(static state => state.Directory.Activity is { IsUnresponsive: true })
            .ThenBy(static state => state.LogCount).ToList();
        return online.Count > 0 ? online : throw new KafkaStorageException(
            allowed[0].Directory.Path, $"Every log directory that may hold {partition} is offline");
    }

    private UnifiedLog CreateIn(LogDirectoryState directory, TopicIdPartition partition, LogConfig config, long nowMs)
    {
        DropCheckpoints(directory, partition.TopicPartition);
        var log = Open(directory, ContextOf(directory, partition.TopicPartition, config, nowMs));
        AssignTopicIdOrDiscard(log, partition.TopicId);
        return log;
    }

    private void AssignTopicIdOrDiscard(UnifiedLog log, Uuid topicId)
    {
        try
        {
            if (topicId != Uuid.Zero && log.TopicId == Uuid.Zero)
                log.AssignTopicId(topicId);
        }
        catch (ResourceExhaustedException)
        {
            log.Shutdown.ReleaseFiles();
            LogLoader.Discard(StateOf(log).Files, log.DirectoryPath);
            throw;
        }
    }

    // Of all directories the same, or somebody else has written to one of them.
    private long ReadPreviousEpoch()
    {
        if (Array.Exists(_directories, static state => state.Directory.Failure is not null))
            return -1;
        var epochs = Array.ConvertAll(_directories, static state => state.ReadBrokerEpoch());
        return epochs.Distinct().Count() == 1 ? epochs[0] : -1;
    }
}
