namespace Platform.Api.RestProxy.Queues.Webhooks;

/// <summary>
/// Tells an endpoint that is down from messages that fail. A failure uses up an attempt only if other messages show
/// that the endpoint works. It has no clock, and is thread-safe.
/// </summary>
internal sealed class CircuitBreaker
{
    /// <summary>This many different messages must fail for their first time, with no success in between.</summary>
    public const int FailuresToPause = 3;

    public const int MinProbeIntervalMs = 100;
    public const int MaxProbeIntervalMs = 5_000;

    private const int MaxSuspects = 10_000;

    private readonly Lock _lock = new();

    // The messages that have failed, by id. Their next failure is not a sign of an outage.
    private readonly Dictionary<string, Suspect> _suspects = new(StringComparer.Ordinal);
    private int _firstFailures;
    private int _probes;

    /// <summary>The last error while the endpoint seems to be down, even if too few messages failed to pause.</summary>
    public string? OutageError { get; private set; }

    /// <summary>True while only probes may be sent.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>The time before which the endpoint wants no request.</summary>
    public long RetryAfterMs { get; private set; }

    /// <summary>The number of responses that showed the endpoint to work.</summary>
    public long Successes { get; private set; }

    public void PauseUntil(long untilMs, string? cause)
    {
        lock (_lock)
        {
            RetryAfterMs = Math.Max(RetryAfterMs, untilMs);
            OutageError = cause;
            IsPaused = true;
        }
    }

    public void Record(PushRequest request, PushResult result, long nowMs)
    {
        lock (_lock)
        {
            if (result.Outcome is PushOutcome.Delivered or PushOutcome.Invalid)
            {
                RecordSuccess(request.MessageId, nowMs);
                return;
            }
            var suspect = RecordFailure(request);
            if (result is { Outcome: PushOutcome.Busy, RetryAfterMs: { } waitMs })
                PauseUntil(nowMs + waitMs, result.Error);
            else if (IsPaused || _firstFailures >= FailuresToPause || result.Outcome == PushOutcome.Unreachable)
                PauseUntil(0, result.Error);
            else if (suspect.Failures > 1 && request.Attempt == 1 && Successes == suspect.AtFirstRequest)
                OutageError = result.Error;
        }
    }

    /// <summary>Decides whether a failure uses up an attempt. Call it once an outage has had time to show.</summary>
    public bool CountsAsAttempt(PushRequest request, PushOutcome outcome)
    {
        if (outcome == PushOutcome.Invalid)
            return true;
        lock (_lock)
        {
            if (IsPaused || !_suspects.TryGetValue(request.MessageId, out var suspect))
                return false;
            if (outcome == PushOutcome.Failed)
                return request.Attempt > 1 || Successes > suspect.AtFirstRequest;
            return outcome == PushOutcome.NoResponse && Successes > suspect.AtPreviousFailure;
        }
    }

    /// <summary>The delay of a message whose failure did not count.</summary>
    public long BackoffOf(string messageId)
    {
        lock (_lock)
            return Doubled(_suspects.GetValueOrDefault(messageId).Failures);
    }

    public long NextProbeDelayMs()
    {
        lock (_lock)
            return Doubled(_probes++);
    }

    private static long Doubled(int times) =>
        (long)Math.Min(MaxProbeIntervalMs, Math.ScaleB(MinProbeIntervalMs, times));

    private Suspect RecordFailure(PushRequest request)
    {
        if (_suspects.TryGetValue(request.MessageId, out var known))
        {
            return _suspects[request.MessageId] =
                new Suspect(known.Failures + 1, known.AtFirstRequest, known.AtLastFailure, Successes);
        }
        if (_suspects.Count == MaxSuspects)
            _suspects.Clear();
        if (request.Attempt == 1)
            _firstFailures++;
        return _suspects[request.MessageId] = new Suspect(1, request.SuccessesBefore, Successes, Successes);
    }

    private void RecordSuccess(string messageId, long nowMs)
    {
        _suspects.Remove(messageId);
        _firstFailures = 0;
        _probes = 0;
        Successes++;
        // A request that was already in flight does not revoke a Retry-After.
        if (nowMs < RetryAfterMs)
            return;
        OutageError = null;
        IsPaused = false;
    }

    /// <summary>The failures of a message, and the value of <see cref="Successes"/> at three points in time.</summary>
    private readonly record struct Suspect(
        int Failures, long AtFirstRequest, long AtPreviousFailure, long AtLastFailure);
}

/// <summary>A request, with the value of <see cref="CircuitBreaker.Successes"/> when it was sent.</summary>
internal readonly record struct PushRequest(string MessageId, int Attempt, long SuccessesBefore);
