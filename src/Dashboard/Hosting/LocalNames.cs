using System.Net;
using Microsoft.AspNetCore.Http;

namespace Platform.Dashboard.Hosting;

/// <summary>
/// Refuses requests from this machine that call the dashboard by a name that is not this machine's. Any site can point a name
/// of its own at 127.0.0.1 once its page is open (DNS rebinding); for the browser the dashboard is then a part of that site,
/// whose scripts may read and change the cluster. Connections from elsewhere are let through: who offers the dashboard to a
/// network, or through a proxy or a container's port, chooses its name there.
/// </summary>
internal sealed class LocalNames(DashboardOptions options)
{
    public Task CheckAsync(HttpContext context, RequestDelegate next)
    {
        var host = context.Request.Host;
        if (!IsLoopback(context.Connection.LocalIpAddress) || IsKnown(host.Host))
            return next(context);
        context.Response.StatusCode = StatusCodes.Status403Forbidden;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(
            $"The host name {host.Host} is not allowed. Open http://localhost:{context.Connection.LocalPort} instead. "
            + $"If a reverse proxy on this machine uses that name, start the dashboard with --allow-host {host.Host}\n",
            context.RequestAborted);
    }

    // No site can have an address, a name below .localhost, or none: browsers always send one.
    private bool IsKnown(string host) =>
        host.Length == 0 || IPAddress.TryParse(host, out _)
        || host.Equals("localhost", StringComparison.OrdinalIgnoreCase) || host.EndsWith(".localhost", StringComparison.OrdinalIgnoreCase)
        || host.Equals(Environment.MachineName, StringComparison.OrdinalIgnoreCase)
        || options.AllowedHosts.Contains(host, StringComparer.OrdinalIgnoreCase);

    private static bool IsLoopback(IPAddress? address) =>
        address is not null && IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);
}
