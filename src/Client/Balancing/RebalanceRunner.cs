using Platform.Client.Admin;

namespace Platform.Client.Balancing;

/// <summary>
/// Runs plans on a cluster, one after the other. What it has begun lives in the cluster's metadata, so that a run may be stopped at any time:
/// a new plan begins with where things are by then.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="settings">How gently.</param>
/// <param name="time">The clock of the pauses.</param>
/// <param name="report">Told after every look at the cluster.</param>
public sealed class RebalanceRunner(
    IRebalanceCluster cluster, RebalanceRunSettings settings, TimeProvider time, Action<RebalanceProgress> report)
{
    // Lives longer than a plan: how the cluster fared before the first move is what counts in all of them.
    private readonly AdaptiveThrottle _throttle = new(settings.BytesPerSecond, settings.LeastBytesPerSecond);
    private int _looksBefore;

    /// <summary>True from the first limit that was set until it was taken away: what a run that was broken off leaves behind.</summary>
    public bool IsThrottling { get; private set; }

    /// <summary>Runs the plan to its end. When it is cancelled the moves under way go on, at the throttle.</summary>
    /// <returns>How it ended.</returns>
    public Task<RebalanceProgress> RunAsync(RebalancePlan plan, CancellationToken cancellation = default) =>
        RunAsync(plan, supervisor: null, cancellation);

    /// <summary>With a supervisor, the cluster must keep the throttle of the reassignments in progress.</summary>
    internal async Task<RebalanceProgress> RunAsync(
        RebalancePlan plan, IRunSupervisor? supervisor, CancellationToken cancellation)
    {
        var run = new RebalanceRun(plan, settings, _throttle, supervisor);
        if (plan.Moves.Any(move => !move.IsLeaderOnly))
            await ListenAsync(cancellation);
        IsThrottling = true;
        await cluster.ThrottleAsync(plan.Moves, _throttle.BytesPerSecond, cancellation);
        while (true)
        {
            var step = await StepAsync(run, cancellation);
            report(run.Progress);
            if (step.IsDone || (supervisor is not null && await supervisor.ShouldEndAsync(run.Progress, cancellation)))
                break;
            // What was only put into another order is done by now: look at once.
            if (!step.Begin.Any(move => move.IsLeaderOnly))
                await Task.Delay(settings.Interval, time, cancellation);
            if (_throttle.Observe(await cluster.HealthAsync(cancellation)))
                await cluster.ThrottleAsync([], _throttle.BytesPerSecond, cancellation);
        }
        await cluster.UnthrottleAsync(cancellation);
        IsThrottling = false;
        return run.Progress;
    }

    private async Task ListenAsync(CancellationToken cancellation)
    {
        for (; _looksBefore < AdaptiveThrottle.LooksToLearn; _looksBefore++)
        {
            _throttle.Observe(await cluster.HealthAsync(cancellation));
            await Task.Delay(settings.Interval, time, cancellation);
        }
    }

    private async Task<RebalanceStep> StepAsync(RebalanceRun run, CancellationToken cancellation)
    {
        var underWay = await cluster.UnderWayAsync(cancellation);
        var step = run.Next([.. underWay.Select(move => move.Partition)]);
        if (step.Begin.Count > 0)
            foreach (var refused in (await cluster.BeginAsync(step.Begin, cancellation))
                .Where(result => result.Error != ErrorCode.None))
                run.Failed(refused.Item, refused.ErrorMessage ?? refused.Error.Describe());
        if (step.Elect.Count > 0)
            await cluster.ElectPreferredAsync(step.Elect, cancellation);
        return step;
    }
}
