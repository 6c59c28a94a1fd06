using Platform.Operations.Diagnosis;
using Platform.Operations.Monitoring;

namespace Platform.Operations.Health;

/// <summary>
/// Reads the rebalance history of every group, which shows the doctor what happened before its short watch. It costs
/// one request per group, so the dashboard reads only the histories that <see cref="LagWatch"/> selects.
/// </summary>
internal sealed class GroupHistories(AdminClient admin)
{
    private const int MaxRequestsInFlight = 32;

    // A coordinator that does not respond must not cost a timeout for each of its groups.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly TimeProvider _clock = admin.Cluster.Options.TimeProvider;

    /// <summary>Returns the histories by group id. Groups that were not asked in time are omitted.</summary>
    public async Task<Dictionary<string, LagDetails>> ReadAsync(
        ClusterSnapshot snapshot, CancellationToken cancellation)
    {
        var histories = new Dictionary<string, LagDetails>(StringComparer.Ordinal);
        var inquiry = new LagInquiry(admin);
        var begin = _clock.GetTimestamp();
        foreach (var batch in snapshot.Groups.Chunk(MaxRequestsInFlight))
        {
            if (_clock.GetElapsedTime(begin) > Timeout)
                break;
            var found = await Task.WhenAll(batch.Select(group => inquiry.AskHistoryAsync(group, cancellation)));
            foreach (var (group, history) in batch.Zip(found))
                histories[group.GroupId] = history;
        }
        return histories;
    }
}
