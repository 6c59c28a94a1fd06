using Platform.Broker.Observability;
using Platform.Client.Balancing;
using Platform.Client.Balancing.Policy;
using Platform.Cluster.Diagnosis;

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
        var recommended = advice.Mode == BalancerMode.Advise ? advice.Goal : BalancerGoal.None;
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
        Report($"The balancer finished {Reassignments(end.Done)}{skipped}.");
    }

    public void OnCanceled(int count, string why)
    {
        if (count > 0)
            Report($"The balancer canceled {Reassignments(count)}, because {why}.");
    }

    public void OnResumed() =>
        Report($"The balancer on broker {nodeId} waits for the reassignments of an interrupted plan.");

    public void OnFailure(Exception error)
    {
        if (error.Message != _failure)
            Report($"The balancer failed and will retry: {error.Message}");
        _failure = error.Message;
    }

    private static string Reassignments(int count) => Cluster.Diagnosis.Reasons.Words.Count(count, "reassignment");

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
