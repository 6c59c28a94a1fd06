using Platform.Broker.Observability;
using Platform.Client.Balancing;
using Platform.Cluster.Diagnosis;
using Platform.Operations.Balancing;

namespace Platform.Broker.Balancing;

/// <summary>Reports the balancer's actions as events and log lines. A lasting condition is reported once.</summary>
internal sealed partial class BalancerEvents(ClusterEventRing events, int nodeId, TimeProvider time, ILogger logger)
{
    private HashSet<(HoldReason, int)> _holds = [];
    private BalancerGoal _recommended;
    private string? _failure;
    private bool _hasSlowedDown;
    private long _sequence;

    public void OnAdvice(BalancerAdvice advice)
    {
        _failure = null;
        foreach (var hold in advice.Holds.Where(hold => !_holds.Contains((hold.Reason, hold.Broker))))
            Report(hold.Message, hold.Broker);
        _holds = [.. advice.Holds.Select(hold => (hold.Reason, hold.Broker))];
        var recommended = advice.IsOnlyAdvice ? advice.Goal : BalancerGoal.None;
        if (recommended != BalancerGoal.None && recommended != _recommended)
            Report($"The balancer would {advice.PlanInWords}, but platform.balancer.mode is advise.");
        _recommended = recommended;
    }

    public void OnPlanStarted(BalancerAdvice advice)
    {
        _hasSlowedDown = false;
        Report($"The balancer starts to {advice.PlanInWords}: {advice.Plan.Moves[0].Reason}.");
    }

    public void OnProgress(RebalanceProgress progress)
    {
        if (progress.Complaint is null || _hasSlowedDown)
            return;
        _hasSlowedDown = true;
        Report($"The balancer lowers its throttle and delays further reassignments: {progress.Complaint}.");
    }

    public void OnPlanEnded(RebalanceProgress end)
    {
        var skipped = end.Failed.Count == 0 ? "" : $", and skipped {end.Failed.Count}, such as {end.Failed[0]}";
        var unfinished = end.UnderWay.Count == 0 ? "" : $" Still in progress: {Reassignments(end.UnderWay.Count)}.";
        Report($"The balancer finished {Reassignments(end.Done)}{skipped}.{unfinished}");
    }

    public void OnRequestsEnded(IEnumerable<string> entries) =>
        Report($"The balancer has no more work for the request {string.Join(" and ", entries)}.");

    public void OnStalled(IReadOnlyList<PartitionFacts> stalled)
    {
        if (stalled is not [var first, ..])
            return;
        var others = stalled.Count > 1 ? $" The same applies to {stalled.Count - 1} more." : "";
        Report($"The balancer's reassignment of {first.Partition} is stalled: its lag of "
            + $"{Sizes.InWords(first.LagBytes)} is not shrinking.{others} If producers write faster than the throttle, "
            + "raise platform.balancer.throttle.bytes.per.second, or your own replication throttle rate.");
    }

    public void OnCanceled(int count, string why)
    {
        if (count > 0)
            Report($"The balancer canceled {Reassignments(count)}, because {why}.");
    }

    public void OnResumed() =>
        Report($"The balancer on broker {nodeId} continues the reassignments of an interrupted plan.");

    public void OnFailure(Exception error)
    {
        if (error.Message != _failure)
            Report($"The balancer failed and will retry: {error.Message}");
        _failure = error.Message;
    }

    private static string Reassignments(int count) => Operations.Words.Count(count, "reassignment");

    private void Report(string text, int broker = BalancerHold.NoBroker)
    {
        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        var subject = broker == BalancerHold.NoBroker ? "balancer" : $"broker {broker}";
        var key = $"{ClusterEventKind.Balancer}:{nodeId}/{_sequence++}@{nowMs}";
        events.Add([new ClusterEvent(nowMs, ClusterEventKind.Balancer, subject, text, key) { IsFirstHand = true }]);
        Log(logger, text);
    }

    [LoggerMessage(LogLevel.Information, "{Text}")]
    private static partial void Log(ILogger logger, string text);
}
