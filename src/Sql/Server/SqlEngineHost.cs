using Platform.Sql.Engine;

namespace Platform.Sql.Server;

/// <summary>Starts the engine for its first use, so a process that runs no SQL does not load it. A failed start is repeated by the next request.</summary>
internal sealed class SqlEngineHost(Func<CancellationToken, Task<SqlEngineOptions>> options) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _lock = new();
    private Task<SqlEngine>? _engine;

    public bool WasRequested => Volatile.Read(ref _engine) is not null;

    public Task<SqlEngine> GetAsync(CancellationToken cancellation)
    {
        lock (_lock)
        {
            if (_engine is null or { IsFaulted: true })
                _engine = Task.Run(StartAsync, CancellationToken.None);
            return _engine.WaitAsync(cancellation);
        }
    }

    public async Task BeginShutdownAsync()
    {
        await _stop.CancelAsync();
        if (await StartedAsync() is { } engine)
            await engine.BeginShutdownAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        if (await StartedAsync() is { } engine)
            await engine.DisposeAsync();
    }

    private async Task<SqlEngine> StartAsync() => await SqlEngine.StartAsync(await options(_stop.Token), _stop.Token);

    private async Task<SqlEngine?> StartedAsync()
    {
        if (_engine is not { } starting)
            return null;
        await Client.Background.WhenEnded(starting);
        return starting.IsCompletedSuccessfully ? starting.Result : null;
    }
}
