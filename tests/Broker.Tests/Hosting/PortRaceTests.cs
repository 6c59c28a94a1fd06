using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Platform.Broker.Hosting;

namespace Platform.Broker.Tests.Hosting;

/// <summary><c>platform dev</c> falls back to another port on an <see cref="AddressInUseException"/>.</summary>
public sealed class PortRaceTests
{
    [Fact]
    public async Task A_port_is_taken_from_the_moment_that_a_web_server_binds_it()
    {
        var port = Ports.Free();
        await using var first = WebServer(port);
        await using var second = WebServer(port);
        Exception? error = null;
        var sockets = first.Services.GetRequiredService<IOptions<SocketTransportOptions>>().Value;
        var bind = sockets.CreateBoundListenSocket;
        sockets.CreateBoundListenSocket = address =>
        {
            var socket = bind(address);
            error = Record.Exception(second.Start);
            return socket;
        };

        await Task.Run(() => first.StartAsync());

        Assert.IsType<AddressInUseException>(error?.InnerException);
        Assert.Contains($"127.0.0.1:{port}", error.Message);
    }

    [Fact]
    public async Task A_broker_whose_http_port_is_taken_can_start_on_another()
    {
        var port = Ports.Free();
        await using var cluster = await TestCluster.StartBrokersAsync(1);
        await cluster.StopAsync(1);
        await using var other = WebServer(port);
        await other.StartAsync();
        cluster.Set(1, "platform.http.listener", $"127.0.0.1:{port}");

        var error = await Assert.ThrowsAsync<BrokerStartException>(() => cluster.StartAsync(1));

        Assert.IsType<AddressInUseException>(error.InnerException?.InnerException);
        cluster.Set(1, "platform.http.listener", $"127.0.0.1:{Ports.Free()}");
        await cluster.StartAsync(1);
    }

    private static WebApplication WebServer(int port)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            HttpAdmission.Limit(kestrel);
            kestrel.Listen(IPAddress.Loopback, port);
        });
        return builder.Build();
    }
}
