using Platform.Cluster.Diagnosis.Lag;
using Platform.Dashboard.Diagnosis;
using Platform.Dashboard.Monitoring;

namespace Platform.Dashboard.Live;

/// <summary>
/// Finds groups that keep rebalancing although their lag is too small for a finding. Only a coordinator's rebalance history shows this, and
/// it costs one request per group, so the dashboard's sampler does not read it.
/// </summary>
internal sealed class UnstableGroups(AdminClient admin)
{
    private const string RuleId = "group-rebalances";
    private const int MaxRequestsInFlight = 32;

    // A coordinator that does not respond must not cost a timeout for each of its groups.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly TimeProvider _clock = admin.Cluster.Options.TimeProvider;

    /// <summary>Returns one complaint per unstable group. Groups whose coordinator does not respond in time are omitted.</summary>
    public async Task<List<Complaint>> FindAsync(ClusterSnapshot snapshot, IEnumerable<GroupState> groups, CancellationToken cancellation)
    {
        var complaints = new List<Complaint>();
        var begin = _clock.GetTimestamp();
        foreach (var batch in groups.Chunk(MaxRequestsInFlight))
        {
            if (_clock.GetElapsedTime(begin) > Timeout)
                break;
            var found = await Task.WhenAll(batch.Select(group => ExamineAsync(snapshot, group, cancellation)));
            complaints.AddRange(found.OfType<Complaint>());
        }
        return complaints;
    }

    private async Task<Complaint?> ExamineAsync(ClusterSnapshot snapshot, GroupState group, CancellationToken cancellation)
    {
        var rebalances = await new LimitedQuestions(_clock).TryAsync(limited => admin.DescribeRebalancesAsync(group.GroupId, limited), cancellation);
        var details = new LagDetails(new Dictionary<TopicPartition, OpenTransaction>(), new Dictionary<string, long>(), ThrottleMs: null)
        {
            Rebalances = rebalances,
        };
        var explanation = LagExplanation.OfInstability(GroupLag.Facts(snapshot, group, details));
        if (explanation.Causes is not [var cause, ..])
            return null;
        var finding = new Finding(RuleId, HealthLevel.Degraded, $"Group {group.GroupId} is unstable.", cause.NextStep, ClusterPath.Group(group.GroupId))
        {
            Subject = group.GroupId,
        };
        return new Complaint(finding, explanation);
    }
}
