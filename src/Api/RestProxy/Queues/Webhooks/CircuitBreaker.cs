namespace Platform.Api.RestProxy.Queues.Webhooks;

/// <summary>
/// Tells an endpoint that is down from messages that fail. An outage pauses the webhook and costs no attempts, while a
/// failing message uses up its own attempts and pauses nothing. It has no clock, and is thread-safe.
/// </summary>
internal sealed class CircuitBreaker
{
    /// <summary>This many different messages must fail for their first time, with no success in between.</summary>
    public const int FailuresToPause = 3;

    public const int MinProbeIntervalMs = 100;
    public const int MaxProbeIntervalMs = 5_000;

    private const int MaxSuspects = 10_000;

    private readonly Lock _lock = new();

    // The number of failures of each message that has failed. Its next failure is no sign of an outage.
    private readonly Dictionary<string, int> _suspects = new(StringComparer.Ordinal);
    private int _firstFailures;
    private int _probes;

    /// <summary>The last error while the webhook is paused, and null otherwise.</summary>
    public string? PauseCause { get; private set; }

    public bool IsPaused => PauseCause is not null;

    /// <summary>The time before which the endpoint wants no request.</summary>
    public long RetryAfterMs { get; private set; }

    /// <summary>The number of responses that showed the endpoint to work.</summary>
    public long Successes { get; private set; }

    public void PauseUntil(long untilMs, string? cause)
    {
        lock (_lock)
        {
            RetryAfterMs = Math.Max(RetryAfterMs, untilMs);
            PauseCause = cause;
        }
    }

    public void Record(string messageId, int attempt, PushResult result, long nowMs)
    {
        lock (_lock)
        {
            if (result.Outcome is PushOutcome.Delivered or PushOutcome.Invalid)
            {
                RecordSuccess(messageId, nowMs);
                return;
            }
            if (_suspects.Count == MaxSuspects)
                _suspects.Clear();
            var failures = _suspects[messageId] = _suspects.GetValueOrDefault(messageId) + 1;
            if (failures == 1 && attempt == 1)
                _firstFailures++;
            if (result is { Outcome: PushOutcome.Busy, RetryAfterMs: { } waitMs })
                PauseUntil(nowMs + waitMs, result.Error);
            else if (IsPaused || _firstFailures >= FailuresToPause || result.Outcome == PushOutcome.Unreachable)
                PauseCause = result.Error;
        }
    }

    /// <summary>Decides whether a failure uses up an attempt. Call it once an outage has had time to show.</summary>
    /// <param name="outcome">The failure.</param>
    /// <param name="successesBefore">The value of <see cref="Successes"/> when the request failed.</param>
    public bool CountsAsAttempt(PushOutcome outcome, long successesBefore) => outcome switch
    {
        PushOutcome.Invalid => true,
        PushOutcome.Failed => !IsPaused,
        PushOutcome.NoResponse => !IsPaused && Successes > successesBefore,
        _ => false,
    };

    /// <summary>The delay of a message whose failure did not count.</summary>
    public long BackoffOf(string messageId)
    {
        lock (_lock)
            return Doubled(_suspects.GetValueOrDefault(messageId));
    }

    public long NextProbeDelayMs()
    {
        lock (_lock)
            return Doubled(_probes++);
    }

    private static long Doubled(int times) => (long)Math.Min(MaxProbeIntervalMs, Math.ScaleB(MinProbeIntervalMs, times));

    private void RecordSuccess(string messageId, long nowMs)
    {
        _suspects.Remove(messageId);
        _firstFailures = 0;
        _probes = 0;
        Successes++;
        // A request that was already in flight does not revoke a Retry-After.
        if (nowMs >= RetryAfterMs)
            PauseCause = null;
    }
}
