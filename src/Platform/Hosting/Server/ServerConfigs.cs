using Platform.Client.Configuration;
using Platform.Client.Security;
using Platform.Cluster.Configuration;
using Platform.Connect.Configuration;
using Platform.Connect.Server;
using Platform.Hosting.Sites;
using Platform.Operations.Services;

namespace Platform.Hosting.Server;

/// <summary>What `platform server` was asked for.</summary>
/// <param name="BundlePath">The bundle, which is read again when it changes.</param>
/// <param name="DataDir">The data directory.</param>
/// <param name="Roles">The services to run beside the node.</param>
/// <param name="Overrides">The operator's configs.</param>
/// <param name="Variables">The environment.</param>
/// <param name="ReadNode">Reads the properties file of a node.</param>
internal sealed record ServerOptions(
    string BundlePath, string DataDir, IReadOnlySet<string> Roles, ServerOverrides Overrides,
    IEnumerable<KeyValuePair<string, string>> Variables, Func<string, BrokerConfig> ReadNode);

/// <summary>Generates the config files of a host, which are those that the separate commands take.</summary>
internal sealed class ServerConfigs(ServerOptions options, Bundle bundle, ServerFiles files)
{
    private const string Methods = "BASIC,BEARER";

    /// <summary>The HTTP configs that the operator has set, with the declared defaults for the others.</summary>
    public ProcessConfig Shared => field ??= ParseHttp(options.Overrides.Http);

    /// <summary>The secret of each service's API key, by its user name. The services' configs need them.</summary>
    public IReadOnlyDictionary<string, string> ServiceSecrets { get; set; } = new Dictionary<string, string>();

    public IEnumerable<SiteService> Services => SiteService.All.Where(service => options.Roles.Contains(service.Role));

    private string BootstrapServers => string.Join(',', bundle.NearestFirst.Select(host => host.At(SiteHost.ClientPort)));

    public BrokerConfig Node(IEnumerable<HostAndPort> otherControllers)
    {
        var known = bundle.Hosts.Where(static host => host.IsController).Select(host => host.At(SiteHost.ControllerPort));
        var defaults = NodeDefaults.Of(bundle, files, known.Union(otherControllers));
        var configs = Merge(defaults, options.Overrides.Node);
        if (options.Overrides.Node.TryGetValue(BrokerConfigs.SuperUsers.Name, out var superUsers))
            configs[BrokerConfigs.SuperUsers.Name] = $"{defaults[BrokerConfigs.SuperUsers.Name]};{superUsers}";
        return options.ReadNode(files.WriteProperties("server", configs));
    }

    /// <summary>The client properties of the node's own principal, which is a super user.</summary>
    public string NodeClientFile() => files.WriteProperties("node-client", Merge(
        SecuredCluster.NodeLogin(files.Keystore, files.Truststore),
        new Dictionary<string, string> { [ClientProperties.BootstrapServers] = $"{bundle.Host.At(SiteHost.InternalPort)}" }));

    public ProcessConfig InProcess(ServiceAccount account) => ParseHttp(Http(account));

    public string SqlFile()
    {
        var configs = Http(ServiceAccount.Sql);
        // The last value of a property wins.
        var properties = Shared[HttpConfigs.Sql.Properties].Prepend("processing.guarantee=exactly_once_v2");
        configs[HttpConfigs.Sql.Properties.Name] = string.Join(',', properties);
        return files.WriteProperties("sql", configs);
    }

    public string ConnectFile()
    {
        var address = new HostAndPort(bundle.Host.ListenAddress().ToString(), Shared[SiteService.Connect.Port]);
        var defaults = new Dictionary<string, string>(ConnectDefaults.Of(BootstrapServers, LoginOf(ServiceAccount.Connect)))
        {
            [RestKeys.Listeners.Name] = $"https://{address}",
            [RestKeys.AdvertisedHost.Name] = bundle.Host.Name,
            [RestKeys.MaskSecrets.Name] = "true",
            ["listeners.https.ssl.keystore.location"] = files.Keystore,
            ["listeners.https.ssl.truststore.location"] = files.Truststore,
            [HttpConfigs.Callers.Method.Name] = Methods,
            [DistributedKeys.ExactlyOnce.Name] = "enabled",
            [WorkerKeys.PluginPath.Name] = files.ConnectorPlugins,
        };
        // A link writes the schemas of its source as the worker, which may alter the cluster.
        var registry = SiteService.Registry;
        defaults[registry.UrlProperty] =
            string.Join(',', bundle.NearestFirst.Select(host => host.Url(Shared[registry.Port])));
        defaults[$"{registry.Prefix}ssl.truststore.location"] = files.Truststore;
        defaults[$"{registry.Prefix}basic.auth.user.info"] = UserInfoOf(ServiceAccount.Connect);
        var shared = options.Overrides.Http.Where(one => ConnectSettings.SharedKeys.Any(key => key.Name == one.Key));
        var configs = Merge(Merge(defaults, shared), options.Overrides.Connect);
        // The server's own directory has the CA for converters. It is last, because the first resolves relative paths.
        var allowedPaths = WorkerKeys.AllowedPaths.Name;
        configs[allowedPaths] = $"{configs.GetValueOrDefault(allowedPaths)},{files.ConnectorFiles}".TrimStart(',');
        return files.WriteProperties("connect", configs);
    }

    private static Dictionary<string, string> Merge(
        IEnumerable<KeyValuePair<string, string>> defaults, IEnumerable<KeyValuePair<string, string>> overrides)
    {
        var merged = new Dictionary<string, string>(defaults);
        foreach (var (name, value) in overrides)
            merged[name] = value;
        return merged;
    }

    private ProcessConfig ParseHttp(IEnumerable<KeyValuePair<string, string>> configs) => ProcessConfig.Parse(
        HttpConfigs.Group, PropertiesValue.Lines(configs), environment: options.Variables,
        resolver: ConfigProviders.Resolve, protective: HttpConfigs.Protective);

    private Dictionary<string, string> LoginOf(ServiceAccount account) =>
        SecuredCluster.Login(KeyIdOf(account), ServiceSecrets[account.User], files.Truststore);

    private string ClientFile(ServiceAccount account) => files.WriteProperties($"{account.User}-client", LoginOf(account));

    private string KeyIdOf(ServiceAccount account) => UserApiKeySecret.IdOf(ServiceSecrets[account.User])!;

    private string UserInfoOf(ServiceAccount account) => $"{KeyIdOf(account)}:{ServiceSecrets[account.User]}";

    private Dictionary<string, string> Http(ServiceAccount account)
    {
        var defaults = new Dictionary<string, string>
        {
            [HttpConfigs.BootstrapServers.Name] = BootstrapServers,
            [HttpConfigs.CommandConfig.Name] = ClientFile(account),
            [HttpConfigs.Backups.CommandConfig.Name] = ClientFile(ServiceAccount.Backup),
            [HttpConfigs.Host.Name] = bundle.Host.ListenAddress().ToString(),
            [HttpConfigs.AdvertisedHost.Name] = bundle.Host.Name,
            [HttpConfigs.Callers.Method.Name] = Methods,
            [HttpConfigs.Callers.KeystoreLocation.Name] = files.Keystore,
            [HttpConfigs.Callers.TruststoreLocation.Name] = files.Truststore,
            [HttpConfigs.Queues.EncryptionKey.Name] = bundle.Secrets.WebhookKey,
            [HttpConfigs.Sql.StateDirectory.Name] = files.SqlState,
            [HttpConfigs.SignIn.Tls.Name] = "true",
            [HttpConfigs.SignIn.ClusterUsers.Name] = "true",
            [HttpConfigs.AllowHost.Name] = string.Join(',', bundle.Aliases.Prepend(bundle.Host.Name)),
            [HttpConfigs.ConsoleTopic.Name] = TopicKinds.Dashboard.DefaultName,
            [HttpConfigs.ClusterName.Name] = "production",
        };
        // The REST proxy and the SQL server check their caller, and then call Connect as a principal that may use it.
        foreach (var service in Services.Where(service => !options.Overrides.Http.ContainsKey(service.UrlProperty)))
            AddClientOf(service, service == SiteService.Connect ? ServiceAccount.Connect : account, defaults);
        return Merge(defaults, options.Overrides.Http);
    }

    private void AddClientOf(SiteService service, ServiceAccount account, Dictionary<string, string> configs)
    {
        var others = bundle.Hosts.Where(host => host != bundle.Host && service != SiteService.Registry)
            .Select(host => host.Url(Shared[service.Port]));
        configs[service.UrlProperty] = string.Join(',', others.Prepend(bundle.Host.Url(Shared[service.Port])));
        configs[$"{service.Prefix}ssl.truststore.location"] = files.Truststore;
        configs[$"{service.Prefix}basic.auth.user.info"] = UserInfoOf(account);
        if (service == SiteService.Registry)
            configs[HttpConfigs.Callers.RegistryLoginSource.Name] = "USER_INFO";
    }
}
