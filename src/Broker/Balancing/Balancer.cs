using Platform.Broker.Metadata;
using Platform.Client.Balancing;
using Platform.Operations.Balancing;
using AdminClient = Platform.Client.Admin.AdminClient;
using AlterConfigOperation = Platform.Client.Admin.AlterConfigOperation;

namespace Platform.Broker.Balancing;

/// <summary>Executes the plans of <see cref="BalancerPolicy"/> while this broker is responsible (ADR 39).</summary>
/// <param name="advisor">Creates the plans.</param>
/// <param name="events">Reports the actions.</param>
/// <param name="metadata">This broker's metadata.</param>
/// <param name="activeController">Returns the id of the active controller, or null.</param>
/// <param name="newAdmin">Creates a client with this broker's principal.</param>
/// <param name="time">The clock.</param>
internal sealed class Balancer(BalancerAdvisor advisor, BalancerEvents events, MetadataCache metadata,
    Func<int?> activeController, Func<AdminClient> newAdmin, TimeProvider time)
{
    private const long RequestIntervalMs = 10_000;
    private const long CheckIntervalMs = 30_000;
    private const long AdviseIntervalMs = 300_000;
    private const long MinStallMs = 10_000;
    private const long MaxStallMs = 120_000;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    private readonly StallDetector _stalls = new();
    private long _lastCheckMs = time.SteadyMs();

    /// <summary>Whether the mode allowed plans to run at the last tick. Null forces a check if there is work.</summary>
    private bool? _wasExecuting;
    private BalancerRequests _lastRequests = BalancerRequests.None;

    public async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(Tick, time, stopping);
            try
            {
                if (IsDue(metadata.Image))
                    await CheckAsync(stopping);
            }
            catch (PlanInterruptedException)
            {
                _wasExecuting = null;
            }
            catch (Exception error) when (!stopping.IsCancellationRequested)
            {
                events.OnFailure(error);
            }
        }
    }

    // A dedicated controller may have no access to the brokers' listeners, so a broker takes its place.
    private bool IsResponsible(MetadataImage image)
    {
        if (activeController() is not { } controller)
            return false;
        var cluster = image.Cluster;
        var responsible = cluster.IsActive(controller)
            ? controller
            : cluster.Brokers.Keys.FirstOrDefault(cluster.IsActive, -1);
        return responsible == metadata.NodeId;
    }

    private bool IsDue(MetadataImage image)
    {
        if (!IsResponsible(image))
        {
            _wasExecuting = null;
            return false;
        }
        var settings = advisor.SettingsOf(image);
        var hasModeChanged = settings.IsAutomatic != _wasExecuting || settings.Requests != _lastRequests;
        _wasExecuting = settings.IsAutomatic;
        _lastRequests = settings.Requests;
        var hasIntervalPassed = time.SteadyMs() - _lastCheckMs >= IntervalMsOf(settings);
        // Reassignments without a leader stay in the stored plan, and need no attention until they have one.
        if (OwnedReassignment.IsAnyIn(image))
            return hasModeChanged || hasIntervalPassed || !OwnedReassignment.AreAllOfflineIn(image);
        if (settings.IsOff || (image.Cluster.Brokers.Count == 1 && settings.Requests.IsEmpty))
            return false;
        return (hasModeChanged && settings.Executes) || hasIntervalPassed;
    }

    private static long IntervalMsOf(BalancerSettings settings)
    {
        if (!settings.Requests.IsEmpty)
            return Math.Min(settings.HealAfterMs, RequestIntervalMs);
        return Math.Min(settings.HealAfterMs, settings.Executes ? CheckIntervalMs : AdviseIntervalMs);
    }

    private async Task CheckAsync(CancellationToken stopping)
    {
        _lastCheckMs = time.SteadyMs();
        await using var admin = newAdmin();
        var start = await advisor.LatestImageAsync(stopping);
        var settings = advisor.SettingsOf(start);
        var cluster = new BalancerCluster(admin, token => LatestImageAsync(start, token), time);
        // One runner for all plans, because its throttle compares the latency with that before the first one.
        var runner = new RebalanceRunner(cluster, RunSettingsOf(start), time, events.OnProgress);
        if (OwnedReassignment.IsAnyIn(start))
        {
            await CancelUnwantedAsync(cluster, start, settings, stopping);
            await cluster.UnthrottleAsync(stopping);
        }
        while (true)
        {
            if (await NextPlanAsync(admin, start, stopping) is { } advice)
            {
                events.OnPlanStarted(advice);
                cluster.Requests = advice.Goal == BalancerGoal.Request ? advice.Requests : null;
                var supervisor = SupervisorOf(advice);
                var end = await runner.RunAsync(advice.Plan, supervisor, stopping);
                events.OnPlanEnded(end);
                if (end.Done > 0 || supervisor.IsSuperseded)
                    continue;
            }
            if (!OwnedReassignment.IsAnyOnlineIn(await LatestImageAsync(start, stopping)))
                return;
            // The throttle must keep adapting for the reassignments that earlier plans have left.
            await runner.RunAsync(BalancerAdvice.EmptyPlan, SupervisorOf(null), stopping);
        }

        PlanSupervisor SupervisorOf(BalancerAdvice? running) =>
            new(running, token => NextPlanAsync(admin, start, token), IntervalMsOf(settings), _stalls, metadata, time);
    }

    /// <summary>Reports the state of the cluster as events, and returns a plan that may start, or null.</summary>
    private async Task<BalancerAdvice?> NextPlanAsync(
        AdminClient admin, MetadataImage start, CancellationToken stopping)
    {
        var image = await LatestImageAsync(start, stopping);
        var settings = advisor.SettingsOf(image);
        var facts = await advisor.FactsAsync(admin, image, stopping);
        var inProgress = OwnedReassignment.InProgressIn(image).Select(owned => owned.Partition).ToHashSet();
        var watched = facts.Partitions.Where(one => one.HasLeader && inProgress.Contains(one.Partition));
        var stallMs = Math.Clamp(settings.HealAfterMs, MinStallMs, MaxStallMs);
        events.OnStalled(_stalls.Observe(watched, time.SteadyMs(), stallMs));
        var advice = BalancerPolicy.Advise(facts, settings);
        events.OnAdvice(advice);
        await RemoveRequestsAsync(admin, advice.Fulfilled, stopping);
        return settings.Executes && advice.Goal != BalancerGoal.None ? advice : null;
    }

    /// <exception cref="PlanInterruptedException">Entries were removed, which outdates the plan.</exception>
    private async Task RemoveRequestsAsync(AdminClient admin, IReadOnlyList<string> entries, CancellationToken stopping)
    {
        if (entries.Count == 0)
            return;
        await BalancerRequests.AlterAsync(admin, AlterConfigOperation.Subtract, entries, stopping);
        events.OnRequestsEnded(entries);
        throw new PlanInterruptedException();
    }

    private async Task CancelUnwantedAsync(
        BalancerCluster cluster, MetadataImage image, BalancerSettings settings, CancellationToken stopping)
    {
        if (!settings.IsAutomatic)
        {
            var mode = advisor.ConfigOf(image)[BrokerConfigs.BalancerMode];
            var canceled = await cluster.CancelAsync(owned => !owned.IsRequested, stopping);
            events.OnCanceled(canceled, $"platform.balancer.mode is {mode}");
            if (!OwnedReassignment.InProgressIn(image).Any(owned => owned.IsRequested))
                return;
        }
        events.OnCanceled(await cluster.CancelAsync(HasLostTarget, stopping), "a new replica is offline");
        // A requested plan interrupts itself when it removes a request, which is not worth an event.
        var remaining = OwnedReassignment.InProgressIn(await LatestImageAsync(image, stopping));
        if (remaining.Any(owned => owned is { State.HasLeader: true, IsRequested: false }))
            events.OnResumed();

        bool HasLostTarget(OwnedReassignment owned) =>
            owned.State.AddingReplicas.Any(broker => !image.Cluster.IsOnline(owned.State, broker));
    }

    /// <exception cref="PlanInterruptedException">A broker or a config has changed since the start.</exception>
    private async Task<MetadataImage> LatestImageAsync(MetadataImage start, CancellationToken stopping)
    {
        var image = await advisor.LatestImageAsync(stopping);
        var before = advisor.SettingsOf(start);
        var now = advisor.SettingsOf(image);
        var isUnchanged = image.Cluster.Brokers.Values.SequenceEqual(start.Cluster.Brokers.Values)
            && now.InMaintenance.SetEquals(before.InMaintenance)
            && now with { InMaintenance = before.InMaintenance } == before
            && RunSettingsOf(image) == RunSettingsOf(start);
        return isUnchanged && IsResponsible(image) ? image : throw new PlanInterruptedException();
    }

    private RebalanceRunSettings RunSettingsOf(MetadataImage image)
    {
        var defaults = new RebalanceRunSettings();
        var maxRate = advisor.ConfigOf(image)[BrokerConfigs.BalancerMaxRate];
        return defaults with
        {
            BytesPerSecond = maxRate,
            LeastBytesPerSecond = Math.Min(maxRate, defaults.LeastBytesPerSecond),
            // The throttle applies to each broker, so a large cluster can copy more partitions at once.
            MaxConcurrentMoves = Math.Max(defaults.MaxConcurrentMoves, image.Cluster.Brokers.Count),
        };
    }

    /// <summary>Ends a run. The next check finds its unfinished reassignments in the metadata.</summary>
    private sealed class PlanInterruptedException : Exception;
}
