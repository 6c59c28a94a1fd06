using Platform.Connect.Configuration;
using Platform.Connect.Herding;
using Platform.Connect.Plugins;

namespace Platform.Connect.Tasks;

/// <summary>Runs a connector: keeps its task configs in the config topic equal to those that the plugin generates.</summary>
internal sealed class ConnectorLoop(ConnectorSetup setup, IRunControl control, Retrier retrier)
{
    private readonly long? _refreshIntervalMs = (long?)setup.Connector.RefreshInterval(setup.Config)?.TotalMilliseconds;
    private IReadOnlyList<Properties>? _tasks;
    private long _refreshAtMs = long.MaxValue;

    private long NowMs => setup.Worker.Time.SteadyMs();

    public async Task RunAsync()
    {
        if (new ConnectorValidator(setup).FindUnused() is { Count: > 0 } unused)
            setup.Logger.LogWarning("These configs have no effect: {Names}", string.Join(", ", unused));
        while (!control.Stopping.IsCancellationRequested)
        {
            var connector = control.Connector;
            // A paused connector does not contact its system, unless it has tasks that must get its new configs.
            var isActive = connector.Target == TargetState.Started || (_tasks is null && connector.Tasks.Configs.Count > 0);
            if (connector.Target == TargetState.Stopped)
                _tasks = [];
            else if (isActive && (_tasks is null || NowMs >= _refreshAtMs))
                await RefreshAsync();
            control.Report(StateOf(connector.Target));
            if (_tasks is not null && !connector.Tasks.Matches(_tasks))
                await PublishAsync(_tasks);
            var waitsForRefresh = isActive && _refreshAtMs != long.MaxValue;
            await control.WaitForChangeAsync(waitsForRefresh ? Math.Clamp(_refreshAtMs - NowMs, 0, int.MaxValue) : Timeout.Infinite);
        }
    }

    private static WorkState StateOf(TargetState target) => target switch
    {
        TargetState.Started => WorkState.Running,
        TargetState.Paused => WorkState.Paused,
        _ => WorkState.Stopped,
    };

    private async Task RefreshAsync()
    {
        try
        {
            _tasks = _tasks is null ? await retrier.RunAsync(DivideAsync, control.Stopping) : await DivideAsync();
        }
        catch (RetriableException error)
        {
            setup.Logger.LogWarning("The tasks keep their configs until the next refresh: {Reason}", error.Message);
        }
        _refreshAtMs = NowMs + _refreshIntervalMs ?? long.MaxValue;
    }

    private async ValueTask<IReadOnlyList<Properties>> DivideAsync()
    {
        var maxTasks = setup.Config.Get(ConnectorKeys.MaxTasks);
        var additions = await setup.Connector.DivideAsync(setup.Context, maxTasks, control.Stopping);
        if (additions.Count > maxTasks && setup.Config.Get(ConnectorKeys.EnforceMaxTasks))
        {
            throw new ConnectException($"The connector {setup.Item} has generated {additions.Count} tasks, which is greater than {maxTasks}, "
                + "the maximum number of tasks it is configured to create. Raise tasks.max, or set tasks.max.enforce=false.");
        }
        // Task configs are stored, so they keep the variables and not the secrets that those stand for.
        var common = setup.Written.With([new(ConnectorKeys.TaskClass, setup.Plugin.TaskClass)]);
        return [.. additions.Select(addition => common.With(addition.Values).Values)];
    }

    private async Task PublishAsync(IReadOnlyList<Properties> tasks)
    {
        var configs = control.Services.Configs;
        var latest = (await configs.ReadAsync(control.Stopping)).Connectors.GetValueOrDefault(setup.Item.Connector);
        if (latest?.Version == control.Version && !latest.Tasks.Matches(tasks))
            await configs.WriteAsync(ConfigRecords.Tasks(latest.Name, tasks), control.Stopping);
    }
}
