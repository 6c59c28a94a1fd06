namespace Platform.Client.Copying;

/// <summary>The states of Confluent's <c>mirror_status</c>, and one for a link without a running task.</summary>
internal enum MirrorState
{
    Active,
    Paused,
    PendingStopped,
    SourceUnavailable,
    LinkUnavailable,
    Failed,
    Stopped,
}

/// <summary>A mirror topic with the latest report of its link.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="EndOffsets">Its high watermarks by partition; -1 for an offline partition.</param>
/// <param name="Report">The report, if it is about this topic.</param>
/// <param name="NowMs">The time of the reading.</param>
internal sealed record MirrorStatus(MirrorTopic Topic, IReadOnlyList<long> EndOffsets, LinkReport? Report, long NowMs)
{
    /// <summary>A task that has not reported for this long is not running.</summary>
    public const int MaxSilenceMs = 30_000;

    /// <summary>When the task of this topic last reported; 0 if it never has.</summary>
    public long TaskSeenMs { get; init; }

    public MirrorState State
    {
        get
        {
            if (Topic.IsStopped)
                return MirrorState.Stopped;
            if (Topic.Error.Length > 0)
                return MirrorState.Failed;
            if (Topic.Request == MirrorTopic.PauseRequest)
                return MirrorState.Paused;
            if (NowMs - Math.Max(TaskSeenMs, Topic.CreatedMs) > MaxSilenceMs)
                return MirrorState.LinkUnavailable;
            if (Topic.Request == MirrorTopic.PromoteRequest)
                return MirrorState.PendingStopped;
            return Report?.Problem is null ? MirrorState.Active : MirrorState.SourceUnavailable;
        }
    }

    public string? Problem => State switch
    {
        MirrorState.Failed => Topic.Error,
        MirrorState.LinkUnavailable =>
            $"No task of the link is running. Run 'platform connectors describe {Topic.Link}'.",
        _ => Report?.Problem,
    };

    /// <summary>
    /// The offsets that the source had beyond the mirror topic when it was last seen; null if unknown.
    /// </summary>
    public long? Lag
    {
        get
        {
            // A stopped topic has records of its own.
            var copied = Topic.IsStopped ? Topic.SwitchOffsets : EndOffsets;
            if (Report?.Partitions is not { } partitions || partitions.Count < copied.Count || copied.Count == 0)
                return null;
            if (copied.Contains(-1) || partitions.Any(partition => partition.SourceEnd < 0))
                return null;
            return partitions.Index()
                .Sum(one => Math.Max(0, one.Item.SourceEnd - copied.ElementAtOrDefault(one.Index)));
        }
    }

    /// <summary>The topic has all records that its source had at this time; null during the first copy.</summary>
    public long? CaughtUpMs =>
        Report?.Partitions is { Count: > 0 } partitions && partitions.Min(one => one.CaughtUpMs) is > 0 and var time
            ? time
            : null;

    /// <summary>The age of the oldest record that may be missing; null during the first copy.</summary>
    public long? LagMs =>
        Lag == 0 && State is MirrorState.Active or MirrorState.PendingStopped ? 0 : NowMs - CaughtUpMs;
}
