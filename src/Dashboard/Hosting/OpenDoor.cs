using System.Net;
using Microsoft.Extensions.Logging;

namespace Platform.Dashboard.Hosting;

/// <summary>
/// Says at the start when others on the network may use the console without a sign-in. It starts all the same: containers listen on all
/// addresses, and whether their ports are published cannot be seen from inside.
/// </summary>
internal static partial class OpenDoor
{
    public static void WarnIfOpen(this ILogger logger, DashboardOptions options)
    {
        if (options.SignIn is null && options.Host != "localhost" && !(IPAddress.TryParse(options.Host, out var address) && IPAddress.IsLoopback(address)))
            logger.IsOpen(options.Host, options.IsReadOnly ? "read" : "read and change");
    }

    [LoggerMessage(LogLevel.Warning, "The dashboard listens on {Host} without authentication, so anyone who can reach its port can {Do} the cluster. "
        + "Set dashboard.users.file (create the file with platform console-users), or set host=127.0.0.1 to accept only local connections")]
    private static partial void IsOpen(this ILogger logger, string host, string @do);
}
