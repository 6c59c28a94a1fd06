using Platform.Storage.Directories;
using Platform.Storage.Segments;
using Platform.Storage.Tiering;

namespace Platform.Storage.Logs;

/// <summary>Where a log begins and ends, and how far readers see:
/// <c>LogStart &lt;= LastStable &lt;= HighWatermark &lt;= End</c>. Changed under <see cref="LogLocks.State"/>; readers take no lock.</summary>
internal sealed class LogOffsets
{
    private const long NoOffset = -1;

    private PublishedOffset _end;
    private PublishedOffset _highWatermark;
    private PublishedOffset _firstUnstable;
    private int _truncations;
    private long _logStart;
    private long _checkpointedLogStart;
    private long _recoveryPoint;
    private long _cutWhileFlushing = long.MaxValue;
    private long _highestRemote = RemoteCoverage.Nothing;
    private readonly LogDirectory? _directory;

    /// <param name="logStart">First offset that readers may see.</param>
    /// <param name="localStart">First offset on this disk. What is no longer here was replicated, wherever a tiered log begins.</param>
    /// <param name="end">Behind the last record.</param>
    /// <param name="highWatermark">As a checkpoint has it, which may be behind or ahead of what is there.</param>
    /// <param name="recoveryPoint">Everything in front of it is flushed.</param>
    /// <param name="directory">Told of every change.</param>
    internal LogOffsets(
        long logStart, long localStart, LogOffsetMetadata end, long highWatermark, long recoveryPoint, LogDirectory? directory = null)
    {
        _directory = directory;
        (_logStart, _recoveryPoint) = (logStart, recoveryPoint);
        _checkpointedLogStart = logStart;
        _end.Write(end);
        _highWatermark.Write(PlaceOf(Math.Clamp(highWatermark, Math.Max(logStart, localStart), end.Offset)));
        _firstUnstable.Write(new LogOffsetMetadata(NoOffset));
    }

    /// <summary>True when upkeep need not hear of changes: whoever owns the log flushes it.</summary>
    internal bool IsFlushedByOwner { get; set; }

    internal long LogStart => Volatile.Read(ref _logStart);

    /// <summary>The last log start offset that is known to be on disk. At most <see cref="LogStart"/>.</summary>
    internal long CheckpointedLogStart => Volatile.Read(ref _checkpointedLogStart);

    /// <summary>Behind the last record.</summary>
    internal LogOffsetMetadata End => _end.Read();

    /// <summary>Cheaper than <see cref="End"/>, which takes a sequence lock.</summary>
    internal long EndOffset => _end.Offset;

    internal long HighWatermarkOffset => _highWatermark.Offset;

    /// <summary>Up to here records are replicated.</summary>
    internal LogOffsetMetadata HighWatermark => _highWatermark.Read();

    /// <summary>Where the first transaction begins that is open, or whose marker is not replicated; null for none.</summary>
    internal LogOffsetMetadata? FirstUnstable => _firstUnstable.Read() is { Offset: not NoOffset } first ? first : null;

    /// <summary>Up to here records are replicated and no transaction is open.</summary>
    internal long LastStable
    {
        get
        {
            // In this order: a transaction is published before its records can be below the watermark.
            var highWatermark = HighWatermark.Offset;
            return Math.Min(FirstUnstable?.Offset ?? long.MaxValue, highWatermark);
        }
    }

    /// <summary>Everything in front of it is flushed; recovery begins there.</summary>
    internal long RecoveryPoint => Volatile.Read(ref _recoveryPoint);

    /// <summary>Last offset up to which the log is in remote storage without a hole; -1 for none, or while that is not known.</summary>
    internal long HighestRemote
    {
        get => Volatile.Read(ref _highestRemote);
        set => Volatile.Write(ref _highestRemote, Math.Min(value, _end.Offset - 1));
    }

    internal void Append(LogOffsetMetadata end)
    {
        _end.Write(end);
        OnChanged();
    }

    /// <summary>The log goes on in a new segment.</summary>
    internal void Roll(long segmentBaseOffset)
    {
        _end.Write(new LogOffsetMetadata(_end.Offset, segmentBaseOffset, 0));
        if (_highWatermark.Offset == _end.Offset)
            _highWatermark.Write(End);
        OnChanged();
    }

    /// <summary>Raises the high watermark, at most to the end.</summary>
    /// <returns>True when it moved.</returns>
    internal bool RaiseHighWatermark(long offset)
    {
        var wanted = Math.Min(offset, _end.Offset);
        if (wanted <= _highWatermark.Offset)
            return false;
        _highWatermark.Write(PlaceOf(wanted));
        OnChanged();
        return true;
    }

    internal void RaiseLogStart(long offset) => Volatile.Write(ref _logStart, Math.Max(_logStart, offset));

    /// <summary>Where a log begins whose local part was emptied: what is before that is in remote storage.</summary>
    internal void SetLogStart(long offset)
    {
        Volatile.Write(ref _logStart, Math.Min(offset, _end.Offset));
        Volatile.Write(ref _checkpointedLogStart, Math.Min(_checkpointedLogStart, _logStart));
    }

    internal void OnLogStartCheckpointed(long offset) =>
        Volatile.Write(ref _checkpointedLogStart, Math.Clamp(offset, _checkpointedLogStart, _logStart));

    /// <summary>A flush begins; <see cref="RaiseRecoveryPoint"/> tells that it has ended.</summary>
    internal void BeginFlush() => _cutWhileFlushing = long.MaxValue;

    /// <summary>Everything up to an offset was flushed, save for what was cut since the flush began: other records may stand there now.</summary>
    internal void RaiseRecoveryPoint(long offset)
    {
        var flushed = Math.Min(offset, _cutWhileFlushing);
        if (flushed > _recoveryPoint)
            Volatile.Write(ref _recoveryPoint, flushed);
    }

    internal void LowerRecoveryPoint(long offset)
    {
        if (offset < _recoveryPoint)
            Volatile.Write(ref _recoveryPoint, offset);
    }

    /// <summary>Publishes the first offset that is not decided, or -1. To be called before the end or the high watermark moves past it, so
    /// that readers never see more than they may.</summary>
    internal void PublishFirstUnstable(long offset)
    {
        if (offset < 0)
        {
            if (_firstUnstable.Offset != NoOffset)
                _firstUnstable.Write(new LogOffsetMetadata(NoOffset));
            return;
        }
        offset = Math.Max(offset, _logStart);
        if (_firstUnstable.Offset != offset)
            _firstUnstable.Write(new LogOffsetMetadata(offset, Truncations: _truncations));
    }

    /// <summary>The log was cut.</summary>
    internal void Truncate(LogOffsetMetadata end)
    {
        _truncations++;
        _end.Write(end);
        _cutWhileFlushing = Math.Min(_cutWhileFlushing, end.Offset);
        LowerRecoveryPoint(end.Offset);
        SetLogStart(Math.Min(_logStart, end.Offset));
        if (_highWatermark.Offset >= end.Offset)
            _highWatermark.Write(end);
        HighestRemote = _highestRemote;
        OnChanged();
    }

    /// <summary>The log is empty and begins at an offset.</summary>
    internal void StartOver(long offset)
    {
        _truncations++;
        _end.Write(new LogOffsetMetadata(offset, offset, 0));
        _cutWhileFlushing = Math.Min(_cutWhileFlushing, offset);
        SetLogStart(offset);
        Volatile.Write(ref _recoveryPoint, offset);
        Volatile.Write(ref _highestRemote, RemoteCoverage.Nothing);
        _highWatermark.Write(End);
        OnChanged();
    }

    /// <summary>A reader has found where one of the offsets lies that were known by their number only. Without a lock: it counts for
    /// those that did not move meanwhile.</summary>
    internal void SetPlace(LogOffsetMetadata offset, LogOffsetMetadata located)
    {
        _highWatermark.Write(located, expected: offset);
        _firstUnstable.Write(located, expected: offset);
    }

    private void OnChanged()
    {
        if (!IsFlushedByOwner)
            _directory?.OnChanged();
    }

    private LogOffsetMetadata PlaceOf(long offset) => offset == _end.Offset ? End : new LogOffsetMetadata(offset, Truncations: _truncations);
}
