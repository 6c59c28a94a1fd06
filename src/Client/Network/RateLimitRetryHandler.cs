using System.Net;

namespace Platform.Client.Network;

/// <summary>Retries a request that a rate limit rejected. The server has not run it, so a POST is safe too.</summary>
internal sealed class RateLimitRetryHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private const int MaxRetries = 10;
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(5);

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        for (var retry = 0; ; retry++)
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (response.StatusCode != HttpStatusCode.TooManyRequests || retry == MaxRetries)
                return response;
            // A broker's quota also gives 429, but without this header, and possibly after some statements have run.
            if (response.Headers.RetryAfter?.Delta is not { } backoff || backoff > MaxBackoff)
                return response;
            response.Dispose();
            await Task.Delay(backoff, TimeProvider.System, cancellationToken);
        }
    }
}
