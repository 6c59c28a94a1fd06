using System.Net;
using System.Net.Sockets;
using Platform.Api.Http;
using Platform.Api.RestProxy.Queues.State;

namespace Platform.Api.RestProxy.Queues.Webhooks;

/// <summary>Posts to one webhook's endpoint. It connects only to addresses that the allow-list has.</summary>
internal sealed class WebhookClient(WebhookDefinition webhook, WebhookTargets targets, TimeProvider time) : IDisposable
{
    public const long MaxRetryAfterMs = TimeSpan.MillisecondsPerHour;

    // A new connection resolves the host name again.
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(2);

    private readonly Uri _url = new(webhook.Url);
    private readonly WebhookSigner _signer = new(webhook);
    private readonly List<(string Name, string Value)> _headers = webhook.SplitHeaders();
    private readonly HttpMessageInvoker _pooled = NewInvoker(webhook, targets, ConnectionLifetime);
    private readonly HttpMessageInvoker _unpooled = NewInvoker(webhook, targets, TimeSpan.Zero);

    // An HTTP/1.0 server closes each connection without saying so.
    private volatile bool _closesConnections;

    /// <summary>The allowed addresses of a URL's host.</summary>
    /// <exception cref="ProblemException">It has none.</exception>
    public static async Task<IPAddress[]> ResolveAsync(Uri url, WebhookTargets targets, CancellationToken cancellation)
    {
        var host = url.IdnHost;
        var resolved = targets.IsEmpty ? [] : await LookUpAsync(host, cancellation);
        var allowed = Array.FindAll(resolved, address => targets.Allows(host, address));
        if (allowed.Length > 0)
            return allowed;
        throw new ProblemException(40320, $"Webhooks may not connect to {host}. An operator must add it to the REST "
            + $"proxy's {WebhookTargets.ConfigName}; a private address must be listed as an address or a network.");
    }

    public async Task<PushResult> PostAsync(WebhookRequest message, CancellationToken cancellation)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(webhook.TimeoutMs);
        try
        {
            return await SendAsync(_closesConnections ? _unpooled : _pooled, message, timeout.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return new(PushOutcome.NoResponse, $"The endpoint did not respond within {webhook.TimeoutMs} ms.");
        }
        catch (HttpRequestException error)
        {
            var isTls = error.HttpRequestError == HttpRequestError.SecureConnectionError;
            var step = isTls ? "TLS handshake" : "connection";
            return IsUnsent(error)
                ? new(PushOutcome.Unreachable, $"The {step} failed: {error.GetBaseException().Message}")
                : NoValidResponse(error);
        }
    }

    public void Dispose()
    {
        _pooled.Dispose();
        _unpooled.Dispose();
    }

    // A redirect or an HTTP proxy would reach an address that was not checked.
    private static HttpMessageInvoker NewInvoker(
        WebhookDefinition webhook, WebhookTargets targets, TimeSpan lifetime) =>
        new(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,
            // A request continues the trace of its record.
            ActivityHeadersPropagator = null,
            PooledConnectionLifetime = lifetime,
            ConnectTimeout = TimeSpan.FromMilliseconds(webhook.TimeoutMs),
            ConnectCallback = (context, cancellation) =>
                ConnectAsync(context.InitialRequestMessage.RequestUri!, targets, cancellation),
        });

    private static bool IsUnsent(HttpRequestException error) => error.HttpRequestError
        is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
        or HttpRequestError.SecureConnectionError;

    private static PushResult NoValidResponse(HttpRequestException error) =>
        new(PushOutcome.NoResponse, $"The endpoint sent no valid response ({error.HttpRequestError}).");

    private async Task<PushResult> SendAsync(HttpMessageInvoker http, WebhookRequest message, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, _url) { Content = new ByteArrayContent(message.Body) };
        request.Content.Headers.TryAddWithoutValidation("Content-Type", message.ContentType);
        foreach (var (name, value) in _headers.Concat(message.Headers))
            request.Headers.TryAddWithoutValidation(name, value);
        if (!request.Headers.NonValidated.Contains("User-Agent"))
            request.Headers.TryAddWithoutValidation("User-Agent", "Platform-Webhooks");
        _signer.Sign(request, message.Id, message.Body, time.GetUtcNow());
        try
        {
            using var response = await http.SendAsync(request, cancellation);
            _closesConnections = response.Version == HttpVersion.Version10;
            return ResultOf(response);
        }
        catch (HttpRequestException error) when (http == _pooled && !IsUnsent(error))
        {
            return await ResendAsync(message, error, cancellation);
        }
    }

    // The endpoint may have closed an idle connection just then. If it is gone now, the message may have crashed it.
    private async Task<PushResult> ResendAsync(WebhookRequest message, HttpRequestException first, CancellationToken cancellation)
    {
        try
        {
            return await SendAsync(_unpooled, message, cancellation);
        }
        catch (HttpRequestException error) when (IsUnsent(error))
        {
            return NoValidResponse(first);
        }
    }

    private PushResult ResultOf(HttpResponseMessage response)
    {
        var status = (int)response.StatusCode;
        var outcome = PushResult.OutcomeOf(status);
        if (outcome == PushOutcome.Delivered)
            return new(outcome);
        var hint = status is >= 300 and < 400 ? " Redirects are not followed." : "";
        var wait = response.Headers.RetryAfter?.Delta ?? (response.Headers.RetryAfter?.Date - time.GetUtcNow());
        long? waitMs = wait is null ? null : Math.Clamp((long)wait.Value.TotalMilliseconds, 0, MaxRetryAfterMs);
        return new(outcome, $"The endpoint responded with HTTP {status}.{hint}", waitMs)
        {
            IsRateLimited = response.StatusCode == HttpStatusCode.TooManyRequests,
        };
    }

    private static async Task<IPAddress[]> LookUpAsync(string host, CancellationToken cancellation)
    {
        if (IPAddress.TryParse(host, out var address))
            return [address];
        try
        {
            return await Dns.GetHostAddressesAsync(host, cancellation);
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            throw ProblemException.Invalid($"The host name {host} cannot be resolved: {error.Message}");
        }
    }

    // The socket gets the checked addresses, because a second lookup could return others.
    private static async ValueTask<Stream> ConnectAsync(Uri url, WebhookTargets targets, CancellationToken cancellation)
    {
        var addresses = await ResolveAsync(url, targets, cancellation);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, url.Port, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
