using Platform.Connect.Herding;

namespace Platform.Connect.Storage;

/// <summary>The status topic and its current content.</summary>
internal sealed class StatusStore(StateLog log) : IStateMachine, IAsyncDisposable
{
    private volatile ClusterStatus _current = ClusterStatus.Empty;
    private ClusterStatus _applied = ClusterStatus.Empty;

    /// <summary>Raised on the reader's thread after <see cref="Current"/> has changed.</summary>
    public event Action? Changed;

    public ClusterStatus Current => _current;

    public Task StartAsync(CancellationToken cancellation) => log.StartAsync(this, cancellation);

    /// <summary>Writes records and waits until <see cref="Current"/> includes them.</summary>
    public async Task WriteAsync(IReadOnlyList<StateEntry> entries, CancellationToken cancellation)
    {
        if (entries.Count == 0)
            return;
        await log.AppendAsync(entries, cancellation);
        await log.ReadToEndAsync(cancellation);
    }

    public void Apply(StateEntry entry, long offset) => _applied = _applied.Apply(entry);

    public void Publish()
    {
        _current = _applied;
        Changed?.Invoke();
    }

    // The workers write the statuses that the new topic lacks.
    public void OnReplaced() => _applied = ClusterStatus.Empty;

    public ValueTask DisposeAsync() => log.DisposeAsync();
}
