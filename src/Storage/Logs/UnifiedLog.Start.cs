namespace Platform.Storage.Logs;

/// <content>A restart takes the log start offset from the checkpoint or the first segment.</content>
public sealed partial class UnifiedLog
{
    private readonly Func<bool>? _checkpointLogStart;

    /// <summary>No crash brings back the records below this offset.</summary>
    public long DurableLogStartOffset
    {
        get
        {
            var bySegments = Config.RemoteStorageEnable ? 0 : _log.DurableFirstOffset;
            return Math.Min(LogStartOffset, Math.Max(bySegments, _offsets.CheckpointedLogStart));
        }
    }

    /// <summary>True if a restart could not derive the log start offset from the segments.</summary>
    internal bool NeedsLogStartCheckpoint => LogStartOffset != _log.DurableFirstOffset || Config.RemoteStorageEnable;

    /// <summary>Makes the current log start offset durable.</summary>
    /// <returns>False if the log is closed, or its directory is full or has failed.</returns>
    public bool TryFlushLogStartOffset()
    {
        var offset = LogStartOffset;
        if (offset <= DurableLogStartOffset)
            return true;
        if (IsClosed || _checkpointLogStart?.Invoke() == false)
            return false;
        lock (_locks.State)
            _offsets.OnLogStartCheckpointed(offset);
        return true;
    }
}
