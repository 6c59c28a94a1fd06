using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Extensions;

namespace Platform.Api.Http;

/// <summary>The base URL of an OpenAPI document. Both ports serve every document, but only one port serves its operations.</summary>
internal static class ServerAddress
{
    /// <summary>The URL by which the client of a request reaches a surface, without a trailing slash.</summary>
    public static string Of(HttpContext context, Surface? surface)
    {
        var request = context.Request;
        var host = request.Host;
        var addresses = context.RequestServices.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses;
        if (surface is not null && addresses is { Count: > 1 })
        {
            // The registry's port is bound first.
            var registry = new Uri(addresses.First()).Port;
            var rest = new Uri(addresses.Last()).Port;
            // Any other port belongs to a reverse proxy.
            if (host.Port == registry || host.Port == rest)
                host = new HostString(host.Host, surface == Surface.Registry ? registry : rest);
        }
        return UriHelper.BuildAbsolute(request.Scheme, host, request.PathBase).TrimEnd('/');
    }
}
