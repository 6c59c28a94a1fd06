using Platform.Connect.Configuration;
using Platform.Connect.Plugins;

namespace Platform.Connect.Storage;

/// <summary>The offsets of one source connector. If it has an offset topic of its own, that one counts, and the worker's topic keeps a copy.</summary>
internal sealed class ConnectorOffsets : IAsyncDisposable
{
    private readonly string _connector;
    private readonly OffsetStore _shared;
    private readonly OffsetStore? _own;

    public ConnectorOffsets(ConnectorSetup setup, OffsetStore shared)
    {
        _connector = setup.Item.Connector;
        _shared = shared;
        var worker = setup.Worker.Config;
        var sharedTopic = (shared.Log as TopicLog)?.Topic;
        var topic = setup.Config.Get(SourceKeys.OffsetsTopic);
        var producer = setup.Clients.Producer(setup.Item);
        // A transaction covers one cluster, so an exactly-once task that produces to another one keeps its offsets there.
        var isElsewhere = producer.BootstrapServers != worker.Client.BootstrapServers;
        var needsOwn = topic is null ? isElsewhere && worker.IsExactlyOnce : isElsewhere || topic != sharedTopic;
        if (!needsOwn)
            return;
        var admin = setup.Clients.Admin(setup.Item);
        var consumer = setup.Clients.Consumer(setup.Item);
        _own = new OffsetStore(new TopicLog(InternalTopic.Offsets(worker, topic ?? sharedTopic!),
            admin.BootstrapServers == producer.BootstrapServers ? admin : producer,
            consumer.BootstrapServers == producer.BootstrapServers ? consumer : producer, producer, setup.Logger));
    }

    /// <summary>The store that counts.</summary>
    public OffsetStore Primary => _own ?? _shared;

    public Task StartAsync(CancellationToken cancellation) => _own?.StartAsync(cancellation) ?? Task.CompletedTask;

    public async Task<IReadOnlyDictionary<OffsetMap, OffsetMap>> ReadAsync(CancellationToken cancellation)
    {
        var offsets = await _shared.ReadAsync(_connector, cancellation);
        if (_own is not null)
        {
            foreach (var (partition, offset) in await _own.ReadAsync(_connector, cancellation))
                offsets[partition] = offset;
        }
        return offsets.Where(offset => offset.Value is not null).ToDictionary(offset => offset.Key, offset => offset.Value!);
    }

    public async Task WriteAsync(IReadOnlyDictionary<OffsetMap, OffsetMap?> offsets, CancellationToken cancellation)
    {
        // A reset must reach the copy first. Otherwise the copy would count again once the tombstone is compacted away.
        await WriteCopyAsync(offsets.Where(offset => offset.Value is null), cancellation);
        await Primary.WriteAsync(_connector, offsets, cancellation);
        await WriteCopyAsync(offsets.Where(offset => offset.Value is not null), cancellation);
    }

    public Task WriteCopyAsync(IEnumerable<KeyValuePair<OffsetMap, OffsetMap?>> offsets, CancellationToken cancellation) =>
        _own is null ? Task.CompletedTask : _shared.WriteAsync(_connector, offsets, cancellation);

    public ValueTask DisposeAsync() => _own?.DisposeAsync() ?? ValueTask.CompletedTask;
}
