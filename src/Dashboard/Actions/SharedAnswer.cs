namespace Platform.Dashboard.Actions;

/// <summary>
/// Something beyond the snapshot that people watch: it is asked for only while somebody looks, and then once in an interval however many do.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="interval">Time between two questions.</param>
/// <param name="request">Returns the response, or an error message.</param>
public sealed class SharedAnswer<T>(TimeProvider time, TimeSpan interval, Func<ClusterCommands, Task<(T? Value, string? Error)>> request)
    where T : class
{
    /// <summary>Intervals after which an answer is too old to be shown to whoever comes by.</summary>
    private const int IntervalsToLive = 3;

    private readonly Lock _lock = new();
    private Task _asking = Task.CompletedTask;
    private long? _askedAt;
    private long _answeredAt;

    /// <summary>For a request to the brokers. <paramref name="what"/> completes the sentence "Could not ...".</summary>
    public SharedAnswer(TimeProvider time, TimeSpan interval, string what, Func<AdminClient, CancellationToken, Task<T>> question)
        : this(time, interval, commands => commands.AskAsync(what, question))
    {
    }

    /// <summary>The latest answer, and why there is no newer one; neither before the first.</summary>
    public (T? Value, string? Error) Latest { get; private set; }

    /// <summary>Has it asked for again when that is due. Completes when it is answered.</summary>
    public Task LookAsync(ClusterCommands commands)
    {
        lock (_lock)
        {
            var age = _askedAt is { } at ? time.GetElapsedTime(at) : TimeSpan.MaxValue;
            if (!_asking.IsCompleted || age < interval)
                return _asking;
            if (_askedAt is not null && time.GetElapsedTime(_answeredAt) > interval * IntervalsToLive)
                Latest = default;
            _askedAt = time.GetTimestamp();
            return _asking = AskAsync(commands);
        }
    }

    /// <summary>Has the next look ask at once, since something was changed.</summary>
    public void Forget()
    {
        lock (_lock)
            _askedAt = null;
    }

    // A broker that is away for a moment must not take away what people read.
    private async Task AskAsync(ClusterCommands commands)
    {
        var (value, error) = await request(commands);
        _answeredAt = time.GetTimestamp();
        Latest = (value ?? Latest.Value, error);
    }
}
