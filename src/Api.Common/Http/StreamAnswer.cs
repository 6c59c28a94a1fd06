using Microsoft.Extensions.Hosting;

namespace Platform.Api.Http;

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

    /// <summary>For streams and long polls, which must not delay a shutdown. The caller disposes the result.</summary>
    public static CancellationTokenSource UntilAbortedOrStopping(this HttpContext context) =>
        CancellationTokenSource.CreateLinkedTokenSource(
            context.RequestAborted, context.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);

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
