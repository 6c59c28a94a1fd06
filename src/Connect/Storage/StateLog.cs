using Platform.Connect.Herding;

namespace Platform.Connect.Storage;

/// <summary>Builds state from the records of a <see cref="StateLog"/>. One thread at a time calls it.</summary>
internal interface IStateMachine
{
    /// <exception cref="FormatException">The record is malformed. The log skips it.</exception>
    void Apply(StateEntry entry, long offset);

    /// <summary>Makes the applied records visible. Records that were appended together usually become visible together.</summary>
    void Publish();

    /// <summary>Another topic has replaced the log. Its records follow, from the first one.</summary>
    void OnReplaced();
}

/// <summary>A log of keyed records: a compacted topic, or its replacement in a standalone worker. State changes only by reading the log,
/// also for a worker's own records.</summary>
internal abstract class StateLog : IAsyncDisposable
{
    /// <summary>Applies all existing records, and then new ones as they arrive.</summary>
    public abstract Task StartAsync(IStateMachine state, CancellationToken cancellation);

    /// <summary>Returns when every record that was written before the call is applied.</summary>
    public abstract Task ReadToEndAsync(CancellationToken cancellation);

    /// <summary>Writes records durably, and returns the offset of the last one.</summary>
    public abstract Task<long> AppendAsync(IReadOnlyList<StateEntry> entries, CancellationToken cancellation);

    public abstract ValueTask DisposeAsync();
}

/// <summary>A log that does not outlive the process.</summary>
internal class MemoryLog : StateLog
{
    private readonly Lock _lock = new();
    private IStateMachine? _state;
    private long _nextOffset;

    public override Task StartAsync(IStateMachine state, CancellationToken cancellation)
    {
        _state = state;
        Apply(Load());
        return Task.CompletedTask;
    }

    public override Task ReadToEndAsync(CancellationToken cancellation) => Task.CompletedTask;

    public override Task<long> AppendAsync(IReadOnlyList<StateEntry> entries, CancellationToken cancellation)
    {
        lock (_lock)
        {
            Save(entries);
            Apply(entries);
            return Task.FromResult(_nextOffset - 1);
        }
    }

    public override ValueTask DisposeAsync() => ValueTask.CompletedTask;

    protected virtual IReadOnlyList<StateEntry> Load() => [];

    protected virtual void Save(IReadOnlyList<StateEntry> entries)
    {
    }

    private void Apply(IReadOnlyList<StateEntry> entries)
    {
        foreach (var entry in entries)
            _state!.Apply(entry, _nextOffset++);
        _state!.Publish();
    }
}
