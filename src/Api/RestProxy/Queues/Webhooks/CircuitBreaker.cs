namespace Platform.Api.RestProxy.Queues.Webhooks;

/// <summary>
/// Tells an endpoint that is down from messages that fail. A failure uses up an attempt only if other messages show
/// that the endpoint works. It has no clock, and is thread-safe.
/// </summary>
internal sealed class CircuitBreaker
{
    /// <summary>This many different messages must fail for their first time, with no success in between.</summary>
    public const int FailuresToPause = 3;

    /// <summary>An endpoint that is too busy for one message this often, and takes others, has a problem with it.</summary>
    public const int FreeBusyResponses = 20;

    /// <summary>The delay after a 429 without Retry-After.</summary>
    public const int RateLimitBackoffMs = 1_000;

    public const int MinProbeIntervalMs = 100;
    public const int MaxProbeIntervalMs = 5_000;

    private const int MaxSuspects = 10_000;

    private readonly Lock _lock = new();

    // The messages that have failed, by id. Their next failure is not a sign of an outage.
    private readonly Dictionary<string, Suspect> _suspects = new(StringComparer.Ordinal);
    private int _firstFailures;
    private int _rateLimitedInARow;
    private int _probes;

    /// <summary>The last error while the endpoint seems to be down, even if too few messages failed to pause.</summary>
    public string? OutageError { get; private set; }

    /// <summary>True while only probes may be sent.</summary>
    public bool IsPaused { get; private set; }

    /// <summary>The time before which the endpoint wants no request.</summary>
    public long RetryAfterMs { get; private set; }

    /// <summary>The number of responses that showed the endpoint to work.</summary>
    public long Successes { get; private set; }

    /// <summary>A limit on the requests in flight. It is one after a pause with a set end, and doubles every second.</summary>
    public double ConcurrencyAt(long nowMs) =>
        RetryAfterMs == 0 ? double.PositiveInfinity : Math.Pow(2, Math.Max(nowMs - RetryAfterMs, 0) / TimeSpan.MillisecondsPerSecond);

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
            var suspect = RecordFailure(request, result.Outcome);
            _rateLimitedInARow += result.IsRateLimited ? 1 : 0;
            if (result is { Outcome: PushOutcome.Busy, RetryAfterMs: { } waitMs })
                PauseUntil(nowMs + waitMs, result.Error);
            else if (result.IsRateLimited && _rateLimitedInARow >= FailuresToPause)
                PauseUntil(nowMs + RateLimitBackoffMs, result.Error);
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
            if (!_suspects.TryGetValue(request.MessageId, out var suspect))
                return false;
            return outcome switch
            {
                PushOutcome.Failed => !IsPaused && (request.Attempt > 1 || Successes > suspect.AtFirstRequest),
                // It also counts in an outage, because the message may have caused that.
                PushOutcome.NoResponse => suspect.FollowsSuccess && suspect.Silences > 1,
                PushOutcome.Busy => suspect.FollowsSuccess && suspect.FailuresAmongSuccesses >= FreeBusyResponses,
                _ => false,
            };
        }
    }

    /// <summary>How often a message got no response. A probe with such a message could hang, or crash the endpoint.</summary>
    public int SilencesOf(string messageId)
    {
        lock (_lock)
            return _suspects.GetValueOrDefault(messageId).Silences;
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

    private Suspect RecordFailure(PushRequest request, PushOutcome outcome)
    {
        if (!_suspects.TryGetValue(request.MessageId, out var suspect))
        {
            if (_suspects.Count == MaxSuspects)
                _suspects.Clear();
            if (request.Attempt == 1)
                _firstFailures++;
            suspect = new Suspect { AtFirstRequest = request.SuccessesBefore, AtLastFailure = Successes };
        }
        suspect.Failures++;
        // A request that was not sent says nothing about its message.
        if (outcome != PushOutcome.Unreachable)
        {
            suspect.FollowsSuccess = Successes > suspect.AtLastFailure;
            suspect.AtLastFailure = Successes;
            suspect.FailuresAmongSuccesses += suspect.FollowsSuccess ? 1 : 0;
            suspect.Silences += outcome == PushOutcome.NoResponse ? 1 : 0;
        }
        return _suspects[request.MessageId] = suspect;
    }

    private void RecordSuccess(string messageId, long nowMs)
    {
        _suspects.Remove(messageId);
        _firstFailures = 0;
        _probes = 0;
        Successes++;
        _rateLimitedInARow = 0;
        // A request that was already in flight does not revoke a Retry-After.
        if (nowMs < RetryAfterMs)
            return;
        OutageError = null;
        IsPaused = false;
    }

    /// <summary>A message that has failed.</summary>
    /// <param name="Failures">All its failures.</param>
    /// <param name="Silences">Those without a response.</param>
    /// <param name="FailuresAmongSuccesses">Those that followed a success.</param>
    /// <param name="FollowsSuccess">Whether another message succeeded between its last two failures.</param>
    /// <param name="AtFirstRequest">The value of <see cref="Successes"/> when it was first sent.</param>
    /// <param name="AtLastFailure">That value at its last failure.</param>
    private record struct Suspect(
        int Failures, int Silences, int FailuresAmongSuccesses, bool FollowsSuccess, long AtFirstRequest, long AtLastFailure);
}

/// <summary>A request, with the value of <see cref="CircuitBreaker.Successes"/> when it was sent.</summary>
internal readonly record struct PushRequest(string MessageId, int Attempt, long SuccessesBefore);
