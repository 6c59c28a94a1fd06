using System.Net;

namespace Platform.Api.Http.Middleware;

/// <summary>
/// Takes scheme, host and path prefix from what a reverse proxy says of the request that it got (Forwarded of RFC 7239, or the
/// X-Forwarded headers), so that addresses in answers lead back through the proxy. Nothing else depends on them. Whose word counts is a setting.
/// </summary>
internal sealed class PublicAddressMiddleware(RequestDelegate next, ApiOptions options)
{
    private const string Forwarded = "Forwarded";
    private const string Everybody = "*";

    private readonly bool _trustsAll = options.TrustedProxies?.Contains(Everybody) ?? options.Authentication == AuthenticationMethods.None;
    private readonly IPNetwork[] _proxies = [.. (options.TrustedProxies ?? []).Where(proxy => proxy != Everybody).Select(NetworkOf)];

    public Task InvokeAsync(HttpContext context)
    {
        if (_trustsAll || (context.Connection.RemoteIpAddress is { } from && _proxies.Any(proxy => proxy.Contains(Plain(from)))))
            TakeAddress(context.Request);
        return next(context);
    }

    private static IPNetwork NetworkOf(string text) =>
        IPNetwork.Parse(text.Contains('/', StringComparison.Ordinal) ? text : $"{text}/{(text.Contains(':', StringComparison.Ordinal) ? 128 : 32)}");

    // Ports that listen on all addresses see those of IPv4 within IPv6.
    private static IPAddress Plain(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    private static void TakeAddress(HttpRequest request)
    {
        if (First(request, "X-Forwarded-Prefix") is { } prefix && prefix.StartsWith('/'))
            request.PathBase = new PathString(prefix.TrimEnd('/')) + request.PathBase;
        var scheme = Element(request, "proto") ?? First(request, "X-Forwarded-Proto");
        if (scheme?.ToLowerInvariant() is "http" or "https")
            request.Scheme = scheme.ToLowerInvariant();
        if ((Element(request, "host") ?? HostOf(request)) is { } host && Uri.TryCreate($"{request.Scheme}://{host}/", UriKind.Absolute, out var url)
            && url.PathAndQuery == "/" && url.UserInfo.Length == 0)
            request.Host = new HostString(host);
    }

    private static string? HostOf(HttpRequest request)
    {
        var host = First(request, "X-Forwarded-Host");
        if (First(request, "X-Forwarded-Port") is not { } port || (host is not null && new HostString(host).Port is not null))
            return host;
        return (request.Scheme, port) is ("https", "443") or ("http", "80") ? host ?? request.Host.Host : $"{host ?? request.Host.Host}:{port}";
    }

    // Each proxy adds its own at the end: the first one is nearest to the client.
    private static string? First(HttpRequest request, string header) =>
        request.Headers.TryGetValue(header, out var values) && values.ToString().Split(',')[0].Trim() is { Length: > 0 } first ? first : null;

    private static string? Element(HttpRequest request, string name)
    {
        foreach (var pair in First(request, Forwarded)?.Split(';', StringSplitOptions.TrimEntries) ?? [])
        {
            if (pair.Split('=', 2) is [var key, var value] && key.Trim().Equals(name, StringComparison.OrdinalIgnoreCase))
                return value.Trim().Trim('"');
        }
        return null;
    }
}
