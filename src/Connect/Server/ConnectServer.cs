using System.Net;
using System.Text.Encodings.Web;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Platform.Api;
using Platform.Api.Hosting;
using Platform.Api.Security;
using Platform.Connect.Rest;
using Platform.Connect.Workers;

namespace Platform.Connect.Server;

/// <summary>A Kafka Connect worker with its REST API.</summary>
internal sealed class ConnectServer : IAsyncDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);

    private static readonly SingleDocument Documentation =
        new("connect", "Platform: Kafka Connect", "Compatible with the REST API of Apache Kafka Connect, with the same operation ids.");

    private readonly Config _rest;
    private readonly WorkerMetrics _metrics;
    private readonly WebApplication _app;

    /// <param name="worker">The options of the worker.</param>
    /// <param name="rest">The values of <see cref="RestKeys"/>.</param>
    /// <param name="http">Authentication, TLS and limits. Its ports do not apply.</param>
    private ConnectServer(WorkerOptions worker, Config rest, ApiOptions http)
    {
        _rest = rest;
        var builder = HttpHost.CreateBuilder(http);
        Worker = new Worker(worker);
        Operations = new ConnectorOperations(Worker);
        builder.WebHost.ConfigureKestrel(Listen);
        builder.Services.AddOpenApi(Documentation.Name, SingleDocument.Configure)
            .AddSingleton(rest).AddSingleton(Worker).AddSingleton(Operations)
            .AddSingleton(new SignalOperations(Worker))
            .AddSingleton(new OffsetOperations(Worker))
            .AddSingleton(new ConnectorViews(Worker, Operations, rest.Get(RestKeys.MaskSecrets)));
        builder.Services.ConfigureHttpJsonOptions(json =>
        {
            json.SerializerOptions.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower;
            json.SerializerOptions.NumberHandling = JsonNumberHandling.Strict;
            json.SerializerOptions.Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping;
            json.SerializerOptions.TypeInfoResolverChain.Insert(0, ConnectJson.Default);
        });
        _app = builder.Build();
        _app.UseSharedMiddleware(
            documentation: () => Documentation.Serve(_app), errorFormat: () => _app.UseMiddleware<ConnectMiddleware>());
        _app.MapConnect();
        _app.MapMetrics();
        _metrics = new WorkerMetrics(Worker);
    }

    public Worker Worker { get; }

    public ConnectorOperations Operations { get; }

    /// <summary>The URLs of <c>listeners</c>, then those of <c>admin.listeners</c>, with the ports that were selected.</summary>
    public IReadOnlyList<Uri> Addresses => [.. _app.Urls.Select(url => new Uri(url))];

    /// <summary>Binds the ports and starts the worker. Requests wait until <see cref="Worker.Started"/> completes.</summary>
    /// <exception cref="IOException">A port is in use.</exception>
    /// <exception cref="FormatException">The configs for TLS or authentication are invalid.</exception>
    public static async Task<ConnectServer> StartAsync(WorkerOptions worker, Config rest, ApiOptions http, CancellationToken cancellation)
    {
        var server = new ConnectServer(worker, rest, http);
        try
        {
            await server._app.StartAsync(cancellation);
            server.Worker.Start(server.WorkerId());
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        using var limit = new CancellationTokenSource(StopTimeout, TimeProvider.System);
        await _app.StopAsync(limit.Token);
        await Worker.DisposeAsync();
        await _app.DisposeAsync();
        _metrics.Dispose();
        Operations.Dispose();
    }

    private string WorkerId()
    {
        var listener = _rest.Get(RestKeys.Listeners)[0];
        var host = _rest.Get(RestKeys.AdvertisedHost) ?? (listener.IsOnAllInterfaces ? Dns.GetHostName() : listener.Host);
        return new HostString(host, (int)(_rest.Get(RestKeys.AdvertisedPort) ?? Addresses[0].Port)).ToString();
    }

    private void Listen(KestrelServerOptions kestrel)
    {
        var hasAdminListeners = _rest.Values.ContainsKey(RestKeys.AdminListeners.Name);
        var main = _rest.Get(RestKeys.Listeners);
        var admin = _rest.Get(RestKeys.AdminListeners);
        var shared = main.Where(listener => !hasAdminListeners || (listener.Port != 0 && admin.Contains(listener))).ToList();
        var listeners = main.Select(listener => listener with { ServesAdmin = shared.Contains(listener) })
            .Concat(admin.Except(shared).Select(listener => listener with { ServesConnectors = false }));
        foreach (var listener in listeners)
        {
            if (listener.Host.Length == 0)
                kestrel.ListenAnyIP(listener.Port, port => Configure(port, listener));
            else
                kestrel.Listen(listener.Resolve(), listener.Port, port => Configure(port, listener));
        }
    }

    private static void Configure(ListenOptions port, RestListener listener)
    {
        port.Protocols = HttpProtocols.Http1;
        if (listener.IsTls)
        {
            var tls = port.ApplicationServices.GetRequiredService<ListenerTls>();
            if (!tls.IsOn)
                throw new FormatException("An https listener needs a certificate. Set listeners.https.ssl.keystore.location.");
            port.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => new(tls.ForCallers()) });
        }
        port.Use(next => connection =>
        {
            connection.Features.Set(listener);
            return next(connection);
        });
    }
}
