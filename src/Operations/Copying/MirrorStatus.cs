using System.Text.Json;
using Platform.Protocol.Messages;

namespace Platform.Operations.Copying;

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
            if (Topic.IsPromoting)
                return MirrorState.PendingStopped;
            return Report?.Problem is null ? MirrorState.Active : MirrorState.SourceUnavailable;
        }
    }

    /// <summary>Why a promotion cannot start; null if it can.</summary>
    public string? PromotionBlocker => State switch
    {
        MirrorState.Failed or MirrorState.LinkUnavailable => Problem,
        MirrorState.Paused => $"It is paused. Run 'platform links resume {Topic.Link}'.",
        not MirrorState.Stopped when Report?.IsSourceMissing == true =>
            $"{Problem} Delete the mirror topic, or keep it with "
            + $"'platform links failover {Topic.Link} --topic {Topic.Name}'.",
        _ => null,
    };

    /// <summary>Describes the records that a failover leaves in the source.</summary>
    public string PossibleLoss
    {
        get
        {
            if (CaughtUpMs is not { } caughtUpMs)
                return "The first copy is not known to have finished, so any record may be missing.";
            var known = Lag switch
            {
                null or 0 => "",
                1 => " At least 1 offset of the source was not copied.",
                var lag => $" At least {lag} offsets of the source were not copied.",
            };
            return $"Records that the source received after {TimeOf(caughtUpMs)} may be missing.{known}";
        }
    }

    /// <summary>The reason why the topic is not copied or promoted, and then its <see cref="Warnings"/>.</summary>
    public IEnumerable<Difference> Differences
    {
        get
        {
            var all = Warnings;
            if ((PromotionBlocker ?? Problem) is { } problem)
                all.Insert(0, new(DifferenceKind.Records, problem) { Blocks = Blocks.AnyPromotion });
            return all.Select(one => one with
            {
                MirrorTopic = Topic.Name,
                Blocks = Topic.IsStopped ? Blocks.Nothing : one.Blocks,
                IsLasting = one.IsLasting && !Topic.IsStopped,
            });
        }
    }

    /// <summary>Differences that do not stop the copy, and writes to the source of a stopped topic.</summary>
    public List<Difference> Warnings
    {
        get
        {
            List<Difference> warnings = [.. Report?.ReadDifferences() ?? []];
            if (Topic.IsStopped && Lag is > 0 and var lag)
            {
                warnings.Add(new(DifferenceKind.Records,
                    $"The source has {lag} offset{(lag == 1 ? "" : "s")} beyond those that were copied."));
            }
            return warnings;
        }
    }

    public string? Problem => State switch
    {
        MirrorState.Failed => Topic.Error,
        MirrorState.LinkUnavailable =>
            $"No task of the link is running. Run 'platform connectors describe {Topic.Link}'. "
            + $"If the link is deleted, 'platform links failover {Topic.Link}' makes the topic writable.",
        _ => Report?.Problem,
    };

    /// <summary>
    /// The offsets that the source had beyond the mirror topic when it was last seen; null if unknown.
    /// </summary>
    public long? Lag
    {
        get
        {
            if (Report?.Partitions is not { } partitions || partitions.Count < Copied.Count || Copied.Count == 0)
                return null;
            var lags = Enumerable.Range(0, partitions.Count).Select(LagOf).ToList();
            return lags.Contains(null) ? null : lags.Sum();
        }
    }

    /// <summary>The share of the source's offsets that has been copied, from 0 to 1; null if unknown.</summary>
    public double? Progress
    {
        get
        {
            if (Lag is not { } lag)
                return null;
            var total = Report!.Partitions!.Sum(one => Math.Max(0, one.SourceEnd - Math.Max(0, one.SourceStart)));
            return total == 0 ? 1 : Math.Max(0, 1 - ((double)lag / total));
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

    /// <summary>When the source is known to have ended where this stopped topic ends; null if never.</summary>
    public IdlePeriod? IdlePeriod
    {
        get
        {
            if (Topic.Stopped == MirrorTopic.Promoted)
                return Copying.IdlePeriod.Always;
            if (Report is not { ChangedMs: { } changedMs, Partitions: { } partitions } || CaughtUpMs is not { } untilMs)
                return null;
            if (!partitions.Select(partition => partition.SourceEnd).SequenceEqual(EndOffsets))
                return null;
            if (Report.UpdatedMs - untilMs <= LinkReports.UpToDateMs)
                untilMs = Math.Max(untilMs, TaskSeenMs - LinkReports.UpToDateMs);
            return new(changedMs, untilMs);
        }
    }

    // A stopped topic has records of its own.
    private IReadOnlyList<long> Copied => Topic.IsStopped ? Topic.SwitchOffsets : EndOffsets;

    /// <summary>The name that users see, such as SOURCE_UNAVAILABLE.</summary>
    public static string NameOf(MirrorState state) => JsonNamingPolicy.SnakeCaseUpper.ConvertName(state.ToString());

    public static string TimeOf(long ms) =>
        DateTimeOffset.FromUnixTimeMilliseconds(ms).ToString("u", CultureInfo.InvariantCulture);

    /// <summary>The source's high watermark when it was last seen; null if unknown.</summary>
    public long? SourceEndOf(int partition) =>
        Report?.Partitions is { } all && partition < all.Count && all[partition].SourceEnd is >= 0 and var end
            ? end
            : null;

    /// <summary>The part of <see cref="Lag"/> that belongs to a partition.</summary>
    public long? LagOf(int partition)
    {
        var copied = Copied.ElementAtOrDefault(partition);
        if (Copied.Count == 0 || copied < 0 || SourceEndOf(partition) is not { } end)
            return null;
        return Math.Max(0, end - copied);
    }
}
