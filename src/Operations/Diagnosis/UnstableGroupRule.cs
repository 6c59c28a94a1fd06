using Platform.Operations.Explanations.Lag;
using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Reports groups that are in a crash loop or a rebalance loop, however small their lag is.</summary>
internal static class UnstableGroupRule
{
    public const string Id = "group-rebalances";

    private const long RecentChangeMs = 120_000;

    /// <param name="snapshot">The cluster now.</param>
    /// <param name="details">The rebalance histories of some groups.</param>
    /// <param name="lagging">The findings about lag, which name the same causes.</param>
    /// <param name="before">The findings of the previous sample, by key.</param>
    public static IEnumerable<Finding> Evaluate(
        ClusterSnapshot snapshot, IReadOnlyDictionary<string, LagDetails> details, IEnumerable<Finding> lagging,
        IReadOnlyDictionary<string, ActiveFinding> before)
    {
        var lagKeys = lagging.Where(static finding => finding.RaisesAlert)
            .ToDictionary(static finding => finding.Subject, static finding => finding.Key, StringComparer.Ordinal);
        var holdMs = snapshot.Limits.Hold.TotalMilliseconds;
        foreach (var (id, found) in details.OrderBy(static entry => entry.Key, StringComparer.Ordinal))
        {
            if (snapshot.Group(id) is not { } group
                || LagExplanation.OfLoop(GroupLag.Facts(snapshot, group, found)) is not { } cause)
                continue;
            var finding = About(id, cause.NextStep);
            // A group with a lag alert needs no second alert, but one that has begun must not resolve because of it.
            var hasLagAlert = lagKeys.TryGetValue(id, out var lagKey)
                && snapshot.TakenAtMs - before.GetValueOrDefault(lagKey)?.SinceMs >= holdMs;
            if (!hasLagAlert || before.ContainsKey(finding.Key))
                yield return finding with { Summary = $"{finding.Summary} {cause.Answer}", CauseKey = lagKey };
        }
    }

    /// <summary>Whether the group was seen to change recently, so that its history is worth a request.</summary>
    public static bool HasChangedRecently(ClusterSnapshot snapshot, GroupState group)
    {
        var changedAtMs = Math.Max(group.Story.SinceMs, group.Story.Rebalances.LastOrDefault());
        return changedAtMs > snapshot.WatchedSinceMs && snapshot.TakenAtMs - changedAtMs < RecentChangeMs;
    }

    public static Finding About(string groupId, string nextStep) =>
        new(Id, HealthLevel.Degraded, $"Group {groupId} is unstable.", nextStep, ClusterPath.Group(groupId))
        {
            Subject = groupId,
            Question = Question.Lag(groupId),
        };
}
