namespace Platform.Api.RestProxy.Queues.Webhooks;

/// <summary>The outcomes of a request, by what they reveal about the endpoint and the message.</summary>
internal enum PushOutcome
{
    Delivered,

    /// <summary>The endpoint works, and does not accept this message.</summary>
    Invalid,

    /// <summary>The endpoint responded with an error that it or the message may have caused.</summary>
    Failed,

    /// <summary>The application behind the endpoint did not respond. The message may have caused that.</summary>
    NoResponse,

    /// <summary>The endpoint is overloaded or in maintenance.</summary>
    Busy,

    /// <summary>No request could be sent.</summary>
    Unreachable,

    /// <summary>The endpoint wants no further requests.</summary>
    Gone,
}

internal readonly record struct PushResult(PushOutcome Outcome, string? Error = null, long? RetryAfterMs = null)
{
    /// <summary>True for HTTP 429. The limit may be that of the whole endpoint, or only concern some messages.</summary>
    public bool IsRateLimited { get; init; }

    public static PushOutcome OutcomeOf(int status) => status switch
    {
        >= 200 and < 300 => PushOutcome.Delivered,
        409 or 413 or 422 => PushOutcome.Invalid,
        410 => PushOutcome.Gone,
        429 or 503 => PushOutcome.Busy,
        408 or 502 or 504 => PushOutcome.NoResponse,
        // This includes 400, with which many endpoints reject every request while their secret is wrong.
        _ => PushOutcome.Failed,
    };
}
