using Platform.Api.Queues;
using Platform.Client;
using Platform.Client.Configuration;
using Platform.Client.Security;
using Platform.Client.Security.Sasl;
using Platform.Connect.Rest;
using Platform.Sql.Remote;

namespace Platform.Hosting;

/// <summary>The addresses and credentials of one cluster, from a client properties file or a profile.</summary>
/// <param name="source">Names the file in messages.</param>
/// <param name="values">The properties as they are written.</param>
internal sealed class ClientProperties(string source, IReadOnlyDictionary<string, string> values)
{
    public const string BootstrapServers = "bootstrap.servers";
    public const string RegistryPrefix = "schema.registry.";

    public static readonly ClientProperties None = new("", new Dictionary<string, string>());

    private const string UserInfo = "basic.auth.user.info";
    private const int ClusterIdTimeoutMs = 3_000;

    private static readonly string[] UrlProperties =
        [RegistryPrefix + "url", ConnectHttp.UrlProperty, SqlHttpClient.Prefix + "url", QueueClient.UrlProperty];

    /// <summary>Null without a file. Configs without effect cause a warning.</summary>
    /// <exception cref="FormatException">A security config is wrong or missing.</exception>
    public ClientSecurity? Security =>
        this == None ? null : field ??= Warned(source, () => ClientSecurity.FromParsedFile(values));

    /// <summary>Released versions accepted any value, so an invalid one is only a warning.</summary>
    public int? ApiTimeoutMs
    {
        get
        {
            const string Name = "default.api.timeout.ms";
            try
            {
                return new PropertyReader(values, static name => name == Name).Int32(min: 1, Name);
            }
            catch (FormatException error)
            {
                ConsoleLogging.Warn($"{source}: {error.Message}. The command uses its default timeout");
                return null;
            }
        }
    }

    /// <summary>Reads the file once, because it can be a pipe.</summary>
    /// <inheritdoc cref="Load" path="/exception"/>
    public static ClientProperties Open(string? path) => path is null ? None : new(path, Load(path));

    /// <summary>The properties of a file as they are written. The last value of a repeated name wins.</summary>
    /// <exception cref="FormatException">The file is not a properties file.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static SortedDictionary<string, string> Load(string path) => PropertyReader.ReadFile(path, parsed =>
    {
        var properties = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in parsed)
            properties[name] = value;
        return properties;
    });

    /// <summary>Reads the security configs of one of the dashboard's clusters; null if there are none.</summary>
    /// <exception cref="FormatException">A config is wrong or missing.</exception>
    public static ClientSecurity? Read(string cluster, IReadOnlyList<KeyValuePair<string, string>> settings) =>
        settings.Count == 0 ? null : Warned(cluster, () => ClientSecurity.FromSettings(settings));

    /// <summary>A property with its variables resolved; null if it is not set.</summary>
    /// <exception cref="FormatException">A variable cannot be resolved.</exception>
    public string? Text(string name) => Named(source, () => new PropertyReader(values, one => one == name).Text(name));

    /// <summary>Whether these properties name no brokers, or at least one of <paramref name="servers"/>.</summary>
    public bool MayDescribe(string servers) => !AreDisjoint(Address(BootstrapServers), servers);

    /// <summary>Asks the brokers whether other addresses belong to this cluster too. False if one does not respond.</summary>
    public bool HasClusterIdOf(string servers, ClientSecurity? security)
    {
        var ids = Task.Run(
            () => Task.WhenAll(ClusterIdAsync(Address(BootstrapServers)!, Security), ClusterIdAsync(servers, security)));
        return ids.GetAwaiter().GetResult() is [{ } own, var other] && own == other;

        static async Task<string?> ClusterIdAsync(string servers, ClientSecurity? security)
        {
            await using var admin = new AdminClient(new ClientOptions
            {
                BootstrapServers = servers,
                Security = security,
                DefaultApiTimeoutMs = ClusterIdTimeoutMs,
            });
            try
            {
                return (await admin.DescribeClusterAsync()).ClusterId;
            }
            catch (KafkaException)
            {
                return null;
            }
        }
    }

    /// <summary>Warns if explicit bootstrap servers take the place of different ones in these properties.</summary>
    public void WarnIfOverridden(string servers)
    {
        if (!MayDescribe(servers))
        {
            ConsoleLogging.Warn($"{source}: {BootstrapServers}={Address(BootstrapServers)} has no effect, "
                + $"because the bootstrap servers are set to {servers}");
        }
    }

    /// <summary>The name of an address which shows that the two describe different clusters, or null.</summary>
    public string? FindConflict(ClientProperties other)
    {
        var bothNameBrokers = Address(BootstrapServers) is not null && other.Address(BootstrapServers) is not null;
        var names = bothNameBrokers ? [BootstrapServers] : UrlProperties;
        return Array.Find(names, name => AreDisjoint(Address(name), other.Address(name)));
    }

    /// <summary>As <see cref="Text"/>, but keeps an unresolved variable, as the address may be unused.</summary>
    public string? Address(string name)
    {
        try
        {
            return Text(name);
        }
        catch (FormatException)
        {
            return values.GetValueOrDefault(name);
        }
    }

    /// <summary>
    /// The resolved client properties of an HTTP service. If these properties name that URL themselves, the service
    /// gets the brokers' CA and password unless it has its own.
    /// </summary>
    /// <exception cref="FormatException">A variable cannot be resolved.</exception>
    public Dictionary<string, string> ForService(string prefix, string url)
    {
        string[] prefixes = prefix == RegistryPrefix ? [prefix, "basic.auth.", "bearer.auth."] : [prefix];
        var service = Resolve(values.Append(new(prefix + "url", url)), prefixes);
        if (url != Address(prefix + "url"))
            return service;
        var urls = service[prefix + "url"].Split(',', StringSplitOptions.TrimEntries)
            .Select(static text => Uri.TryCreate(text, UriKind.Absolute, out var one) ? one : null).ToList();
        var usesTls = urls.Exists(static one => one?.Scheme == Uri.UriSchemeHttps);
        // librdkafka's "probe" stands for the operating system's CAs, which are the default.
        if (usesTls && !Has(prefix + "ssl.") && Address("ssl.ca.location") != "probe")
        {
            foreach (var (name, value) in Resolve(values, "ssl.truststore.", "ssl.ca.location"))
                service[prefix + name] = value;
            // Brokers often have a private CA, while a service in front of them has a public one.
            service[prefix + TlsClient.IncludesSystemCas] = "true";
        }
        var protectsPassword = urls.TrueForAll(
            static one => one is { UserInfo: "" } and ({ Scheme: "https" } or { IsLoopback: true }));
        // A service prefers a password to a client certificate, so it would see another principal.
        var hasOwnCredential = Has("basic.auth.") || Has("bearer.auth.") || Has("ssl.key");
        if (protectsPassword && !hasOwnCredential && FindPassword() is { IsToken: false } credential)
            service[prefix + UserInfo] = $"{credential.User}:{credential.Password}";
        return service;

        bool Has(string part) => service.Keys.Any(name => name.Contains(part, StringComparison.Ordinal));
    }

    // An application's file may hold other configs, with variables of its own framework.
    private static Dictionary<string, string> Resolve(
        IEnumerable<KeyValuePair<string, string>> properties, params string[] prefixes)
    {
        bool IsWanted(string name) => prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));
        var needed = properties.Where(one => IsWanted(one.Key) || ConfigProviders.Covers(one.Key));
        return ConfigProviders.Resolve(needed).Where(one => IsWanted(one.Key)).ToDictionary();
    }

    /// <summary>Whether both lists of addresses exist, and have none in common.</summary>
    public static bool AreDisjoint(string? first, string? second)
    {
        static IEnumerable<string> Split(string addresses) => addresses.Split(',', StringSplitOptions.TrimEntries)
            .Select(static one => one.TrimEnd('/').ToLowerInvariant().Replace("localhost:", "127.0.0.1:"));
        return first is not null && second is not null && !Split(first).Intersect(Split(second)).Any();
    }

    private static T Named<T>(string source, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (FormatException error)
        {
            throw new FormatException($"{source}: {error.Message}", error);
        }
    }

    private static ClientSecurity Warned(string source, Func<ClientSecurity> read)
    {
        var security = Named(source, read);
        foreach (var warning in security.Warnings)
            ConsoleLogging.Warn($"{source}: {warning}");
        return security;
    }

    private PasswordCredential? FindPassword()
    {
        try
        {
            var settings = new SecuritySettings(Resolve(values, "sasl."));
            var mechanism = settings["sasl.mechanism"] ?? settings["sasl.mechanisms"];
            return mechanism is PasswordCredential.Plain or PasswordCredential.Scram256 or PasswordCredential.Scram512
                ? (PasswordCredential)SaslSettings.Read(settings)
                : null;
        }
        catch (FormatException)
        {
            // A command that needs no broker must work without valid SASL configs, as in released versions.
            return null;
        }
    }
}
