using Platform.Connect.Herding;

namespace Platform.Connect.Storage;

/// <summary>An offset topic or file, and the source offsets in it.</summary>
internal sealed class OffsetStore(StateLog log) : IStateMachine, IAsyncDisposable
{
    private readonly Dictionary<string, Dictionary<OffsetMap, StoredOffset>> _connectors = new(StringComparer.Ordinal);
    private volatile bool _isLost;

    /// <summary>Raised if the topic was replaced. Running tasks then have offsets of another history.</summary>
    public event Action<ConnectException>? Lost;

    public StateLog Log => log;

    public Task StartAsync(CancellationToken cancellation) => log.StartAsync(this, cancellation);

    /// <summary>Reads a connector's latest offsets. A partition that was reset has null.</summary>
    public async Task<Dictionary<OffsetMap, OffsetMap?>> ReadAsync(string connector, CancellationToken cancellation)
    {
        await log.ReadToEndAsync(cancellation);
        if (_isLost)
            throw LostError();
        lock (_connectors)
            return _connectors.GetValueOrDefault(connector)?.ToDictionary(stored => stored.Key, stored => stored.Value.Offset) ?? [];
    }

    /// <summary>The records that store offsets. Each reuses the keys that its partition already has, because Java workers compare bytes.</summary>
    public List<StateEntry> EntriesFor(string connector, IEnumerable<KeyValuePair<OffsetMap, OffsetMap?>> offsets)
    {
        var entries = new List<StateEntry>();
        lock (_connectors)
        {
            foreach (var (partition, offset) in offsets)
            {
                var keys = _connectors.GetValueOrDefault(connector)?.GetValueOrDefault(partition)?.Keys
                    ?? [$"[{JavaJson.Quote(connector)},{JavaJson.Write(partition)}]"];
                entries.AddRange(keys.Select(key => new StateEntry(key, offset is null ? null : JavaJson.Write(offset))));
            }
        }
        return entries;
    }

    public async Task WriteAsync(string connector, IEnumerable<KeyValuePair<OffsetMap, OffsetMap?>> offsets, CancellationToken cancellation)
    {
        if (EntriesFor(connector, offsets) is { Count: > 0 } entries)
            await log.AppendAsync(entries, cancellation);
    }

    public void Apply(StateEntry entry, long offset)
    {
        var (connector, partition, value) = Parse(entry);
        lock (_connectors)
        {
            if (!_connectors.TryGetValue(connector, out var partitions))
                _connectors[connector] = partitions = [];
            var keys = partitions.GetValueOrDefault(partition)?.Keys ?? [];
            partitions[partition] = new StoredOffset(keys.Contains(entry.Key) ? keys : [.. keys, entry.Key], value);
        }
    }

    public void Publish()
    {
        // Readers see each record as soon as it is applied.
    }

    public void OnReplaced()
    {
        _isLost = true;
        Lost?.Invoke(LostError());
    }

    public ValueTask DisposeAsync() => log.DisposeAsync();

    private static ConnectException LostError() =>
        new("The offset topic was deleted or replaced. Restart the worker to continue from its current offsets.");

    private static (string Connector, OffsetMap Partition, OffsetMap? Offset) Parse(StateEntry entry)
    {
        try
        {
            var key = JsonElement.Parse(entry.Key);
            var value = JsonElement.Parse(entry.Value ?? "null");
            var partition = key[1].ValueKind == JsonValueKind.Null ? new OffsetMap() : JavaJson.ReadOffsetMap(key[1]);
            return (key[0].GetString() ?? "", partition, value.ValueKind == JsonValueKind.Null ? null : JavaJson.ReadOffsetMap(value));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or IndexOutOfRangeException)
        {
            throw new FormatException("The record is not a source offset.", error);
        }
    }

    private sealed record StoredOffset(string[] Keys, OffsetMap? Offset);
}
