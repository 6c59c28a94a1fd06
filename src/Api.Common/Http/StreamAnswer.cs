using Microsoft.Extensions.Hosting;

namespace Platform.Api.Http;

/// <summary>A request feature that is canceled when the request's password or token stops being valid.</summary>
internal sealed class CredentialLifetime(TimeSpan left, TimeProvider time) : CancellationTokenSource(left, time);

/// <summary>Answers that go on while somebody reads them.</summary>
internal static class StreamAnswer
{
    /// <summary>Proxies must neither cache nor buffer such an answer; nginx buffers unless a header forbids it.</summary>
    public static void SetStreamHeaders(this HttpResponse response, string contentType)
    {
        response.ContentType = contentType;
        response.Headers.CacheControl = "no-store";
        response.Headers["X-Accel-Buffering"] = "no";
    }

    /// <summary>
    /// For streams, uploads and long polls, which must not delay a shutdown or outlive their credentials. The caller
    /// disposes the result.
    /// </summary>
    public static CancellationTokenSource UntilAbortedOrStopping(this HttpContext context) =>
        CancellationTokenSource.CreateLinkedTokenSource(
            context.RequestAborted, context.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping,
            context.Features.Get<CredentialLifetime>()?.Token ?? default);

    /// <summary>Why <see cref="UntilAbortedOrStopping"/> has ended a request whose client is still there.</summary>
    public static ProblemException WhyStopped(this HttpContext context, string advice = "") =>
        context.Features.Get<CredentialLifetime>() is { IsCancellationRequested: true }
            ? new(40101, $"The credentials are no longer valid.{advice}")
            : new(50301, $"The REST proxy is shutting down.{advice}");

    /// <summary>Runs a wait that a shutdown ends early, without an error.</summary>
    public static async Task RunUntilStoppingAsync(this HttpContext context, Func<CancellationToken, Task> wait)
    {
        using var until = context.UntilAbortedOrStopping();
        try
        {
            await wait(until.Token);
        }
        catch (OperationCanceledException) when (until.IsCancellationRequested && !context.RequestAborted.IsCancellationRequested)
        {
            // The caller responds with what it has.
        }
    }
}
