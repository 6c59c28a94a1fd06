using Platform.Connect.Configuration;
using Platform.Connect.Plugins;

namespace Platform.Connect.Tasks;

/// <summary>Decides whether a task repeats a call after a <see cref="RetriableException"/>, and how long it waits.</summary>
/// <param name="setup">The connector or task.</param>
/// <param name="counters">Counts the retries.</param>
/// <param name="report">Gets the cause of each retry for the task's status, and null once a call succeeds.</param>
internal sealed class Retrier(ConnectorSetup setup, TaskCounters counters, Action<string?> report)
{
    private const int MaxDoublings = 30;

    private readonly RetryPolicy _policy = setup.Connector.Retries(setup.Config);
    private readonly long _timeoutMs = setup.Config.Get(ConnectorKeys.RetryTimeoutMs);
    private readonly long _maxDelayMs = setup.Config.Get(ConnectorKeys.RetryMaxDelayMs);
    private int _retries;
    private long _firstFailureAtMs;

    /// <summary>Returns how long to wait before the next attempt.</summary>
    /// <exception cref="ConnectException">No retry is left. <c>errors.tolerance</c> does not apply: an outage must not skip records.</exception>
    public TimeSpan OnFailure(RetriableException error)
    {
        var nowMs = setup.Worker.Time.SteadyMs();
        if (error.HasProgress)
            _retries = 0;
        if (_retries == 0)
            _firstFailureAtMs = nowMs;
        var hasRetryLeft = _policy.MaxRetries < 0 || _retries < _policy.MaxRetries;
        var hasTimeLeft = _timeoutMs < 0 || nowMs - _firstFailureAtMs < _timeoutMs;
        if (!hasRetryLeft && !hasTimeLeft)
            throw new ConnectException($"{error.Message} (gave up after {_retries} retries)", error);

        var doubledMs = _policy.InitialBackoff.TotalMilliseconds * Math.Pow(2, Math.Min(_retries, MaxDoublings));
        var backoffMs = (long)Math.Min(doubledMs, Math.Min(_policy.MaxBackoff.TotalMilliseconds, _maxDelayMs));
        _retries++;
        counters.Retries++;
        setup.Logger.LogWarning("Retry {Retry} in {BackoffMs} ms: {Reason}", _retries, backoffMs, error.Message);
        report($"Retry {_retries}: {error.Message}");
        return TimeSpan.FromMilliseconds(backoffMs);
    }

    public Task BackOffAsync(RetriableException error, CancellationToken cancellation) => Task.Delay(OnFailure(error), setup.Worker.Time, cancellation);

    public void OnSuccess()
    {
        if (_retries == 0)
            return;
        _retries = 0;
        report(null);
    }

    public async ValueTask<T> RunAsync<T>(Func<ValueTask<T>> call, CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                var result = await call();
                OnSuccess();
                return result;
            }
            catch (RetriableException error)
            {
                await BackOffAsync(error, cancellation);
            }
        }
    }

    public async ValueTask RunAsync(Func<ValueTask> call, CancellationToken cancellation) => await RunAsync(async () =>
    {
        await call();
        return true;
    }, cancellation);

    /// <summary>Creates and starts a task. Each attempt gets a new instance.</summary>
    public ValueTask<T> StartAsync<T>(Func<T> create, Func<T, ValueTask> start, CancellationToken cancellation) where T : IAsyncDisposable =>
        RunAsync(() => StartOrDisposeAsync(create(), start), cancellation);

    private static async ValueTask<T> StartOrDisposeAsync<T>(T task, Func<T, ValueTask> start) where T : IAsyncDisposable
    {
        try
        {
            await start(task);
            return task;
        }
        catch
        {
            await task.DisposeAsync();
            throw;
        }
    }
}
