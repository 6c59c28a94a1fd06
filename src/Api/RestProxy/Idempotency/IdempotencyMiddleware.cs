using Platform.Api.Http;
using Platform.Client;

namespace Platform.Api.RestProxy.Idempotency;

/// <summary>Marks a POST that does not need the middleware's claim on its Idempotency-Key.</summary>
/// <param name="HasEffect">True if the endpoint claims the key itself, with a plan. False if it only reads.</param>
internal sealed record OwnIdempotency(bool HasEffect)
{
    public static readonly OwnIdempotency WithPlan = new(HasEffect: true);
    public static readonly OwnIdempotency ReadOnly = new(HasEffect: false);
}

/// <summary>Runs a POST with an Idempotency-Key once in the cluster, and sends its response to every retry (ADR 36).</summary>
internal sealed class IdempotencyMiddleware(RequestDelegate next, IServiceProvider services, ILogger<IdempotencyMiddleware> logger)
{
    public const string Header = "Idempotency-Key";

    /// <summary>The text of the OpenAPI documents.</summary>
    public const string Description =
        "Requests with the same key take effect once, through any REST proxy, and all receive the response of the first. "
        + "A key holds for idempotency.key.lifetime.ms, by default ten minutes.";

    public const int MaxKeyChars = 255;

    /// <summary>A longer response is not stored.</summary>
    public const int MaxResponseBytes = 1024 * 1024;

    /// <summary>How long a retry waits for a first request that it cannot complete itself.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    private IdempotencyLog? _log;

    // Resolved late, so that a proxy that gets no keys has no connections for them.
    private IdempotencyLog Log => _log ??= services.GetRequiredService<IdempotencyLog>();

    public Task InvokeAsync(HttpContext context)
    {
        string? key = context.Request.Headers[Header];
        if (key is null || !HttpMethods.IsPost(context.Request.Method) || context.GetEndpoint() is not { } endpoint)
            return next(context);
        var own = endpoint.Metadata.GetMetadata<OwnIdempotency>();
        if (!IsTakenBy(endpoint.Metadata.GetMetadata<SurfaceMetadata>()?.Surface) || own is { HasEffect: false })
            return next(context);
        // The IETF draft puts the key in quotes, and most clients do not.
        return RunOnceAsync(context, key is ['"', .. var quoted, '"'] ? quoted : key, hasPlan: own is not null);
    }

    /// <summary>True for the surfaces whose POSTs may carry a key.</summary>
    public static bool IsTakenBy(Surface? surface) => surface is Surface.RestV2 or Surface.RestV3;

    private async Task RunOnceAsync(HttpContext context, string key, bool hasPlan)
    {
        if (key.Length is 0 or > MaxKeyChars)
            throw new ProblemException(StatusCodes.Status400BadRequest, $"{Header} must have 1 to {MaxKeyChars} characters.");
        var takesAnyBody = context.GetEndpoint()?.Metadata.GetMetadata<TakesAnyBody>() is not null;
        var body = (await (takesAnyBody ? JsonBody.ReadBytesAsync(context, isText: false) : JsonBody.ReadAllAsync(context))).ToArray();
        context.Request.Body = new MemoryStream(body);
        await Log.OpenAsync();
        if (Log.IsLocal)
            context.Response.Headers[ExtensionHeaders.IdempotencyScope] = "process";
        var request = KeyedRequest.Create(Log, context, key, body);
        try
        {
            if (request.State is not { IsComplete: true })
            {
                await (hasPlan ? RunWithPlanAsync(context, request) : RunWithoutPlanAsync(context, request));
                return;
            }
        }
        catch (KeyCompletedException)
        {
            // A concurrent request with this key was faster.
        }
        await ReplayAsync(context, request);
    }

    // The response does not wait until it is stored: a retry that does not find it follows the plan again.
    private async Task RunWithPlanAsync(HttpContext context, KeyedRequest request)
    {
        context.Features.Set(request);
        context.Response.OnStarting(() =>
        {
            if (request is { HasClaim: true, OwnsClaim: false })
                context.Response.Headers[ExtensionHeaders.IdempotencyReplayed] = "true";
            return Task.CompletedTask;
        });
        var response = await RunEndpointAsync(context);
        if (request.OnResponseStored is not null && response.Body is not null)
            _ = TryStoreAsync(request, response);
    }

    private async Task RunWithoutPlanAsync(HttpContext context, KeyedRequest request)
    {
        await ClaimOrWaitAsync(request, context.RequestAborted);
        StoredResponse response;
        try
        {
            response = await RunEndpointAsync(context);
        }
        catch
        {
            await Background.WhenEnded(request.ReleaseAsync());
            throw;
        }
        if (response.Status < StatusCodes.Status500InternalServerError)
            await TryStoreAsync(request, response);
        else
            await Background.WhenEnded(request.ReleaseAsync());
    }

    private static async Task ClaimOrWaitAsync(KeyedRequest request, CancellationToken cancellation)
    {
        while (request.TryJoinClaim() || !await request.TryClaimAsync<object>(plan: null))
        {
            if (request.HasClaim && !await request.WaitForChangeAsync(MaxWait, cancellation))
            {
                throw new ProblemException(40901, $"The first request with this {Header} is still running, or its REST proxy "
                    + "has failed. Check whether it took effect. If it did not, send it with a new key.");
            }
        }
    }

    private async Task<StoredResponse> RunEndpointAsync(HttpContext context)
    {
        // A client that disconnects will retry with the same key, and must find the outcome.
        context.RequestAborted = CancellationToken.None;
        var response = context.Response;
        var output = response.Body;
        using var copy = new AnswerCopy(output, MaxResponseBytes);
        response.Body = copy;
        try
        {
            await next(context);
            return new StoredResponse(response.StatusCode, response.ContentType, copy.ToArray(), response.Headers.Location);
        }
        finally
        {
            response.Body = output;
        }
    }

    private async Task TryStoreAsync(KeyedRequest request, StoredResponse response)
    {
        try
        {
            await request.StoreResponseAsync(response);
            request.OnResponseStored?.Invoke();
        }
        catch (Exception error) when (error is KafkaException or ObjectDisposedException)
        {
            logger.ResponseNotStored(error);
        }
    }

    private static async Task ReplayAsync(HttpContext context, KeyedRequest request)
    {
        var state = request.State
            ?? throw new ProblemException(40901, $"The {Header} has just expired. Its request was completed.");
        var stored = await request.ReadResponseAsync(state);
        if (stored.Body is null)
        {
            throw new ProblemException(StatusCodes.Status409Conflict, $"The first request with this {Header} was executed, "
                + $"but its response exceeded the {MaxResponseBytes} bytes that are stored. Use a new key for a new request.");
        }
        context.Response.StatusCode = stored.Status;
        context.Response.ContentType = stored.ContentType;
        context.Response.Headers.Location = stored.Location;
        context.Response.Headers[ExtensionHeaders.IdempotencyReplayed] = "true";
        if (stored.Body.Length > 0)
            await context.Response.Body.WriteAsync(stored.Body, context.RequestAborted);
    }
}

internal static partial class IdempotencyMessages
{
    [LoggerMessage(LogLevel.Warning, "The response to a request with an Idempotency-Key could not be stored")]
    public static partial void ResponseNotStored(this ILogger logger, Exception error);
}
