using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Platform.Api.Queues;
using Platform.Client;
using Platform.Client.Network;
using Platform.Commands.Profiles;
using Platform.Connect.Rest;
using Platform.Hosting;
using Platform.Operations;
using Platform.Serialization.Registry;
using Platform.Sql.Remote;

namespace Platform.Commands;

/// <summary>
/// Resolves the addresses and credentials of a command from its options, its --command-config file and the profile, in
/// that order. A source that names another cluster than an earlier one contributes no address.
/// </summary>
internal sealed class Connection
{
    public const string BootstrapServersProperty = ClientProperties.BootstrapServers;
    public const string RegistryUrlProperty = ClientProperties.RegistryPrefix + "url";
    public const string DefaultConnect = ConnectHttp.DefaultUrl;

    private const string DefaultServers = "localhost:9092";
    private const string DefaultRegistry = "http://localhost:8081";

    // One command may create several connections, but a pipe can be read only once.
    private static readonly ConditionalWeakTable<ParseResult, ClientProperties> Files = [];

    private readonly ParseResult _parsed;
    private readonly ClientProperties _file;
    private readonly ClientProperties _profile = ClientProperties.None;
    private readonly string? _profileName;
    private readonly Dictionary<ClientProperties, bool> _isSameCluster = [];

    /// <summary>Why the current profile is not used with the file; null if they agree.</summary>
    private readonly string? _conflict;

    /// <exception cref="CommandException">The profile does not exist, or contradicts the file.</exception>
    public Connection(ParseResult parsed, bool hasUrlArgument = false)
    {
        _parsed = parsed;
        _file = Files.GetValue(parsed, static one => ClientProperties.Open(one.GetValue(CommandConfig)));
        var store = ProfileStore.Of(parsed);
        // An address on the command line may be another cluster, which must not receive the credentials of the current profile.
        var options = parsed.CommandResult.Command.Options;
        var hasAddress = hasUrlArgument || parsed.Has(ConnectUrl) || parsed.Has(RestProxy) || parsed.Has(SqlUrl)
            || (options.Contains(BootstrapServer) ? parsed.Has(BootstrapServer) : parsed.Has(SchemaRegistry));
        var usesCurrent = !hasAddress && options.Contains(Profile);
        if ((parsed.GetValue(Profile) ?? (usesCurrent ? store.Current : null)) is not { } name)
            return;
        var profile = new ClientProperties(store.PathOf(name), store.Load(name));
        var property = _file.FindConflict(profile);
        // Two brokers of one cluster have different addresses too.
        if (property == BootstrapServersProperty && parsed.Has(Profile)
            && _file.HasClusterIdOf(profile.Address(property)!, _file.Security))
            property = null;
        if (property is null)
        {
            (_profileName, _profile) = (name, profile);
            return;
        }
        _conflict = $"{parsed.GetValue(CommandConfig)} and profile {name} have different values of {property}";
        if (parsed.Has(Profile))
            throw new CommandException($"{_conflict}. Specify either {CommandConfig.Name} or {Profile.Name}");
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

    public static Option<string?> SchemaRegistry { get; } =
        UrlOption("--schema-registry", "the schema registry", RegistryUrlProperty, DefaultRegistry);

    public static Option<string?> ConnectUrl { get; } =
        UrlOption("--connect", "a Kafka Connect worker", ConnectHttp.UrlProperty, DefaultConnect);

    public static Option<string?> RestProxy { get; } =
        UrlOption("--rest-proxy", "a REST proxy", QueueClient.UrlProperty, QueueClient.DefaultUrl);

    public static Option<string?> SqlUrl { get; } =
        UrlOption("--sql", "a SQL server", SqlHttpClient.Prefix + "url", SqlHttpClient.DefaultUrl);

    private string? GivenServers => _parsed.Has(BootstrapServer) ? _parsed.GetValue(BootstrapServer) : null;

    /// <summary>Null if the file belongs to a cluster whose brokers no source names.</summary>
    private string? Servers => GivenServers ?? _file.Text(BootstrapServersProperty)
        ?? _profile.Text(BootstrapServersProperty) ?? (_conflict is null ? DefaultServers : null);

    private bool IsLocal => Servers is not null && !ClientProperties.AreDisjoint(Servers, DefaultServers);

    private ClientProperties Credentials => _file == ClientProperties.None ? _profile : _file;

    /// <summary>Reads the registry's properties, and warns of those without effect.</summary>
    /// <exception cref="FormatException">A property is invalid.</exception>
    public static SchemaRegistryOptions RegistryOptions(Dictionary<string, string> properties)
    {
        var options = SchemaRegistryOptions.FromProperties(properties);
        foreach (var warning in options.Warnings)
            Output.Warning(warning);
        return options;
    }

    /// <summary>The options on the command line that select the cluster, quoted for a shell.</summary>
    public static IEnumerable<string> GivenOptions(ParseResult parsed) => ((Option[])[BootstrapServer, CommandConfig, Profile])
        .Where(option => parsed.Has(option))
        .Select(option => $"{option.Name} {ShellWord.Quote(parsed.GetResult(option)!.Tokens[0].Value)}");

    /// <summary>The options of a Kafka client. A timeout in the properties file overrides the command's.</summary>
    /// <exception cref="CommandException">The cluster's brokers are unknown.</exception>
    public ClientOptions ClientOptions(int? apiTimeoutMs = null)
    {
        var servers = Servers ?? throw new CommandException(
            $"{_conflict}. Add {BootstrapServersProperty} to the file, or specify {BootstrapServer.Name}");
        Credentials.WarnIfOverridden(servers);
        var options = new ClientOptions
        {
            BootstrapServers = servers,
            ClientId = "platform-cli",
            Security = Credentials.Security,
        };
        var timeoutMs = Credentials.ApiTimeoutMs ?? apiTimeoutMs ?? options.DefaultApiTimeoutMs;
        return options with { DefaultApiTimeoutMs = timeoutMs };
    }

    /// <summary>Creates the registry client, which the caller disposes.</summary>
    /// <exception cref="CommandException">The URL of the cluster's registry is unknown.</exception>
    public SchemaRegistryClient OpenRegistry() => new(RegistryOptions(ServiceProperties(
        SchemaRegistry.Name, _parsed.GetValue(SchemaRegistry), RegistryUrlProperty, DefaultRegistry)));

    /// <summary>Creates the Connect client, which the caller disposes.</summary>
    /// <exception cref="CommandException">The URL of the cluster's worker is unknown.</exception>
    public ConnectClient OpenConnect() => new(Open(ConnectHttp.Service, ConnectUrl.Name, _parsed.GetValue(ConnectUrl)));

    /// <summary>Creates the connection to the REST proxy, which the caller disposes.</summary>
    /// <exception cref="CommandException">The URL of the cluster's proxy is unknown.</exception>
    public ServiceConnection OpenRestProxy() => Open(QueueClient.Service, RestProxy.Name, _parsed.GetValue(RestProxy));

    /// <summary>Connects to a service at the URL from the command line, or else at the saved one.</summary>
    /// <exception cref="CommandException">The URL of the cluster's service is unknown.</exception>
    public ServiceConnection Open(HttpService service, string option, string? givenUrl) =>
        new(service, ServiceProperties(option, givenUrl, service.Prefix + "url", service.DefaultUrl));

    /// <summary>The client properties of a service that the cluster need not have; null if it has none.</summary>
    public async Task<IReadOnlyDictionary<string, string>?> FindServiceAsync(
        Option<string?> option, string urlProperty, string defaultUrl, CancellationToken cancellation)
    {
        var isConfigured = (_parsed.GetValue(option) ?? SavedUrl(urlProperty)) is not null;
        if (!isConfigured && (!IsLocal || !await IsListeningAsync(new Uri(defaultUrl), cancellation)))
            return null;
        return ServiceProperties(option.Name, _parsed.GetValue(option), urlProperty, defaultUrl);
    }

    private static Option<string?> UrlOption(string name, string service, string property, string url) => new(name)
    {
        Description = $"URL of {service}. Default: {property} of the profile or --command-config; "
            + $"{url} if no cluster is given.",
        HelpName = "url",
    };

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

    private bool IsSelected(ClientProperties source)
    {
        if (GivenServers is not { } servers || source.MayDescribe(servers))
            return true;
        if (!_isSameCluster.TryGetValue(source, out var isSame))
            _isSameCluster[source] = isSame = source.HasClusterIdOf(servers, Credentials.Security);
        return isSame;
    }

    private string? SavedUrl(string urlProperty) => ((ClientProperties[])[_file, _profile])
        .FirstOrDefault(source => source.Address(urlProperty) is not null && IsSelected(source))?.Address(urlProperty);

    private Dictionary<string, string> ServiceProperties(
        string option, string? givenUrl, string urlProperty, string defaultUrl)
    {
        var savedUrl = SavedUrl(urlProperty);
        var url = givenUrl ?? savedUrl;
        // The local services belong to the local cluster. Its registry, for example, assigns other schema ids.
        if (url is null && (!IsLocal || !IsSelected(Credentials)))
        {
            throw new CommandException($"the {urlProperty} of this cluster is unknown. Specify {option} URL, "
                + $"or set that property in the profile or the {CommandConfig.Name} file");
        }
        // The credentials of the current profile are only for its own URL.
        var hasCredentials = url == savedUrl || _parsed.Has(Profile) || _parsed.Has(CommandConfig);
        var source = hasCredentials ? Credentials : ClientProperties.None;
        return source.ForService(urlProperty[..^"url".Length], url ?? defaultUrl);
    }

    /// <summary>Names the cluster in error messages.</summary>
    public override string ToString() =>
        $"{(_profileName is null ? "" : $"profile {_profileName}, ")}bootstrap server {Servers ?? "unknown"}";
}
