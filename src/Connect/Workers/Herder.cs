using System.Collections.Immutable;
using Platform.Client.Network;
using Platform.Connect.Herding;
using Platform.Connect.Membership;
using Platform.Connect.Tasks;

namespace Platform.Connect.Workers;

/// <summary>Starts and stops this worker's connectors and tasks whenever the configs or the assignment change.</summary>
internal sealed class Herder(TaskServices services, string workerId) : IAsyncDisposable
{
    private readonly Wakeup _wakeup = new(services.Worker.Time);
    private volatile ImmutableSortedDictionary<WorkItem, WorkRunner> _runners = ImmutableSortedDictionary<WorkItem, WorkRunner>.Empty;

    /// <summary>Completes at the end of the next pass that starts from now on.</summary>
    private volatile TaskCompletionSource _nextPass = Background.NewCompletion(services.Worker.Time);

    private volatile bool _isClosing;
    private long _reconciledOffset;
    private Task _loop = Task.CompletedTask;

    public IReadOnlyDictionary<WorkItem, WorkRunner> Runners => _runners;

    public void Start()
    {
        _reconciledOffset = services.Configs.Current.Offset;
        services.Configs.Changed += _wakeup.Set;
        services.Membership.Changed += _wakeup.Set;
        _loop = Background.Run(services.Worker.Time, RunAsync);
    }

    /// <summary>Returns once this worker has acted on the current configs.</summary>
    public Task SettleAsync(CancellationToken cancellation)
    {
        var pass = _nextPass.Task;
        _wakeup.Set();
        return pass.WaitAsync(cancellation);
    }

    /// <summary>Stops all connectors and tasks.</summary>
    public async ValueTask DisposeAsync()
    {
        _isClosing = true;
        _wakeup.Set();
        await _loop;
        await StopAsync([.. _runners.Keys], restarted: []);
    }

    private async Task RunAsync()
    {
        while (!_isClosing)
        {
            var pass = Interlocked.Exchange(ref _nextPass, Background.NewCompletion(services.Worker.Time));
            await ReconcileAsync(services.Membership.Current, services.Configs.Current);
            pass.SetResult();
            await _wakeup.WaitAsync(Timeout.Infinite);
        }
    }

    private async Task ReconcileAsync(MemberState member, ClusterConfig config)
    {
        var local = _runners.ToDictionary(runner => runner.Key, runner => new LocalWork(runner.Value.Version, runner.Value.Status.State == WorkState.Failed));
        var plan = Reconciliation.Plan(config, member.Assigned, local, _reconciledOffset);
        _reconciledOffset = config.Offset;
        foreach (var runner in _runners.RemoveRange(plan.Stop).Values)
            runner.Update(config.Connectors[runner.Item.Connector]);
        await StopAsync(plan.Stop, plan.Start);
        foreach (var item in plan.Start)
        {
            var runner = new WorkRunner(item, config, services, workerId, isRestart: local.ContainsKey(item));
            _runners = _runners.SetItem(item, runner);
            runner.Start();
        }
        services.OnStatusChanged();
        services.Membership.Acknowledge(member);
    }

    // A restarting item keeps its entry, so that its status never says UNASSIGNED in between.
    private async Task StopAsync(IReadOnlyList<WorkItem> items, IReadOnlyList<WorkItem> restarted)
    {
        await Task.WhenAll(items.Select(item => _runners[item].StopAsync()));
        _runners = _runners.RemoveRange(items.Except(restarted));
    }
}
