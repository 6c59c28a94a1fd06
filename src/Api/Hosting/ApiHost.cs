using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Platform.Api.Http;
using Platform.Api.Http.Middleware;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.RestProxy.Queues.Storage;
using Platform.Api.RestProxy.TopicSchemas;
using Platform.Api.SchemaRegistry.Contexts;
using Platform.Api.SchemaRegistry.Leadership;
using Platform.Api.Security;

namespace Platform.Api.Hosting;

/// <summary>Addresses that a started API listens on.</summary>
/// <param name="Registry">Base address of the schema registry.</param>
/// <param name="Rest">Base address of the REST proxy.</param>
public sealed record ApiAddresses(Uri Registry, Uri Rest);

/// <summary>Builds the schema registry and the REST proxy as one web application with a port for each.</summary>
public static class ApiHost
{
    /// <summary>Builds the application; <c>StartAsync</c> binds the ports, and fails when one is in use.</summary>
    public static WebApplication Build(ApiOptions options) => Build(options, _ => { });

    /// <summary>As <see cref="Build(ApiOptions)"/>; <paramref name="replace"/> adds or replaces services.</summary>
    internal static WebApplication Build(ApiOptions options, Action<IServiceCollection> replace)
    {
        RecordProducer.Validate(options);
        var builder = HttpHost.CreateBuilder(options);
        builder.WebHost.ConfigureKestrel(kestrel => Listen(kestrel, options));
        builder.Services.AddApi(options);
        replace(builder.Services);
        var app = builder.Build();
        // No other service depends on the metrics.
        app.Services.GetRequiredService<QueueMetrics>();
        app.UseSharedMiddleware(
            documentation: () => app.UseApiDocumentation(), pathAliases: () => UsePathAliases(app, options),
            credentials: () => app.Use(StreamTokens.AcceptAsync), decodesBodies: true);
        app.UseMiddleware<IdempotencyMiddleware>();
        app.MapSchemaRegistry();
        app.MapRestProxy();
        app.MapHealth();
        app.MapMetrics();
        app.MapOpenApiDocuments();
        return app;
    }

    /// <summary>Completes when a started application has read the schemas, so that it can answer everything.</summary>
    public static Task WhenReadyAsync(WebApplication app, CancellationToken cancellation) =>
        app.Services.GetRequiredService<ISchemaLog>().Loaded.WaitAsync(cancellation);

    /// <summary>Where a started application listens; tells the ports that were picked for port 0.</summary>
    public static ApiAddresses Addresses(this WebApplication app)
    {
        var addresses = app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()?.Addresses;
        if (addresses is not { Count: > 0 })
            throw new InvalidOperationException("The API listens only after StartAsync.");
        // Addresses come in the order of Listen below; there is one when both ports are the same.
        return new ApiAddresses(new Uri(addresses.First()), new Uri(addresses.Last()));
    }

    private static void UsePathAliases(IApplicationBuilder app, ApiOptions options)
    {
        if (options.PathPrefix is { Length: > 0 } prefix)
            app.UsePathBase(prefix);
        // Confluent Server serves v3 under /kafka/v3, and its Go client asks there.
        app.UsePathBase("/kafka");
        // Once more, for what follows a prefix.
        app.UseMiddleware<PathSlashesMiddleware>();
        app.UseMiddleware<ContextPathMiddleware>();
    }

    private static void Listen(KestrelServerOptions kestrel, ApiOptions options)
    {
        var shared = options.RegistryPort == options.RestPort && options.RegistryPort != 0;
        Listen(kestrel, options, options.RegistryPort, new SurfacePort(ServesRegistry: true, ServesRest: shared));
        if (!shared)
            Listen(kestrel, options, options.RestPort, new SurfacePort(ServesRegistry: false, ServesRest: true));
    }

    private static void Listen(KestrelServerOptions kestrel, ApiOptions options, int port, SurfacePort surfaces) =>
        kestrel.Listen(options.BindAddress, port, listener =>
        {
            listener.Protocols = HttpProtocols.Http1;
            if (kestrel.ApplicationServices.GetRequiredService<ListenerTls>() is { IsOn: true } tls)
                listener.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => new(tls.ForCallers()) });
            listener.Use(next => connection =>
            {
                connection.Features.Set(surfaces);
                return next(connection);
            });
        });
}
