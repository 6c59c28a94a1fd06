using System.Net.Sockets;
using Platform.Api.Queues;
using Platform.Client;
using Platform.Client.Configuration;
using Platform.Client.Network;
using Platform.Commands.Profiles;
using Platform.Connect.Rest;
using Platform.Dashboard.Actions;
using Platform.Hosting;
using Platform.Serialization.Registry;
using Platform.Sql.Remote;

namespace Platform.Commands;

/// <summary>Resolves the addresses and credentials of a command from its options and the profile.</summary>
internal sealed class Connection
{
    public const string BootstrapServersProperty = "bootstrap.servers";
    public const string RegistryUrlProperty = "schema.registry.url";

    private const string DefaultServers = "localhost:9092";
    private const string DefaultRegistry = "http://localhost:8081";
    public const string DefaultConnect = "http://localhost:8083";

    private static readonly string[] RegistryPrefixes = ["schema.registry.", "basic.auth.", "bearer.auth.", "config.providers"];

    private readonly ParseResult _parsed;
    private readonly string? _profileName;
    private readonly SortedDictionary<string, string> _profile = [];
    private readonly string? _propertiesFile;

    /// <exception cref="CommandException">The profile does not exist.</exception>
    public Connection(ParseResult parsed)
    {
        _parsed = parsed;
        var store = ProfileStore.OfUser;
        // An address on the command line may be another cluster, which must not receive the credentials of the current profile.
        var isRegistryCommand = !parsed.CommandResult.Command.Options.Contains(BootstrapServer);
        var hasAddress = parsed.Has(ConnectUrl) || parsed.Has(RestProxy) || parsed.Has(SqlUrl)
            || (isRegistryCommand ? parsed.Has(SchemaRegistry) : parsed.Has(BootstrapServer));
        _profileName = parsed.GetValue(Profile) ?? (hasAddress ? null : store.Current);
        if (_profileName is not null)
            _profile = store.Load(_profileName);
        _propertiesFile = parsed.GetValue(CommandConfig) ?? (_profileName is null ? null : store.PathOf(_profileName));
    }

    public static Option<string> BootstrapServer { get; } = new("--bootstrap-server", "--bootstrap-servers", "-b")
    {
        Description = "Bootstrap servers, as a comma-separated list of host:port.",
        DefaultValueFactory = _ => DefaultServers,
    };

    public static Option<string?> CommandConfig { get; } = new("--command-config")
    {
        Description = HttpConfigs.CommandConfig.Doc,
        HelpName = "client.properties",
    };

    public static Option<string?> Profile { get; } = new("--profile")
    {
        Description = "Saved cluster profile to use instead of the current one.",
        CompletionSources = { ProfileStore.Complete },
    };

    public static Option<string?> SchemaRegistry { get; } = new("--schema-registry")
    {
        Description = $"URL of the schema registry. Default: {RegistryUrlProperty} of the profile or --command-config; "
            + $"{DefaultRegistry} if no cluster is given.",
        HelpName = "url",
    };

    public static Option<string?> ConnectUrl { get; } = new("--connect")
    {
        Description = $"URL of a Kafka Connect worker. Default: {ConnectHttp.UrlProperty} of the profile or --command-config; "
            + $"{DefaultConnect} if no cluster is given.",
        HelpName = "url",
    };

    public static Option<string?> RestProxy { get; } = new("--rest-proxy")
    {
        Description = $"URL of a REST proxy. Default: {QueueClient.UrlProperty} of the profile or --command-config; "
            + $"{QueueClient.DefaultUrl} if no cluster is given.",
        HelpName = "url",
    };

    public static Option<string?> SqlUrl { get; } = new("--sql")
    {
        Description = $"URL of a SQL server. Default: {SqlHttpClient.Prefix}url of the profile or --command-config; "
            + $"{SqlHttpClient.DefaultUrl} if no cluster is given.",
        HelpName = "url",
    };

    private string Servers =>
        _parsed.Has(BootstrapServer) ? _parsed.GetValue(BootstrapServer)! : _profile.GetValueOrDefault(BootstrapServersProperty, DefaultServers);

    /// <summary>Reads the registry properties among <paramref name="properties"/>, and warns of those without effect.</summary>
    /// <exception cref="FormatException">A property is invalid.</exception>
    public static SchemaRegistryOptions RegistryOptions(IEnumerable<KeyValuePair<string, string>> properties)
    {
        var relevant = properties.Where(property => RegistryPrefixes.Any(prefix => property.Key.StartsWith(prefix, StringComparison.Ordinal)));
        var options = SchemaRegistryOptions.FromProperties(ConfigProviders.Resolve(relevant));
        foreach (var warning in options.Warnings)
            Output.Warning(warning);
        return options;
    }

    /// <summary>The options on the command line that select the cluster, quoted for a shell.</summary>
    public static IEnumerable<string> GivenOptions(ParseResult parsed) => ((Option[])[BootstrapServer, CommandConfig, Profile])
        .Where(option => parsed.Has(option)).Select(option => $"{option.Name} {Terminal.Quote(parsed.GetResult(option)!.Tokens[0].Value)}");

    /// <summary>The options of a Kafka client. A timeout in the properties file overrides the command's.</summary>
    public ClientOptions ClientOptions(int? apiTimeoutMs = null)
    {
        var file = ClientProperties.ReadForCommand(_propertiesFile);
        var options = new ClientOptions { BootstrapServers = Servers, ClientId = "platform-cli", Security = file.Security };
        return options with { DefaultApiTimeoutMs = file.ApiTimeoutMs ?? apiTimeoutMs ?? options.DefaultApiTimeoutMs };
    }

    /// <summary>Creates the registry client, which the caller disposes.</summary>
    /// <exception cref="CommandException">The URL of the cluster's registry is unknown.</exception>
    public SchemaRegistryClient OpenRegistry()
    {
        var properties = _propertiesFile is null ? [] : ClientProperties.Load(_propertiesFile);
        var savedUrl = properties.GetValueOrDefault(RegistryUrlProperty) ?? _profile.GetValueOrDefault(RegistryUrlProperty);
        var url = _parsed.GetValue(SchemaRegistry) ?? savedUrl;
        if (url != savedUrl && !_parsed.Has(Profile) && !_parsed.Has(CommandConfig))
            properties.Clear();
        // The local registry assigns other ids than the registry of a remote cluster.
        if (url is null && Servers != DefaultServers)
            throw new CommandException($"the schema registry of this cluster is unknown. Specify {SchemaRegistry.Name} URL, or save it in a profile");
        properties[RegistryUrlProperty] = url ?? DefaultRegistry;
        return new SchemaRegistryClient(RegistryOptions(properties));
    }

    /// <summary>Creates the Connect client, which the caller disposes.</summary>
    /// <exception cref="CommandException">The URL of the cluster's worker is unknown.</exception>
    public ConnectClient OpenConnect() =>
        new(ServiceProperties("Kafka Connect", ConnectUrl, ConnectHttp.UrlProperty, DefaultConnect));

    /// <summary>Creates the connection to the REST proxy, which the caller disposes.</summary>
    /// <exception cref="CommandException">The URL of the cluster's proxy is unknown.</exception>
    public ServiceConnection OpenRestProxy()
    {
        var properties = ServiceProperties("REST proxy", RestProxy, QueueClient.UrlProperty, QueueClient.DefaultUrl);
        return new ServiceConnection(QueueClient.Service, properties);
    }

    /// <summary>The client properties of a service that the cluster need not have; null if it has none.</summary>
    public async Task<IReadOnlyDictionary<string, string>?> FindServiceAsync(
        Option<string?> option, string urlProperty, string defaultUrl, CancellationToken cancellation)
    {
        var properties = _propertiesFile is null ? [] : ClientProperties.Load(_propertiesFile);
        var isConfigured = ConfiguredUrl(option, urlProperty, properties) is not null;
        if (!isConfigured && (Servers != DefaultServers || !await IsListeningAsync(new Uri(defaultUrl), cancellation)))
            return null;
        return ServiceProperties(option.Name, option, urlProperty, defaultUrl);
    }

    private static async Task<bool> IsListeningAsync(Uri url, CancellationToken cancellation)
    {
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(url.Host, url.Port, cancellation);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private string? ConfiguredUrl(Option<string?> option, string urlProperty, IDictionary<string, string> properties) =>
        _parsed.GetValue(option)
        ?? (properties.TryGetValue(urlProperty, out var url) ? url : _profile.GetValueOrDefault(urlProperty));

    private IReadOnlyDictionary<string, string> ServiceProperties(
        string service, Option<string?> option, string urlProperty, string defaultUrl)
    {
        var properties = _propertiesFile is null ? [] : ClientProperties.Load(_propertiesFile);
        var url = ConfiguredUrl(option, urlProperty, properties);
        if (url is null && Servers != DefaultServers)
            throw new CommandException(
                $"the {service} URL of this cluster is unknown. Specify {option.Name} URL, or save it in a profile");
        properties[urlProperty] = url ?? defaultUrl;
        return ConfigProviders.Resolve(properties);
    }

    /// <summary>Names the cluster in error messages.</summary>
    public override string ToString() => _profileName is null ? $"bootstrap server {Servers}" : $"profile {_profileName}, bootstrap server {Servers}";
}
