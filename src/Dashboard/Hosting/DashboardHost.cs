using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using MudBlazor.Services;
using Platform.Client.Network;
using Platform.Client.Observability;
using Platform.Dashboard.Accounts;
using Platform.Dashboard.Actions;
using Platform.Dashboard.Auditing;
using Platform.Dashboard.Features;
using Platform.Dashboard.Features.Connectors;
using Platform.Dashboard.Features.Doctor;
using Platform.Dashboard.Features.Messages;
using Platform.Dashboard.Features.Queues;
using Platform.Dashboard.Features.Schemas;
using Platform.Dashboard.Features.Sql;
using Platform.Dashboard.Live;
using Platform.Dashboard.Monitoring;
using Platform.Dashboard.Shared;
using Platform.Dashboard.Shell;
using Platform.Dashboard.SignIn;
using Platform.Operations.Diagnosis;
using Platform.Operations.Health;
using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Hosting;

/// <summary>Puts the dashboard together. Starting, stopping and disposing are the caller's.</summary>
public static class DashboardHost
{
    /// <summary>Bytes of one event of a page. Blazor sends a typed text twice; what is longer is read in pieces, see <see cref="FormText"/>.</summary>
    private const int MaxTypedBytes = 1024 * 1024;

    private const int MaxCutOff = 20;

    /// <summary>The dashboard, not started yet.</summary>
    /// <exception cref="FormatException"><c>bootstrap.servers</c> or the address to listen on is malformed.</exception>
    public static WebApplication Build(DashboardOptions options) => Build(options, source: null);

    /// <summary>As above, asking <paramref name="source"/> instead of the first cluster.</summary>
    internal static WebApplication Build(DashboardOptions options, IClusterSource? source)
    {
        var clusters = new ClusterDirectory();
        var isOneOfSeveral = options.MoreClusters.Count > 0;
        var builder = Builder(options with { IsOneOfSeveral = isOneOfSeveral }, clusters);
        if (options.SignIn is { } signIn)
        {
            var clusterUsers = signIn.HasClusterUsers ? new ClusterUsers(options.Client) : null;
            builder.Services.AddSingleton(provider =>
                new AccountBook(signIn, options.TimeProvider, provider.GetRequiredService<ILogger<AccountBook>>()) { ClusterUsers = clusterUsers });
        }
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            options.Admission?.Invoke(kestrel);
            kestrel.AddServerHeader = false;
            Listen(kestrel, options);
        });
        builder.Services.AddSingleton<OtherClusters>().AddHostedService(provider => provider.GetRequiredService<OtherClusters>());
        if (source is not null)
            builder.Services.AddSingleton(source);
        var app = builder.Build();
        var others = app.Services.GetRequiredService<OtherClusters>();
        if (options.PathPrefix.Length > 0)
            app.UsePathBase(PathString.FromUriComponent(options.PathPrefix));
        app.Use(others.ServeAsync);
        MapPages(app, options);
        foreach (var other in options.MoreClusters)
        {
            var shared = other with { IsOneOfSeveral = true, SignIn = options.SignIn, PathPrefix = options.PathPrefix };
            AddOther(others, shared, clusters, app.Services.GetService<AccountBook>());
        }
        app.Logger.WarnIfOpen(options);
        return app;
    }

    private static void AddOther(OtherClusters others, DashboardOptions options, ClusterDirectory clusters, AccountBook? accounts)
    {
        var server = new HandedServer();
        var builder = Builder(options, clusters);
        if (accounts is not null)
            builder.Services.AddSingleton(accounts);
        builder.Services.AddSingleton<IServer>(server);
        var app = builder.Build();
        MapPages(app, options);
        others.Add(options.ClusterName, app, server);
    }

    private static WebApplicationBuilder Builder(DashboardOptions options, ClusterDirectory clusters)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions
        {
            ApplicationName = typeof(DashboardHost).Assembly.GetName().Name,
            ContentRootPath = AppContext.BaseDirectory,
            Args = ["--hostBuilder:reloadConfigOnChange=false"],
            EnvironmentName = Environments.Production,
        });
        builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
        // What goes wrong at the start is thrown to whoever starts us, and told there in a sentence.
        builder.Logging.AddFilter("Microsoft.Extensions.Hosting", LogLevel.None);
        builder.Logging.AddFilter("Microsoft.AspNetCore.DataProtection", LogLevel.Error);
        // A tab that was open before a restart has a cookie of the old process's key; it gets a new one, and nobody
        // needs to read a stack trace about it.
        builder.Logging.AddFilter("Microsoft.AspNetCore.Antiforgery", LogLevel.None);
        // Refused sign-ins are counted, and told with the reason.
        builder.Logging.AddFilter("Microsoft.AspNetCore.Authentication", LogLevel.None);
        builder.Logging.AddFilter(typeof(BasicCredentials).FullName, LogLevel.None);
        options.ConfigureLogging?.Invoke(builder.Logging);
        AddServices(builder.Services, options);
        builder.Services.AddSingleton(clusters);
        return builder;
    }

    /// <summary>Completes when a started dashboard has seen the cluster for the first time.</summary>
    public static async Task WhenReadyAsync(WebApplication app, CancellationToken cancellation)
    {
        var monitor = app.Services.GetRequiredService<ClusterMonitor>();
        var seen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var rounds = monitor.OnRound(() =>
        {
            if (monitor.Current.Snapshot is not null)
                seen.TrySetResult();
        });
        if (monitor.Current.Snapshot is null)
            await seen.Task.WaitAsync(cancellation);
    }

    /// <summary>Completes when a started dashboard has stopped, because <paramref name="cancellation"/> asks for it or by
    /// itself.</summary>
    /// <exception cref="IOException">A part of it has failed, so that it serves no longer.</exception>
    public static async Task UntilStoppedAsync(WebApplication app, CancellationToken cancellation)
    {
        var shutdown = app.WaitForShutdownAsync(cancellation);
        await Background.WhenEnded(shutdown);
        var failure = app.Services.GetRequiredService<OtherClusters>().Apps.Prepend(app)
            .SelectMany(one => one.Services.GetServices<IHostedService>()).OfType<BackgroundService>()
            .Select(service => service.ExecuteTask?.Exception?.InnerException).FirstOrDefault(error => error is not null);
        if (failure is not null)
            throw new IOException($"The dashboard stopped because a background service failed: {failure.Message}", failure);
        await shutdown;
    }

    /// <summary>Where a started dashboard listens, such as <c>http://127.0.0.1:8080</c>.</summary>
    /// <exception cref="InvalidOperationException">It has not been started.</exception>
    public static Uri AddressOf(WebApplication app)
    {
        var addresses = app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()?.Addresses;
        var address = addresses?.FirstOrDefault()
            ?? throw new InvalidOperationException("The dashboard has not been started.");
        return new Uri(address);
    }

    private static void Listen(KestrelServerOptions kestrel, DashboardOptions options)
    {
        if (options.Host is "*" or "0.0.0.0" or "::")
            kestrel.ListenAnyIP(options.DashboardPort, UseTls);
        else if (options.Host == "localhost")
            kestrel.Listen(IPAddress.Loopback, options.DashboardPort, UseTls);
        else if (IPAddress.TryParse(options.Host, out var address))
            kestrel.Listen(address, options.DashboardPort, UseTls);
        else
            throw new FormatException(
                $"The dashboard cannot listen on '{options.Host}'. Specify an IP address, localhost or *.");

        void UseTls(ListenOptions port)
        {
            if (options.Tls is not { } tls)
                return;
            port.Protocols = HttpProtocols.Http1;
            port.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => new(tls()) });
        }
    }

    private static void AddServices(IServiceCollection services, DashboardOptions options)
    {
        services.AddSingleton(options).AddSingleton<MonitorOptions>(options);
        services.AddSingleton(_ => new KafkaCluster(options.Client with { ClientId = "platform-dashboard" }));
        services.AddSingleton(provider => new AdminClient(provider.GetRequiredService<KafkaCluster>()));
        services.AddScoped(provider => new ClusterCommands(provider.GetRequiredService<AdminClient>(), provider.GetRequiredService<Viewer>(),
            provider.GetRequiredService<AuditTrail>(), options, provider.GetRequiredService<ClusterMonitor>()));
        services.AddMessages(options).AddSchemas(options).AddConnectors().AddSql().AddQueues().AddAdministration();
        services.AddSingleton<ControllerClient>();
        services.AddSingleton<IClusterSource, KafkaClusterSource>();
        services.AddSingleton<ConsoleTopic>();
        services.AddHistory();
        services.AddHostedService(provider => provider.GetRequiredService<ConsoleTopic>());
        services.AddHostedService<SettingImport>();
        services.AddSingleton<MuteBook>();
        services.AddSingleton<LagThresholds>();
        services.AddSingleton<AuditLog>();
        services.AddSingleton<AuditTrail>();
        services.AddSingleton<AuditCollector>();
        services.AddHostedService(provider => provider.GetRequiredService<AuditCollector>());
        services.AddSingleton<ClusterMonitor>();
        services.AddSingleton<GroupMetrics>().AddSingleton<HealthMetrics>();
        services.AddHostedService(provider => provider.GetRequiredService<ClusterMonitor>());
        services.AddSingleton(provider => new ClusterDoctor(options, provider.GetRequiredService<KafkaCluster>(),
            provider.GetRequiredService<AdminClient>(), provider.GetRequiredService<ClusterMonitor>()));
        services.AddSingleton(provider => new LagInquiry(provider.GetRequiredService<ControllerClient>().Coordinators));
        services.AddSingleton<BrokerInquiry>();
        services.AddHostedService<LagWatch>();
        services.AddSingleton<ServiceChecks, HttpServiceChecks>().AddHostedService<ServiceWatch>();
        services.AddSingleton<AlertWebhook>().AddSingleton<AlertStore>();
        services.AddSingleton<AlertMonitor>();
        services.AddHostedService(provider => provider.GetRequiredService<AlertMonitor>());
        services.AddSingleton<EventMonitor>();
        services.AddHostedService(provider => provider.GetRequiredService<EventMonitor>());
        services.AddHostedService<GroupWatch>();
        if (options.Metrics is { } metrics)
            services.AddSingleton(metrics);
        else
            services.AddSingleton(_ => new PrometheusExporter());
        // Keys only protect the state of open pages, which does not outlive the process; nothing is written to disk.
        services.AddDataProtection().UseEphemeralDataProtectionProvider();
        // Whoever is cut off finds the page as it was for some minutes. Each such page keeps what the cluster was like.
        services.AddRazorComponents().AddInteractiveServerComponents(circuits => circuits.DisconnectedCircuitMaxRetained = MaxCutOff)
            .AddHubOptions(hub => hub.MaximumReceiveMessageSize = MaxTypedBytes);
        services.AddSignalR();
        services.AddMudServices(mud =>
        {
            // The top of a page has its buttons, and an error stays until the user closes it.
            mud.SnackbarConfiguration.PositionClass = MudBlazor.Defaults.Classes.Position.BottomRight;
            mud.SnackbarConfiguration.ShowTransitionDuration = 150;
            mud.SnackbarConfiguration.HideTransitionDuration = 150;
        });
        services.AddScoped<LiveParts>();
        services.AddScoped(provider => new Viewer(options, provider.GetService<Visitor>()));
        if (options.SignIn is { } signIn)
            services.AddSignIn(signIn);
        services.AddScoped<Pins>();
        services.AddScoped<PageAddress>();
    }

    private static void MapPages(WebApplication app, DashboardOptions options)
    {
        // Their instruments exist from the start, whoever listens to them.
        app.Services.GetRequiredService<GroupMetrics>();
        app.Services.GetRequiredService<HealthMetrics>();
        app.Services.GetRequiredService<AlertMonitor>();
        // What is kept is read from the start.
        app.Services.GetRequiredService<AuditTrail>();
        app.Services.GetRequiredService<ClusterDirectory>().Add(new ListedCluster(options, app.Services.GetRequiredService<ClusterMonitor>()));
        app.Use(PagePolicy.ApplyAsync);
        app.UsePathBase(PathString.FromUriComponent(ClusterPath.Of(options.ClusterName)));
        app.UseExceptionHandler(failed => failed.Run(TellFailureAsync));
        app.UseStatusCodePagesWithReExecute("/not-found", createScopeForStatusCodePages: true);
        app.Use(new LocalNames(options).CheckAsync);
        app.Use(SameOriginSockets.CheckAsync);
        if (options.SignIn is not null)
            app.UseSignIn();
        app.Use(new ClusterAddress(options).LeadAsync);
        app.UseAntiforgery();
        EmbeddedAssets.Map(app);
        if (options.SignIn is { } signIn)
            app.MapSignIn(signIn.Oidc);
        app.MapGet("/health/live", () => Results.Text("live\n")).AllowAnonymous();
        // Ready from the first answer on: when the cluster goes away, this is where people look to see why.
        app.MapGet("/health/ready", (ClusterMonitor monitor, ClusterDirectory clusters) => clusters.All.Exists(one => one.Monitor.Current.Snapshot is not null)
            ? Results.Text("ready\n")
            : Results.Text($"not ready: {monitor.Current.Verdict.Sentence}\n",
                statusCode: StatusCodes.Status503ServiceUnavailable)).AllowAnonymous();
        app.MapGet("/metrics", TellMetricsAsync);
        app.MapMessageFiles();
        app.MapGet(DoctorEndpoint.Path, DoctorEndpoint.ExamineAsync);
        app.MapHub<ClusterHub>("/hubs/cluster");
        // PagePolicy says it for all pages.
        app.MapRazorComponents<App>().AddInteractiveServerRenderMode(circuit => circuit.ContentSecurityFrameAncestorsPolicy = null);
    }

    private static Task TellMetricsAsync(HttpContext context, PrometheusExporter metrics)
    {
        var (request, response) = (context.Request, context.Response);
        response.ContentType = PrometheusExporter.ContentType;
        return metrics.AnswerAsync(response.Body, [.. request.Query["name[]"].OfType<string>()], request.Headers.AcceptEncoding,
            coding => response.Headers.ContentEncoding = coding, context.RequestAborted);
    }

    // What failed is in the log, under the same id: a stack trace is for us, not for the browser.
    private static Task TellFailureAsync(HttpContext context) => context.Response.WriteAsync(
        $"The page failed to load. See the dashboard's log for request {context.TraceIdentifier}.\n", context.RequestAborted);
}
