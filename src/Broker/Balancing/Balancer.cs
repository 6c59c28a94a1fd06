using Platform.Broker.Metadata;
using Platform.Client.Balancing;
using Platform.Client.Balancing.Policy;
using AdminClient = Platform.Client.Admin.AdminClient;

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
    private const long CheckIntervalMs = 30_000;
    private const long AdviseIntervalMs = 300_000;
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    private long _lastCheckMs = time.SteadyMs();
    private bool _wasExecuting;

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
                _wasExecuting = false;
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
            _wasExecuting = false;
            return false;
        }
        if (OwnedReassignment.IsAnyIn(image))
            return true;
        if (image.Cluster.Brokers.Count == 1)
            return false;
        var settings = advisor.SettingsOf(image);
        var hasStartedExecuting = settings.Executes && !_wasExecuting;
        _wasExecuting = settings.Executes;
        var intervalMs = Math.Min(settings.HealAfterMs, settings.Executes ? CheckIntervalMs : AdviseIntervalMs);
        return settings.Mode != BalancerMode.Off
            && (hasStartedExecuting || time.SteadyMs() - _lastCheckMs >= intervalMs);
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
            await runner.RunAsync(BalancerAdvice.EmptyPlan, stopping);
        }
        while (true)
        {
            var advice = await advisor.AdviseAsync(admin, await LatestImageAsync(start, stopping), stopping);
            events.OnAdvice(advice);
            if (!settings.Executes || advice.Goal == BalancerGoal.None)
                return;
            events.OnPlanStarted(advice);
            var end = await runner.RunAsync(advice.Plan, stopping);
            events.OnPlanEnded(end);
            if (end.Done == 0)
                return;
        }
    }

    private async Task CancelUnwantedAsync(
        BalancerCluster cluster, MetadataImage image, BalancerSettings settings, CancellationToken stopping)
    {
        if (!settings.Executes)
        {
            var mode = advisor.ConfigOf(image)[BrokerConfigs.BalancerMode];
            events.OnCanceled(await cluster.CancelAsync(_ => true, stopping), $"platform.balancer.mode is {mode}");
            return;
        }
        events.OnCanceled(await cluster.CancelAsync(HasLostTarget, stopping), "a new replica is offline");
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
