using Platform.Connect.Herding;
using Platform.Connect.Plugins;
using Platform.Connect.Storage;
using Platform.Connect.Tasks;

namespace Platform.Connect.Workers;

/// <summary>Reads, changes and resets the offsets of a connector (KIP-875).</summary>
/// <remarks>Each method throws <see cref="RequestException"/> for a request that it rejects.</remarks>
internal sealed class OffsetOperations(Worker worker)
{
    private static readonly TimeSpan TaskPollInterval = TimeSpan.FromMilliseconds(50);

    public async Task<IReadOnlyDictionary<OffsetMap, OffsetMap>> ReadAsync(string name, CancellationToken cancellation)
    {
        var setup = SetupOf(await worker.ReadConfigAsync(cancellation), name);
        if (setup.Plugin.Kind == PluginKind.Sink)
        {
            await using var group = new SinkGroupOffsets(setup);
            return await group.ReadAsync(cancellation);
        }
        await using var offsets = new ConnectorOffsets(setup, worker.Offsets);
        await offsets.StartAsync(cancellation);
        return await offsets.ReadAsync(cancellation);
    }

    /// <summary>Changes the given offsets, or resets all if <paramref name="offsets"/> is null. Returns the message for the user.</summary>
    public async Task<string> AlterAsync(string name, IReadOnlyDictionary<OffsetMap, OffsetMap?>? offsets, CancellationToken cancellation)
    {
        if (offsets is { Count: 0 })
            throw RequestException.BadRequest("Partitions / offsets need to be provided for an alter offsets request");
        var config = await WaitUntilTasksStoppedAsync(name, cancellation);
        var setup = SetupOf(config, name);
        bool isConfirmed;
        try
        {
            isConfirmed = setup.Plugin.Kind == PluginKind.Sink
                ? await AlterSinkAsync(setup, offsets, cancellation)
                : await AlterSourceAsync(setup, config, offsets, cancellation);
        }
        catch (ConnectException error) when (error is not RequestException)
        {
            throw RequestException.BadRequest($"The offsets of {name} were not changed: {setup.Secrets.Apply(error.Message)}");
        }

        var verb = offsets is null ? "reset" : "altered";
        return isConfirmed
            ? $"The offsets for this connector have been {verb} successfully"
            : $"The Connect framework-managed offsets for this connector have been {verb} successfully. However, if this connector manages offsets "
                + $"externally, they will need to be manually {verb} in the system that the connector uses.";
    }

    private static Dictionary<OffsetMap, OffsetMap?> Tombstones(IReadOnlyDictionary<OffsetMap, OffsetMap> offsets) =>
        offsets.ToDictionary(offset => offset.Key, OffsetMap? (_) => null);

    private static async Task<bool> AlterSinkAsync(ConnectorSetup setup, IReadOnlyDictionary<OffsetMap, OffsetMap?>? offsets, CancellationToken cancellation)
    {
        await using var group = new SinkGroupOffsets(setup);
        return await group.AlterAsync(offsets ?? Tombstones(await group.ReadAsync(cancellation)), isReset: offsets is null, cancellation);
    }

    private async Task<bool> AlterSourceAsync(
        ConnectorSetup setup, ClusterConfig config, IReadOnlyDictionary<OffsetMap, OffsetMap?>? offsets, CancellationToken cancellation)
    {
        if (worker.Context.Config.IsExactlyOnce)
            await ZombieFencing.FenceAllAsync(setup, config, cancellation);
        await using var stored = new ConnectorOffsets(setup, worker.Offsets);
        await stored.StartAsync(cancellation);
        // Reading also finds the keys that the partitions are stored under.
        var current = await stored.ReadAsync(cancellation);
        offsets ??= Tombstones(current);
        var isConfirmed = await ((SourceConnector)setup.Connector).AlterOffsetsAsync(setup.Context, offsets, cancellation);
        // The offsets say which signals were applied. With other offsets, a task would apply them again.
        if (config.SignalsOf(setup.Item.Connector) is { Count: > 0 } signals)
            await worker.WriteConfigAsync(ConfigRecords.SignalDeletions(setup.Item.Connector, signals), cancellation);
        await stored.WriteAsync(offsets, cancellation);
        return isConfirmed;
    }

    private ConnectorSetup SetupOf(ClusterConfig config, string name)
    {
        var connector = config.Connectors.GetValueOrDefault(name) ?? throw RequestException.ConnectorNotFound(name);
        return new ConnectorSetup(worker.Context, WorkItem.ConnectorOf(name), connector.Properties);
    }

    // A task commits while it stops, and would overwrite the new offsets. Its worker deletes its status afterwards.
    private async Task<ClusterConfig> WaitUntilTasksStoppedAsync(string name, CancellationToken cancellation)
    {
        while (true)
        {
            var config = await worker.ReadConfigAsync(cancellation);
            var connector = config.Connectors.GetValueOrDefault(name) ?? throw RequestException.ConnectorNotFound(name);
            if (connector.Target != TargetState.Stopped)
            {
                throw RequestException.BadRequest("Connectors must be in the STOPPED state before their offsets can be modified. "
                    + $"This can be done for the specified connector by issuing a 'PUT' request to the '/connectors/{name}/stop' endpoint");
            }
            if (!worker.Statuses.Current.Work.Keys.Concat(worker.Runners.Keys).Any(item => item.IsTask && item.Connector == name))
                return config;
            await Task.Delay(TaskPollInterval, worker.Context.Time, cancellation);
        }
    }
}
