namespace Platform.Operations.Explanations.Lag;

/// <summary>
/// The periods in which a group had members, from its coordinator's timeline. They show how its consumers ended,
/// but not whether the group is a batch job or a service.
/// </summary>
public sealed class RunHistory
{
    /// <summary>Consumers that return sooner were restarted by a supervisor, and continue the same run.</summary>
    public static readonly TimeSpan MinPause = TimeSpan.FromSeconds(15);

    /// <summary>A job notes the log end offsets up to this long before it joins its group.</summary>
    public static readonly TimeSpan StartupTime = TimeSpan.FromSeconds(10);

    private readonly LagFacts _facts;

    /// <summary>The runs that have ended, the oldest first.</summary>
    private readonly List<Run> _runs = [];

    /// <summary>Reconstructs the runs.</summary>
    public RunHistory(LagFacts facts)
    {
        _facts = facts;
        var events = facts.Timeline.Where(static one => one.IsArrival || one.IsDeparture).ToList();
        var members = events.Select(static one => one.MemberId).Concat(facts.Members.Select(static one => one.Id))
            .Except(events.Where(static one => one.IsArrival).Select(static one => one.MemberId)).ToHashSet();
        TimeSpan? start = null;
        foreach (var one in events)
        {
            if (one.IsArrival)
            {
                if (members.Count == 0)
                    start = StartOfRun(one.Age);
                members.Add(one.MemberId);
            }
            else if (members.Remove(one.MemberId) && members.Count == 0)
            {
                _runs.Add(new Run(start, one.Age, IsExitClean: one.Kind == RebalanceCauseKind.Left));
            }
        }
    }

    /// <summary>The time since a member last left or expired; null if the timeline has no such event.</summary>
    public TimeSpan? SinceLastExit => _facts.Timeline.LastOrDefault(static one => one.IsDeparture)?.Age;

    /// <summary>Whether the last member of the last complete run left cleanly.</summary>
    public bool IsExitClean => _runs is [.., { IsExitClean: true }];

    /// <summary>Whether a record had waited for longer than the limit for a stall when the last member left.</summary>
    internal bool HasLeftBacklog =>
        _facts.Partitions.Any(partition => partition.OldestUnread - SinceLastExit > _facts.StallLimit);

    /// <summary>
    /// Whether an undeclared group has left cleanly twice, and has consumed the backlog of the first of these runs.
    /// Such runs are no evidence of a crash loop. The offsets may have been read before the second run.
    /// </summary>
    internal bool HasCompletedRuns
    {
        get
        {
            if (_facts.IsWorkloadDeclared || _runs is not [.., { IsExitClean: true } previous, { IsExitClean: true }])
                return false;
            var maxAge = (previous.StartAge ?? previous.EndAge) + StartupTime;
            return _facts.Partitions.All(one => one.Lag == 0 || (one.OldestUnread ?? one.StandsStill) <= maxAge);
        }
    }

    private TimeSpan? StartOfRun(TimeSpan arrivalAge)
    {
        if (_runs is not [.., var last] || last.EndAge - arrivalAge >= MinPause)
            return arrivalAge;
        _runs.RemoveAt(_runs.Count - 1);
        return last.StartAge;
    }

    /// <param name="StartAge">Null if the run began before the timeline.</param>
    /// <param name="EndAge">The time since its last member went.</param>
    /// <param name="IsExitClean">False if that member crashed or timed out.</param>
    private sealed record Run(TimeSpan? StartAge, TimeSpan EndAge, bool IsExitClean);
}
