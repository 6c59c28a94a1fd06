using Platform.Connect.Herding;
using Platform.Connect.Plugins;

namespace Platform.Connect.Workers;

/// <summary>Sends signals to source connectors. They go through the config topic, so they reach the task on any
/// worker, and a task that restarts before it has stored their effect gets them again.</summary>
internal sealed class SignalOperations(Worker worker)
{
    /// <summary>A task that is further behind than this many signals misses the oldest.</summary>
    private const int MaxSignals = 1_000;
    private const int MaxLength = 32_000;

    /// <summary>Checks and stores a signal.</summary>
    /// <exception cref="RequestException">The connector is not running, or it rejects the signal.</exception>
    public async Task<SignalEffect> SendAsync(string name, string json, CancellationToken cancellation)
    {
        var config = await worker.ReadConfigAsync(cancellation);
        var connector = config.Connectors.GetValueOrDefault(name) ?? throw RequestException.ConnectorNotFound(name);
        if (json.Length > MaxLength)
            throw RequestException.BadRequest($"A signal has at most {MaxLength} characters. Send several.");
        var hasFailed = connector.TaskItems.Any(task => worker.StatusOf(task)?.State == WorkState.Failed);
        if (connector.Target != TargetState.Started || hasFailed)
            throw RequestException.BadRequest($"The connector {name} is not running. Resume or restart it first.");

        var setup = new ConnectorSetup(worker.Context, WorkItem.ConnectorOf(name), connector.Properties);
        var effect = await CheckAsync(setup, json, cancellation);
        var expired = config.SignalsOf(name).SkipLast(MaxSignals - 1);
        var signal = ConfigRecords.Signal(name, new SourceSignal($"{Guid.NewGuid():N}", json));
        await worker.WriteConfigAsync([.. ConfigRecords.SignalDeletions(name, expired), signal], cancellation);
        return effect;
    }

    private static async Task<SignalEffect> CheckAsync(
        ConnectorSetup setup, string json, CancellationToken cancellation)
    {
        if (setup.Connector is not SourceConnector source)
            throw RequestException.BadRequest(SourceSignal.Unsupported);
        try
        {
            var effect = await source.CheckSignalAsync(setup.Context, json, cancellation);
            return effect with { Message = setup.Secrets.Apply(effect.Message) };
        }
        catch (ConnectException error)
        {
            throw RequestException.BadRequest(setup.Secrets.Apply(error.Message));
        }
    }
}
