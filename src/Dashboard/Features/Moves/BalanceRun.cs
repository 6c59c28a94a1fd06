using Platform.Client.Balancing;
using Platform.Operations.Admin;

namespace Platform.Dashboard.Features.Moves;

/// <summary>How the last run went, or goes.</summary>
/// <param name="Planned">Partitions that it was to change.</param>
/// <param name="Progress">How far it is; null before the first look.</param>
/// <param name="End">How it ended, in words; null while it runs.</param>
public sealed record BalanceRunState(int Planned, RebalanceProgress? Progress, string? End);

/// <summary>Carries out a plan, one at a time. It goes on when the page is closed, and whoever opens the page sees it.</summary>
internal sealed class BalanceRun(AdminClient admin, DashboardOptions options) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly AdminRebalanceCluster _cluster = new(admin, options.TimeProvider);
    private CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;

    /// <summary>The last run; null before the first.</summary>
    public BalanceRunState? State { get; private set; }

    public bool IsRunning => State is { End: null };

    /// <summary>Begins, and returns at once.</summary>
    /// <exception cref="KafkaException">Another run is under way.</exception>
    public void Start(RebalancePlan plan, RebalanceRunSettings gently)
    {
        lock (_lock)
        {
            if (IsRunning)
                throw new KafkaException(ErrorCode.ReassignmentInProgress, "Another reassignment is in progress. Wait for it to finish, or cancel it.");
            _stop.Dispose();
            _stop = new CancellationTokenSource();
            State = new BalanceRunState(plan.Moves.Count, null, null);
            var runner = new RebalanceRunner(_cluster, gently, options.TimeProvider, progress => State = State with { Progress = progress });
            _running = Task.Run(() => RunAsync(runner, plan, _stop.Token));
        }
    }

    /// <summary>Starts the balancer's plan, unless the run would overwrite or remove an operator's throttle.</summary>
    /// <exception cref="KafkaException">A reassignment is in progress, or a throttle is set.</exception>
    public async Task StartBalancerPlanAsync(RebalancePlan plan, CancellationToken cancellation)
    {
        if (await new Rebalancing(admin).FindConflictAsync(includesDefaults: true, cancellation) is { } conflict)
        {
            throw new KafkaException(ErrorCode.ReassignmentInProgress,
                $"{conflict}, and this run would replace and then remove all replication throttles. Retry without it, "
                + "or set platform.balancer.mode to heal or balance, which keeps your reassignments and throttles.");
        }
        Start(plan, new RebalanceRunSettings());
    }

    /// <summary>Ends the run, cancels all moves, those of others too, and takes the throttle away.</summary>
    /// <returns>How many moves were cancelled.</returns>
    public async Task<int> StopAsync(CancellationToken cancellation)
    {
        await _stop.CancelAsync();
        await _running.WaitAsync(cancellation);
        return await new Rebalancing(admin).StopAsync(cancellation);
    }

    /// <summary>Begins no more moves. Those that have begun go on, and so does the throttle: the page tells of both after the next start.</summary>
    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
    }

    private async Task RunAsync(RebalanceRunner runner, RebalancePlan plan, CancellationToken cancellation)
    {
        try
        {
            var end = await runner.RunAsync(plan, cancellation);
            End(end.Failed.Count == 0 ? "Done." : $"{end.Failed.Count} failed: {string.Join("; ", end.Failed.Take(3))}");
        }
        catch (OperationCanceledException)
        {
            End("Canceled.");
        }
        catch (Exception failure)                       // whatever it is, the page must not say for ever that it runs
        {
            End($"Failed: {failure.Message} Reassignments that have already started continue with the current throttle.");
        }
    }

    private void End(string how) => State = State! with { End = how };
}
