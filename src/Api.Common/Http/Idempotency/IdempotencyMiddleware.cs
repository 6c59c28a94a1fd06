using System.Security.Cryptography;
using System.Text;

namespace Platform.Api.Http.Idempotency;

/// <summary>
/// A POST of the REST proxy that carries an Idempotency-Key is carried out once: a second one with the same key gets the
/// answer of the first, also when it comes while the first is under way. Answers are kept in this process for a while.
/// </summary>
internal sealed class IdempotencyMiddleware(RequestDelegate next, ApiOptions options)
{
    public const string Header = "Idempotency-Key";

    /// <summary>Set on an answer that is a repetition.</summary>
    public const string ReplayedHeader = "Idempotency-Replayed";

    /// <summary>Longest key.</summary>
    public const int MaxKeyChars = 255;

    /// <summary>A longer answer is not kept; a second request with its key is then refused.</summary>
    public const int MaxAnswerBytes = 1024 * 1024;

    private readonly AnswerCache _answers = new(options.Time, AnswerCache.DefaultMaxBytes);

    public Task InvokeAsync(HttpContext context)
    {
        string? key = context.Request.Headers[Header];
        return key is not null && HttpMethods.IsPost(context.Request.Method)
            && IsTakenBy(context.GetEndpoint()?.Metadata.GetMetadata<SurfaceMetadata>()?.Surface)
                ? OnceAsync(context, key) : next(context);
    }

    /// <summary>True for the surfaces whose POSTs may carry a key.</summary>
    public static bool IsTakenBy(Surface? surface) => surface is Surface.RestV2 or Surface.RestV3;

    private async Task OnceAsync(HttpContext context, string key)
    {
        if (key.Length is 0 or > MaxKeyChars)
            throw new ProblemException(StatusCodes.Status400BadRequest, $"{Header} must have 1 to {MaxKeyChars} characters.");
        var body = (await JsonBody.ReadAllAsync(context)).ToArray();
        context.Request.Body = new MemoryStream(body);
        // The credentials are part of the key, and secret: only a digest is kept.
        var own = new CachedAnswer(Digest(Encoding.UTF8.GetBytes(
            $"{context.Request.Path}\n{LoggedInAs.NameOf(context) ?? context.Request.Headers.Authorization}\n{key}")), Digest(body));
        var known = _answers.GetOrAdd(own);
        if (known == own)
            await FirstAsync(context, own);
        else if (known.RequestDigest != own.RequestDigest)
            throw new ProblemException(StatusCodes.Status422UnprocessableEntity,
                $"The {Header} was already used with a different body.");
        else
            await AgainAsync(context, known);
    }

    private async Task FirstAsync(HttpContext context, CachedAnswer own)
    {
        // A client that disconnects will retry with the same key, and must find the outcome. The body is already here, so
        // nothing depends on the client any longer.
        context.RequestAborted = CancellationToken.None;
        var output = context.Response.Body;
        using var copy = new AnswerCopy(output, MaxAnswerBytes);
        context.Response.Body = copy;
        var outcomes = new RecordOutcomes();
        context.Features.Set(outcomes);
        Answer? answer = null;
        try
        {
            await next(context);
            answer = new Answer(context.Response.StatusCode, context.Response.ContentType, copy.ToArray());
        }
        finally
        {
            context.Response.Body = output;
            // After a failure of the server the client may try again.
            _answers.Complete(own, answer,
                isKept: answer?.Status < StatusCodes.Status500InternalServerError && !outcomes.MayBeTriedAgain);
        }
    }

    private static async Task AgainAsync(HttpContext context, CachedAnswer known)
    {
        var answer = await known.Answer.WaitAsync(context.RequestAborted)
            ?? throw new ProblemException(StatusCodes.Status409Conflict,
                $"The first request with this {Header} failed; use another key.");
        if (answer.Body is null)
            throw new ProblemException(StatusCodes.Status409Conflict, $"The first request with this {Header} was executed, "
                + $"but its response exceeded the {MaxAnswerBytes} bytes that are cached. Use a new key for a new request.");
        context.Response.StatusCode = answer.Status;
        context.Response.ContentType = answer.ContentType;
        context.Response.Headers[ReplayedHeader] = "true";
        await context.Response.Body.WriteAsync(answer.Body, context.RequestAborted);
    }

    private static string Digest(ReadOnlySpan<byte> bytes) => Convert.ToHexString(SHA256.HashData(bytes));
}
