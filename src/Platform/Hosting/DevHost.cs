using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Platform.Api;
using Platform.Api.Hosting;
using Platform.Api.Queues;
using Platform.Broker;
using Platform.Broker.Hosting;
using Platform.Broker.Observability;
using Platform.Broker.Quorum;
using Platform.Client.Observability;
using Platform.Cluster.Configuration;
using Platform.Connect.Server;
using Platform.Dashboard;
using Platform.Dashboard.Hosting;
using Platform.Demo;
using Platform.Sql.Server;
using Platform.Storage.FileSystem;

namespace Platform.Hosting;

/// <summary>What `platform dev` was asked for.</summary>
internal sealed record DevOptions(string DataDir, int Brokers, int KafkaPort, ProcessConfig Http)
{
    /// <summary>Address that the brokers listen on as well.</summary>
    public IPAddress Host => Http.Get(HttpConfigs.Host);

    /// <summary>Host by which Kafka clients find the brokers.</summary>
    public string? AdvertisedHost => Http.Get(HttpConfigs.AdvertisedHost);

    /// <summary>The port that the first broker advertises; null for the port that it listens on.</summary>
    public int? AdvertisedPort { get; init; }

    /// <summary>The port of Kafka Connect; null if the user has not named one.</summary>
    public int? ConnectPort { get; init; }

    /// <summary>The port of the SQL server; null if the user has not named one.</summary>
    public int? SqlPort { get; init; }

    /// <summary>Certificates and the one user; null for a cluster that is open to everybody.</summary>
    public DevSecurity? Security { get; init; }
}

/// <summary>Brokers, HTTP APIs and dashboard in one process, on loopback unless told otherwise.</summary>
internal sealed class DevHost : IAsyncDisposable
{
    private const int HttpPortAttempts = 5;

    private readonly LogLevels _logging = ConsoleLogging.Create(LogLevel.Warning);

    // The worker applies its own levels, which its REST API can change.
    private readonly LogLevels _connectLogging = ConsoleLogging.CreateUnfiltered();
    private readonly PrometheusExporter _metrics = new();
    private readonly ClusterEventRing _events = new();
    private readonly PosixFileSystem _files = new();
    private readonly BoundControllers _controllers = new();
    private readonly List<BrokerHost> _brokers = [];
    private readonly TaskCompletionSource<DemoShop> _demo = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<IReadOnlyDictionary<string, string>> _sqlClient = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Uri> _registryStarted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly WebApplications _web;
    private readonly CancellationTokenSource _stopping = new();
    private Task _sqlWatch = Task.CompletedTask;
    private ConnectServer? _connect;
    private SqlServer? _sql;
    private Uri? _registry;

    private DevHost() => _web = new WebApplications(_metrics);

    /// <summary>host:port of every broker.</summary>
    public string BootstrapServers => string.Join(',', _brokers.Select(broker => broker.BootstrapServers));

    /// <summary>The loopback addresses of the brokers. The advertised ones may be reachable only from outside a container.</summary>
    public string InnerServers => Servers(static broker => broker.EndPoints[^1]);

    /// <summary>Base addresses of the HTTP APIs.</summary>
    public ApiAddresses Api => new(Reachable(_web.Api!.Addresses().Registry), Reachable(_web.Api!.Addresses().Rest));

    /// <summary>The URL of Kafka Connect.</summary>
    public Uri Connect => Reachable(_connect!.Addresses[0]);

    /// <summary>The URL of the SQL server.</summary>
    public Uri Sql => Reachable(_sql!.Address);

    /// <summary>Base address of the dashboard.</summary>
    public Uri Dashboard => Reachable(DashboardHost.AddressOf(_web.Dashboard!));

    /// <summary>Ends with an error when a broker cannot go on.</summary>
    public Task Failed => Task.WhenAny(_brokers.Select(b => b.Failed)).Unwrap();

    private string Servers(Func<BrokerHost, Cluster.Configuration.EndPoint> listener) => string.Join(',', _brokers.Select(listener).Select(
        static endPoint => new HostAndPort(endPoint.Host, endPoint.Port)));

    /// <summary>Starts everything; returns when all of it answers.</summary>
    public static async Task<DevHost> StartAsync(DevOptions options, CancellationToken cancellation)
    {
        var host = new DevHost();
        try
        {
            await host.StartBrokersAsync(options, cancellation);
            var sql = new DevSql(options, host.ApiOptionsOf(options), host._logging, host._registryStarted.Task);
            // The web applications need the broker's port and nothing of each other.
            await Task.WhenAll(
                Task.Run(() => host.StartApiAsync(options, cancellation), cancellation),
                Task.Run(() => host.StartConnectAsync(options, cancellation), cancellation),
                Task.Run(() => host.StartSqlAsync(sql, options, cancellation), cancellation),
                Task.Run(() => host.StartDashboardAsync(options, cancellation), cancellation));
            if (sql.WasUsed)
                await host._sql!.StartEngineAsync(cancellation);
            else
                host._sqlWatch = sql.StartAtHandoverAsync(host._sql!, host._stopping.Token);
            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts the demo shop, as soon as the schema registry is available.</summary>
    public async Task StartDemoAsync(CancellationToken cancellation)
    {
        var demo = await _demo.Task.WaitAsync(cancellation);
        await demo.StartAsync(cancellation);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Client.Background.WhenEnded(_sqlWatch);
        await _web.StopDashboardAsync();
        if (_demo.Task.IsCompleted)
            await (await _demo.Task).DisposeAsync();
        if (_sql is not null)
            await _sql.DisposeAsync();
        if (_connect is not null)
            await _connect.DisposeAsync();
        await _web.StopApiAsync();
        foreach (var broker in Enumerable.Reverse(_brokers))
            await broker.DisposeAsync();
        _metrics.Dispose();
        _connectLogging.Dispose();
        _logging.Dispose();
    }

    // "All addresses" is none that a browser could open.
    private static Uri Reachable(Uri address) => IPAddress.TryParse(address.Host, out var host)
        && (host.Equals(IPAddress.Any) || host.Equals(IPAddress.IPv6Any))
        ? new UriBuilder(address) { Host = "localhost" }.Uri : address;

    // The first broker is the controller, too; the others only follow its metadata, so that the number of brokers may
    // change from one start to the next.
    private async Task StartBrokersAsync(DevOptions options, CancellationToken cancellation)
    {
        var first = DevConfig.Broker(options, DevConfig.Controller);
        var clusterId = StorageFormatter.ClusterIdOf(_files, first.Node) ?? Uuid.Random().ToString();
        _brokers.Add(await StartBrokerAsync(options, DevConfig.Controller, clusterId, cancellation));
        var others = Enumerable.Range(DevConfig.Controller + 1, options.Brokers - 1)
            .Select(nodeId => StartBrokerAsync(options, nodeId, clusterId, cancellation));
        _brokers.AddRange(await Task.WhenAll(others));
        if (options.Security is { } security)
            await security.CreateUserAsync(
                Servers(static broker => broker.EndPoints[DevConfig.NodeListener]), InnerServers.Split(','), cancellation);
    }

    private async Task<BrokerHost> StartBrokerAsync(
        DevOptions options, int nodeId, string clusterId, CancellationToken cancellation)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await StartBrokerAsync(DevConfig.Broker(options, nodeId), clusterId, cancellation);
            }
            catch (BrokerStartException error)
                when (error.InnerException?.InnerException is AddressInUseException && attempt < HttpPortAttempts)
            {
                // Another socket took the HTTP port after DevConfig found it free. The broker has opened nothing else.
            }
        }
    }

    private Task<BrokerHost> StartBrokerAsync(BrokerConfig config, string clusterId, CancellationToken cancellation)
    {
        StorageFormatter.Format(_files, config.Node, clusterId);
        var options = new BrokerHostOptions
        {
            Files = _files,
            LoggerFactory = _logging,
            ConfigureHttpLogging = ConsoleLogging.ForWebServers,
            Metrics = _metrics,
            Events = _events,
            BoundControllers = _controllers,
        };
        return BrokerHost.StartAsync(config, options, cancellation);
    }

    private ApiOptions ApiOptionsOf(DevOptions options) => options.Http.ForApi() with
    {
        Admission = HttpAdmission.Limit,
        BootstrapServers = InnerServers,
        Security = options.Security?.ForClients,
        Authentication = options.Security is null ? AuthenticationMethods.None : AuthenticationMethods.Basic,
        AllowsAnonymousAdmin = options.Http.Has(ApiOptions.AnonymousAdminConfig)
            ? options.Http[HttpConfigs.Callers.AnonymousAdmin]
            : IPAddress.IsLoopback(options.Http.Get(HttpConfigs.Host)),
        Metrics = _metrics,
        WebhookTargets = options.Http.Has(WebhookTargets.ConfigName)
            ? options.Http.Get(HttpConfigs.Queues.AllowedTargets)
            : WebhookTargets.Loopback,
    };

    private async Task StartConnectAsync(DevOptions options, CancellationToken cancellation) =>
        _connect = await DevConnect.StartAsync(options, ApiOptionsOf(options), _connectLogging, cancellation);

    private async Task StartSqlAsync(DevSql sql, DevOptions options, CancellationToken cancellation)
    {
        _sql = await sql.StartAsync(() => _connect is null ? null : DevConnect.ClientPropertiesOf(options, Connect), cancellation);
        _sqlClient.SetResult(sql.ClientPropertiesOf(Sql));
    }

    private async Task StartApiAsync(DevOptions options, CancellationToken cancellation)
    {
        var links = ProxyLinks.Register(() => _connect is null ? null : DevConnect.ClientPropertiesOf(options, Connect));
        await _web.StartApiAsync(ApiOptionsOf(options), links, cancellation);
        _registry = options.Security is { Login: var login } ? new UriBuilder(Api.Registry) { UserName = DevSecurity.User, Password = login.Split(':')[1] }.Uri
            : Api.Registry;
        _registryStarted.SetResult(_registry);
        var clients = new ShopClients(InnerServers, options.Security?.ForClients, _registry);
        var queries = new ShopQueries(_sqlClient.Task);
        var invoices = new InvoiceWorker(RestProxyProperties(options));
        _demo.SetResult(new DemoShop(clients, queries, invoices, _logging.CreateLogger<DemoShop>()));
    }

    private Dictionary<string, string> RestProxyProperties(DevOptions options) => new()
    {
        [QueueClient.UrlProperty] = Api.Rest.AbsoluteUri,
        [QueueClient.UserInfoProperty] = options.Security?.Login ?? "",
    };

    // People log in where clients do, with the files that were made for them.
    private TerminalOptions Terminal(DevOptions options)
    {
        var outside = new TerminalOptions
        {
            Brokers = BootstrapServers,
            AddressOf = id => _brokers.ElementAtOrDefault(id - DevConfig.Controller)?.BootstrapServers,
            RestProxy = () => _registry is null ? null : Api.Rest,
        };
        return options.Security is not { } security ? outside : outside with
        {
            CommandConfig = security.ClientProperties,
            HttpUser = DevSecurity.User,
        };
    }

    private async Task StartDashboardAsync(DevOptions options, CancellationToken cancellation)
    {
        var configured = options.Http.ForDashboard();
        var hasConsoleTopic = options.Http.Has(HttpConfigs.ConsoleTopic.Name);
        await _web.StartDashboardAsync(configured with
        {
            ConsoleTopic = hasConsoleTopic ? configured.ConsoleTopic : HttpConfigs.DevConsoleTopic,
            BootstrapServers = InnerServers,
            Security = options.Security?.ForClients,
            SignIn = options.Security?.SignIn,
            SchemaRegistry = () => _registry,
            Connect = () => _connect is null ? null : DevConnect.ClientPropertiesOf(options, Connect),
            Sql = () => _sqlClient.Task.IsCompleted ? _sqlClient.Task.Result : null,
            RestProxy = () => _registry is null ? null : RestProxyProperties(options),
            Terminal = Terminal(options),
            StartDemo = StartDemoAsync,
        }, cancellation);
    }
}

/// <summary>Settings of the brokers of `platform dev`.</summary>
internal static class DevConfig
{
    /// <summary>The node that is controller as well.</summary>
    public const int Controller = LocalCluster.Controller;

    private const int MaxReplicationFactor = 3;

    /// <summary>Which of a secured broker's listeners the nodes use among themselves.</summary>
    public const int NodeListener = 1;

    // Where this process finds its own brokers when clients are told another name.
    private const string Inner = "INNER";

    /// <summary>A broker; its Kafka port follows those of the brokers before it.</summary>
    public static BrokerConfig Broker(DevOptions options, int nodeId)
    {
        var isController = nodeId == Controller;
        var port = options.KafkaPort == 0 ? 0 : options.KafkaPort + nodeId - Controller;
        var advertisedPort = options.AdvertisedPort is { } first ? first + nodeId - Controller : port;
        var isForwarded = options.AdvertisedHost is not null || options.AdvertisedPort is not null;
        var isSecured = options.Security is not null;
        var clients = isSecured ? "CLIENT" : "PLAINTEXT";
        var configs = new Dictionary<string, string>(LocalCluster.NodeConfigs(nodeId, options.DataDir))
        {
            ["listeners"] = $"{clients}://{new HostAndPort(options.Host.ToString(), port)}" + (isSecured ? ",NODES://127.0.0.1:0" : "")
                + (isSecured || isForwarded ? $",{Inner}://127.0.0.1:0" : "") + (isController ? ",CONTROLLER://127.0.0.1:0" : ""),
            ["advertised.listeners"] = $"{clients}://{new HostAndPort(Advertised(options), advertisedPort)}",
            ["listener.security.protocol.map"] = isSecured ? $"CLIENT:SASL_SSL,NODES:SSL,{Inner}:SASL_SSL,CONTROLLER:SSL"
                : $"PLAINTEXT:PLAINTEXT,{Inner}:PLAINTEXT,CONTROLLER:PLAINTEXT",
            ["inter.broker.listener.name"] = isSecured ? "NODES" : isForwarded ? Inner : "PLAINTEXT",
            ["default.replication.factor"] = $"{Math.Min(options.Brokers, MaxReplicationFactor)}",
            ["platform.http.listener"] = $"127.0.0.1:{FreePort()}",
        };
        foreach (var (name, value) in options.Security?.BrokerSettings ?? [])
            configs.TryAdd(name, value);
        return BrokerConfig.Parse(overrides: configs);
    }

    /// <summary>Host by which clients find the brokers.</summary>
    public static string Advertised(DevOptions options) => options.AdvertisedHost
        ?? (options.Host.Equals(IPAddress.Any) || options.Host.Equals(IPAddress.IPv6Any) ? "localhost" : options.Host.ToString());

    // Others find the port by asking for the setting, so it has to be known before it is taken.
    private static int FreePort()
    {
        using var probe = new TcpListener(IPAddress.Loopback, 0);
        probe.Start();
        return ((IPEndPoint)probe.LocalEndpoint).Port;
    }
}
