using Microsoft.Extensions.Hosting;
using Platform.Operations.Diagnosis;
using Platform.Operations.Monitoring;

namespace Platform.Operations.Health;

/// <summary>Looks into the groups that lag most, so that the overview names the cause and not only the lag.</summary>
internal sealed class LagWatch(ClusterMonitor monitor, LagInquiry inquiry, MonitorOptions options) : BackgroundService
{
    /// <summary>Bounds the load on the brokers. Further groups wait for the next second.</summary>
    private const int MaxGroupsPerSecond = 10;

    private const long RefreshMs = 5_000;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private Dictionary<string, (LagDetails Details, long AtMs)> _found = [];

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            for (; ; await Task.Delay(Interval, options.TimeProvider, stoppingToken))
                await LookAsync(MaxGroupsPerSecond, stoppingToken);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            return;
        }
    }

    /// <summary>
    /// Updates the details of the groups that lag, and the rebalance histories of those that may be unstable or may
    /// have stopped. The oldest details come first.
    /// </summary>
    public async Task LookAsync(int maxGroups, CancellationToken cancellation)
    {
        var view = monitor.Current;
        if (view.Snapshot is not { } snapshot)
            return;
        var reported = view.Findings.Select(static active => active.Finding)
            .Where(static finding => finding.RuleId is LaggingGroupsRule.Id or UnstableGroupRule.Id).ToList();
        var lagging = reported.Where(static finding => finding is { RuleId: LaggingGroupsRule.Id, RaisesAlert: true })
            .Select(static finding => finding.Subject).ToHashSet(StringComparer.Ordinal);
        var groups = reported.OrderByDescending(static finding => finding.RaisesAlert)
            .ThenByDescending(finding => snapshot.Group(finding.Subject)?.MinLag)
            .Select(finding => snapshot.Group(finding.Subject)).OfType<GroupState>()
            .Concat(snapshot.Groups.Where(group => UnstableGroupRule.HasChangedRecently(snapshot, group)))
            .DistinctBy(static group => group.GroupId).Take(LaggingGroupsRule.MaxExplainedGroups).ToList();
        var ids = groups.Select(static group => group.GroupId).ToHashSet(StringComparer.Ordinal);
        var found = _found.Where(entry => ids.Contains(entry.Key)).ToDictionary(StringComparer.Ordinal);

        var nowMs = monitor.NowMs;
        long FoundAtMs(GroupState group) => found.GetValueOrDefault(group.GroupId).AtMs;
        var due = groups.Where(group => nowMs - FoundAtMs(group) >= RefreshMs)
            .OrderBy(FoundAtMs).Take(maxGroups).ToList();
        var details = await Task.WhenAll(due.Select(group => lagging.Contains(group.GroupId)
            ? inquiry.AskAsync(snapshot, group, cancellation)
            : inquiry.AskHistoryAsync(group, cancellation)));
        foreach (var (group, fresh) in due.Zip(details))
            found[group.GroupId] = (fresh, nowMs);

        _found = found;
        monitor.LagDetails = found.ToDictionary(static entry => entry.Key, static entry => entry.Value.Details);
    }
}
