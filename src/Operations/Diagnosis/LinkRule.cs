using Platform.Operations.Copying;
using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Reports cluster links that should copy a topic and do not, or that do not keep up.</summary>
internal static class LinkRule
{
    public const string FailedId = "mirror-failed";
    public const string UnavailableId = "link-unavailable";
    public const string LagId = "link-lag";
    public const string IncompleteId = "link-incomplete";

    private const string Path = "links";

    public static IEnumerable<Finding> Evaluate(ClusterSnapshot snapshot)
    {
        var links = snapshot.Services.Links;
        if (links?.Error is not { } error)
            return (links?.Items ?? []).SelectMany(link => ProblemsOf(link, snapshot.Limits.Lag));
        var nextStep = $"Allow Read on the topic {LinkReports.Topic}, and check that it has a leader.";
        var summary = $"The cluster links cannot be checked: {error}.";
        return [new Finding(UncheckedRule.Id, HealthLevel.Unknown, summary, nextStep, Path) { Subject = "links" }];
    }

    public static bool IsUnknown(ClusterSnapshot snapshot) =>
        snapshot.Topic(LinkReports.Topic) is not null && snapshot.Services.Links?.Items is null;

    private static IEnumerable<Finding> ProblemsOf(LinkStatus link, TimeSpan maxLag)
    {
        var byState = link.Mirrors.ToLookup(static mirror => mirror.State);
        if (byState.Contains(MirrorState.Failed))
        {
            yield return About(link, FailedId,
                $"Link {link.Name} has stopped copying {TopicsOf(byState[MirrorState.Failed])} after an error.",
                "Read the cause on the Cluster links page. Delete a mirror topic to copy it again, or fail it over.");
        }
        if (byState.Contains(MirrorState.LinkUnavailable))
        {
            yield return About(link, UnavailableId,
                $"Link {link.Name} has no running task for {TopicsOf(byState[MirrorState.LinkUnavailable])}.",
                $"Check the Connect workers, and run 'platform connectors describe {link.Name}'.");
        }
        else if (byState.Contains(MirrorState.SourceUnavailable))
        {
            yield return About(link, UnavailableId,
                $"Link {link.Name} cannot copy {TopicsOf(byState[MirrorState.SourceUnavailable])} from its source.",
                "Read the cause on the Cluster links page. If the source is lost, run 'platform links failover'.");
        }
        else if (IsFollowing(link) && LastingOf(link) is [var first, ..] lasting)
        {
            var more = lasting.Count - 1;
            var others = more == 0 ? "" : $" It has {Words.Count(more, "other problem")}.";
            yield return About(link, IncompleteId, $"Link {link.Name} does not copy everything. {first}{others}",
                $"A failover would lack this. 'platform links describe {link.Name}' lists all problems.");
        }
        else if (link.Handovers.FirstOrDefault(one => IsOverdue(one, link)) is { } handover)
        {
            yield return About(link, IncompleteId,
                $"Link {link.Name} has stopped, but a service has not moved: {handover.Describe().Last()}",
                $"If this cluster does not need that service, run 'platform links delete {link.Name}'.");
        }
        var lagging = byState[MirrorState.Active].Where(mirror => mirror.LagMs > maxLag.TotalMilliseconds).ToList();
        if (lagging.Count > 0)
        {
            var lag = TimeSpan.FromMilliseconds(lagging.Max(static mirror => mirror.LagMs.GetValueOrDefault()));
            yield return About(link, LagId, $"Link {link.Name} lags by up to {Words.Time(lag)} on {TopicsOf(lagging)}.",
                "Look for an open transaction or a quota in the source, or raise the link's tasks.max.");
        }
    }

    private static List<string> LastingOf(LinkStatus link) =>
        [.. Difference.Summarize(link.Differences.Where(static difference => difference.IsLasting))];

    // Once all topics have stopped, the target no longer depends on the source.
    private static bool IsFollowing(LinkStatus link) =>
        link.IsRunning && (link.Mirrors.Count == 0 || link.ReadOnlyMirrors().Count > 0);

    private static bool IsOverdue(HandoverStatus status, LinkStatus link) =>
        !status.IsDone && link.Mirrors[0].NowMs - status.Handover.TimeMs > HandoverLog.ClaimMs;

    private static string TopicsOf(IEnumerable<MirrorStatus> mirrors) =>
        Words.Names(mirrors.Select(static mirror => mirror.Topic.Name));

    private static Finding About(LinkStatus link, string ruleId, string summary, string nextStep) =>
        new(ruleId, HealthLevel.Degraded, summary, nextStep, Path) { Subject = link.Name };
}
