using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Platform.Api;
using Platform.Api.Hosting;
using Platform.Api.Security;
using Platform.Sql.Engine;

namespace Platform.Sql.Server;

/// <summary>The options of a SQL server beyond those that all HTTP APIs share.</summary>
/// <param name="Port">The port; 0 selects a free one.</param>
/// <param name="Engine">Completes the engine's options. It gets the URL that the server listens on.</param>
/// <param name="Connect">Returns the properties of the client for Kafka Connect, or null if there is no worker.</param>
internal sealed record SqlServerOptions(
    int Port, Func<Uri, CancellationToken, Task<SqlEngineOptions>> Engine, Func<IReadOnlyDictionary<string, string>?> Connect)
{
    public const int DefaultPort = 8088;
}

/// <summary>A SQL server with ksqlDB's HTTP API.</summary>
internal sealed class SqlServer : IAsyncDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);

    private static readonly SingleDocument Documentation = new("sql", "Platform: SQL", "Compatible with the HTTP API of ksqlDB.");

    private readonly SqlEngineHost _engine;
    private readonly WebApplication _app;

    private SqlServer(SqlServerOptions options, ApiOptions http)
    {
        _engine = new SqlEngineHost(cancellation => options.Engine(Address, cancellation));
        var builder = HttpHost.CreateBuilder(http);
        // Kestrel warns that HTTP/2 needs TLS, which CleartextHttp2 makes untrue.
        builder.Logging.AddFilter("Microsoft.AspNetCore.Server.Kestrel", LogLevel.Error);
        builder.WebHost.ConfigureKestrel(kestrel => Listen(kestrel, http, options.Port));
        builder.Services.AddOpenApi(Documentation.Name, SingleDocument.Configure)
            .AddSingleton(_engine).AddSingleton<PeerPulls>().AddSingleton<PeerStatuses>()
            .AddSingleton(new ConnectorStatements(options.Connect));
        _app = builder.Build();
        _app.UseSharedMiddleware(
            documentation: () => Documentation.Serve(_app),
            errorFormat: () => _app.UseMiddleware<SqlErrorMiddleware>());
        _app.MapSql();
        _app.MapMetrics();
    }

    public Uri Address => new(_app.Urls.First());

    /// <summary>Binds the port. The engine starts with <see cref="StartEngineAsync"/> or with the first request.</summary>
    /// <exception cref="IOException">The port is in use.</exception>
    public static async Task<SqlServer> StartAsync(SqlServerOptions options, ApiOptions http, CancellationToken cancellation)
    {
        var server = new SqlServer(options, http);
        try
        {
            await server._app.StartAsync(cancellation);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Replays the command topic and starts the persistent queries.</summary>
    public Task StartEngineAsync(CancellationToken cancellation) => _engine.GetAsync(cancellation);

    public async ValueTask DisposeAsync()
    {
        await _engine.BeginShutdownAsync();
        using var limit = new CancellationTokenSource(StopTimeout);
        await _app.StopAsync(limit.Token);
        await _engine.DisposeAsync();
        await _app.DisposeAsync();
    }

    private static void Listen(KestrelServerOptions kestrel, ApiOptions http, int port) => kestrel.Listen(http.BindAddress, port, listener =>
    {
        listener.Protocols = HttpProtocols.Http1AndHttp2;
        if (kestrel.ApplicationServices.GetRequiredService<ListenerTls>() is { IsOn: true } tls)
        {
            listener.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => new(tls.ForCallers()) });
            return;
        }
        // Kestrel takes such a connection for HTTPS, while its requests say http.
        kestrel.AllowAlternateSchemes = true;
        listener.Use(CleartextHttp2.Detect);
    });
}
