using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Platform.Broker.Network;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Hosting;

/// <summary>Refuses HTTP connections one by one before the process runs out of files, as brokers do with those of Kafka's clients.</summary>
public static class HttpAdmission
{
    private static readonly Meter Meter = new("Platform.Http");

    private static readonly Counter<long> Refused = Meter.CreateCounter<long>("platform_http_connections_refused_total", null,
        "HTTP connections rejected because the process reached its limit of open files.");

    /// <summary>Watches over all ports that a web server opens from now on.</summary>
    public static void Limit(KestrelServerOptions kestrel) => Limit(kestrel, DescriptorLimit.ForConnections);

    /// <summary>The same with a limit of one's own.</summary>
    internal static void Limit(KestrelServerOptions kestrel, int maxDescriptors)
    {
        // Named here, so that /metrics has it from the start.
        var refused = Refused;
        var logger = kestrel.ApplicationServices.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(HttpAdmission));
        kestrel.ConfigureEndpointDefaults(port => port.Use(next => connection =>
        {
            if (connection.Features.Get<IConnectionSocketFeature>() is not { } socket || socket.Socket.Handle < maxDescriptors)
                return next(connection);
            refused.Add(1);
            logger.RefusingConnection($"{connection.RemoteEndPoint}", $"{connection.LocalEndPoint}", SocketServer.TooManyFiles(maxDescriptors));
            connection.Abort();
            return Task.CompletedTask;
        }));
        ListenWhileBinding(kestrel.ApplicationServices.GetRequiredService<IOptions<SocketTransportOptions>>().Value);
    }

    // On Linux, two processes can bind one port, and the second one to listen fails. Kestrel reports a conflict with
    // the address, as an AddressInUseException, only if it occurs in this callback.
    private static void ListenWhileBinding(SocketTransportOptions sockets) => sockets.CreateBoundListenSocket = address =>
    {
        var socket = SocketTransportOptions.CreateDefaultBoundListenSocket(address);
        try
        {
            socket.Listen(sockets.Backlog);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    };
}
