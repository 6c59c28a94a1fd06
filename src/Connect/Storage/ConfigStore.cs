using Platform.Connect.Herding;

namespace Platform.Connect.Storage;

/// <summary>The config topic and its current content.</summary>
internal sealed class ConfigStore(StateLog log) : IStateMachine, IAsyncDisposable
{
    /// <summary>Enough to cover the time between a read and the write that depends on it.</summary>
    private const int MaxRecentVersions = 256;

    private readonly Queue<(string Name, long Offset, ConnectorEntry? Connector)> _recent = new();
    private volatile ClusterConfig _current = ClusterConfig.Empty;
    private ClusterConfig _applied = ClusterConfig.Empty;
    private bool _isLoaded;

    /// <summary>Raised on the reader's thread after <see cref="Current"/> has changed.</summary>
    public event Action? Changed;

    /// <summary>Raised for a new record that sets the level of a logger on all workers (KIP-976).</summary>
    public event Action<string, string>? LoggerLevelChanged;

    /// <summary>Raised if the topic was deleted and created again. <see cref="Current"/> is then no longer its content.</summary>
    public event Action? Lost;

    public ClusterConfig Current => _current;

    public async Task StartAsync(CancellationToken cancellation)
    {
        await log.StartAsync(this, cancellation);
        _isLoaded = true;
    }

    public async Task<ClusterConfig> ReadAsync(CancellationToken cancellation)
    {
        await log.ReadToEndAsync(cancellation);
        return _current;
    }

    /// <summary>Writes records and waits until <see cref="Current"/> includes them. Returns the offset of the last one.</summary>
    public async Task<long> WriteAsync(IReadOnlyList<StateEntry> entries, CancellationToken cancellation)
    {
        var offset = await log.AppendAsync(entries, cancellation);
        await log.ReadToEndAsync(cancellation);
        return offset;
    }

    /// <summary>The versions of a connector that were written from one offset up to another, oldest first. A deletion is null.</summary>
    public List<ConnectorEntry?> VersionsBetween(string name, long from, long before)
    {
        lock (_recent)
            return [.. _recent.Where(version => version.Name == name && version.Offset >= from && version.Offset < before)
                .Select(version => version.Connector)];
    }

    public void Apply(StateEntry entry, long offset)
    {
        if (offset < _applied.Offset)
            Lost?.Invoke();
        _applied = _applied.Skip(offset);
        _applied = _applied.Apply(entry, offset);
        if (entry.Key.StartsWith(ConfigRecords.ConnectorPrefix, StringComparison.Ordinal))
            Remember(entry.Key[ConfigRecords.ConnectorPrefix.Length..], offset);
        if (_isLoaded && ConfigRecords.ReadLoggerLevel(entry) is var (logger, level))
            LoggerLevelChanged?.Invoke(logger, level);
    }

    public void Publish()
    {
        _current = _applied;
        Changed?.Invoke();
    }

    public void OnReplaced() => Lost?.Invoke();

    public ValueTask DisposeAsync() => log.DisposeAsync();

    private void Remember(string name, long offset)
    {
        lock (_recent)
        {
            _recent.Enqueue((name, offset, _applied.Connectors.GetValueOrDefault(name)));
            if (_recent.Count > MaxRecentVersions)
                _recent.Dequeue();
        }
    }
}
