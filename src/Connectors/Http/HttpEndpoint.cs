using System.Net.Http.Headers;
using Platform.Client;
using Platform.Client.Security;
using Platform.Client.Security.Sasl;

namespace Platform.Connectors.Http;

/// <summary>Sends the requests of an HTTP sink with its headers and credentials.</summary>
internal sealed class HttpEndpoint(PluginContext context, HttpPlan plan) : IDisposable
{
    private const string ContentType = "Content-Type";

    private readonly HttpTarget _target = new(context, plan.Url.Server, HttpPlan.TlsPrefix, plan.Timeout);
    private TokenEndpoint? _tokens;

    public string Origin => _target.Origin;

    public async Task<HttpResult> SendAsync(string url, byte[]? body, CancellationToken cancellation)
    {
        var result = await SendOnceAsync(url, body, cancellation);
        if (result.Status != 401 || _tokens is null)
            return result;
        // The server may revoke a token before it expires.
        _tokens = null;
        return await SendOnceAsync(url, body, cancellation);
    }

    public void Dispose() => _target.Dispose();

    private async Task<HttpResult> SendOnceAsync(string url, byte[]? body, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Delete : plan.Method, url);
        if (body is not null)
            request.Content = new ByteArrayContent(body);
        foreach (var (name, value) in plan.Headers)
            HttpPlan.TryAdd(request, name, value);
        if (request.Content is { Headers: var headers } && !headers.NonValidated.Contains(ContentType))
            headers.TryAddWithoutValidation(ContentType, plan.IsJson ? "application/json" : "text/plain; charset=utf-8");
        if ((plan.OAuth is { } client ? await BearerAsync(client, cancellation) : plan.Authorization) is { } authorization)
            request.Headers.Authorization = authorization;
        return await _target.SendAsync(request, cancellation);
    }

    private async Task<AuthenticationHeaderValue> BearerAsync(OAuthClient client, CancellationToken cancellation)
    {
        _tokens ??= new(client.TokenUrl, client.Id, client.Secret, client.Scope, new IdentityProviderHttp([], context.Time), context.Time);
        try
        {
            return new("Bearer", await _tokens.TokenAsync(cancellation));
        }
        catch (KafkaException error)
        {
            throw new RetriableException($"The OAuth token request failed: {error.Message}", error);
        }
    }
}
