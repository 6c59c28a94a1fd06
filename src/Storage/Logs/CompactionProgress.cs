using Platform.Storage.Segments;

namespace Platform.Storage.Logs;

/// <summary>How far a log was compacted, and whether offsets may be missing from it for that. Changed under
/// <see cref="LogLocks.State"/>.</summary>
/// <param name="log">The log.</param>
/// <param name="offsets">Its offsets.</param>
/// <param name="cleanedOffset">Offset up to which it was compacted; null when it never was.</param>
/// <param name="beforeGaps">Called before offsets are missing for the first time: a start that did not know would cut the log there.</param>
internal sealed class CompactionProgress(LocalLog log, LogOffsets offsets, long? cleanedOffset, Action? beforeGaps)
{
    private const long Never = -1;

    private Lazy<bool>? _hasTraces;
    private long _cleanedOffset = cleanedOffset ?? Never;
    private int _cuts;

    /// <summary>Offset up to which the log was compacted; null when it never was.</summary>
    internal long? CleanedOffset => Volatile.Read(ref _cleanedOffset) is var offset and >= 0 ? offset : null;

    /// <summary>Offsets may be missing, because the log is or was compacted.</summary>
    internal bool MayHaveGaps => log.Config.IsCompacted || Volatile.Read(ref _cleanedOffset) != Never;

    /// <summary>What a pass of compaction works on.</summary>
    internal CleaningView Begin() => new(log.Segments.All, _cuts);

    /// <summary>True when the log is no longer what a pass began with.</summary>
    internal bool IsOutdated(CleaningView view) => log.IsGone || Volatile.Read(ref _cuts) != view.Cuts;

    /// <summary>Ends a pass that is under way: nothing of it is kept.</summary>
    internal void EndPass() => Volatile.Write(ref _cuts, _cuts + 1);

    internal void SetCleaned(long offset) => Volatile.Write(ref _cleanedOffset, offset);

    internal void ExpectGaps()
    {
        if (CleanedOffset is not null)
            return;
        SetCleaned(offsets.LogStart);
        beforeGaps?.Invoke();
    }

    /// <summary>True when a log that should have no gaps turns out to have been compacted: Kafka forgets that when the policy changes.
    /// </summary>
    internal bool LearnsOfGaps()
    {
        if (MayHaveGaps || !HasTraces())
            return false;
        ExpectGaps();
        return true;
    }

    /// <summary>The log was cut: a pass of compaction must not bring that back.</summary>
    internal void OnTruncated()
    {
        EndPass();
        if (CleanedOffset > log.Segments.Active.BaseOffset)
            SetCleaned(log.Segments.Active.BaseOffset);
    }

    /// <summary>Takes over from the log that this one is a full copy of.</summary>
    internal void TakeOver(CompactionProgress previous)
    {
        if (previous.CleanedOffset is { } cleaned)
            SetCleaned(Math.Clamp(cleaned, offsets.LogStart, log.Segments.Active.BaseOffset));
    }

    // Looked for once: a log that is damaged is read again and again.
    private bool HasTraces() => LazyInitializer.EnsureInitialized(ref _hasTraces, () => new(() => CompactionTraces.AreIn(log.Segments.All))).Value;
}
