using System.Reflection;
using Platform.Api;
using Platform.Broker.Hosting;
using Platform.Client.Configuration;
using Platform.Cluster.Configuration;
using Platform.Connect.Configuration;
using Platform.Connect.Server;
using Platform.Connect.Workers;
using ConnectConfig = Platform.Connect.Config;

namespace Platform.Hosting;

/// <summary>The properties of a Connect worker, divided between the worker, its REST API and the options that all HTTP APIs share.</summary>
/// <param name="Worker">The worker's configs.</param>
/// <param name="Rest">The values of <see cref="RestKeys"/>.</param>
/// <param name="Http">Authentication, TLS and limits of the REST API.</param>
internal sealed record ConnectSettings(WorkerConfig Worker, ConnectConfig Rest, ApiOptions Http)
{
    private const string SslPrefix = "ssl.";
    private const string HttpsPrefix = "listeners.https.";

    /// <summary>The configs of the other HTTP APIs that a worker has too.</summary>
    public static readonly IReadOnlyList<ConfigKey> SharedKeys =
    [
        HttpConfigs.Callers.Method, HttpConfigs.Callers.Realm, HttpConfigs.Callers.Proxies, HttpConfigs.Callers.PrincipalMappingRules,
        HttpConfigs.AllowOrigin, HttpConfigs.MaxBodyBytes, HttpConfigs.RequestsPerSecond,
    ];

    private static readonly IReadOnlyList<Connect.ConfigKey> RestKeyList = Connect.ConfigKey.DeclaredIn(typeof(RestKeys));

    /// <summary>Whether anyone who can reach this machine can create connectors.</summary>
    public bool IsOpenToNetwork => Http.Authentication == AuthenticationMethods.None
        && Rest.Get(RestKeys.Listeners).Any(listener => !RequiresCertificate(listener) && !listener.IsLoopback);

    /// <param name="properties">The worker's properties. The last value of a repeated name wins.</param>
    /// <param name="variables">The environment, for the <c>PLATFORM_*</c> variables of the shared configs.</param>
    /// <exception cref="FormatException">A config is invalid.</exception>
    /// <exception cref="ConfigException">A shared config is invalid.</exception>
    public static ConnectSettings Parse(IEnumerable<KeyValuePair<string, string>> properties, IEnumerable<KeyValuePair<string, string>> variables)
    {
        var written = WithCurrentNames(properties);
        var resolved = new ConnectConfig(ConfigProviders.Resolve(written));
        var rest = new ConnectConfig(resolved.Values.Where(property => IsRestKey(property.Key)));
        if (Connect.PluginValidation.CheckKeys(RestKeyList, rest) is [_, ..] errors)
            throw new FormatException(string.Join(Environment.NewLine, errors.Select(error => error.Message)));
        if (rest.Get(RestKeys.Listeners).Count == 0)
            throw new FormatException($"{RestKeys.Listeners.Name} is empty. Set it to a URL such as http://localhost:{RestKeys.DefaultPort}");

        var worker = new WorkerConfig(written.Where(property =>
            !IsRestKey(property.Key) && !IsSharedKey(property.Key) && !property.Key.StartsWith(HttpsPrefix, StringComparison.Ordinal)));
        var shared = ProcessConfig.Parse(HttpConfigs.Group, overrides: resolved.Values.Where(property => IsSharedKey(property.Key)),
            environment: variables, protective: HttpConfigs.Protective);
        var http = shared.ForApi() with
        {
            BootstrapServers = worker.Client.BootstrapServers,
            Security = worker.Client.Security,
            Ssl = SslOf(resolved, rest),
            Admission = HttpAdmission.Limit,
        };
        RequireProtection(rest, http);
        return new ConnectSettings(worker, rest, http);
    }

    /// <summary>The connectors and their drivers are loaded only when a worker needs a plugin.</summary>
    public static IEnumerable<Assembly> BuiltInPlugins() => [Assembly.Load("Platform.Connectors")];

    /// <inheritdoc cref="ConnectServer.StartAsync"/>
    public Task<ConnectServer> StartAsync(ILoggerFactory loggers, bool isEmbedded, CancellationToken cancellation)
    {
        var options = new WorkerOptions(Worker, BuiltInPlugins)
        {
            Loggers = loggers,
            LogLevel = ConsoleLogging.Settings.Level ?? (isEmbedded ? LogLevel.Warning : LogLevel.Information),
            IsEmbedded = isEmbedded,
        };
        return ConnectServer.StartAsync(options, Rest, Http, cancellation);
    }

    private bool RequiresCertificate(RestListener listener) => listener.IsTls
        && "required".Equals(Http.Ssl.GetValueOrDefault(HttpConfigs.Callers.ClientAuthentication.Name), StringComparison.OrdinalIgnoreCase);

    private static bool IsRestKey(string name) => RestKeyList.Any(key => key.Name == name);

    // A misspelled authentication.method must be an error. As a config without effect, it would leave the REST API open.
    private static bool IsSharedKey(string name) =>
        SharedKeys.Any(key => key.Name == name) || ProtectiveConfigs.Nearest(name, [HttpConfigs.Callers.Method.Name]) is not null;

    private static Dictionary<string, string> WithCurrentNames(IEnumerable<KeyValuePair<string, string>> properties)
    {
        var values = new Dictionary<string, string>(new ConnectConfig(properties).Values, StringComparer.Ordinal);
        if (values.Remove("access.control.allow.origin", out var origins))
            values.TryAdd(HttpConfigs.AllowOrigin.Name, origins);
        // Kafka 3.0 has removed these two, but most compose files still set them.
        var hasHost = values.Remove("rest.host.name", out var host);
        if (values.Remove("rest.port", out var port) || hasHost)
            values.TryAdd(RestKeys.Listeners.Name, $"http://{host}:{port ?? $"{RestKeys.DefaultPort}"}");
        return values;
    }

    // As in Apache Kafka, the ssl.* configs of the worker's clients also serve its REST API, unless that has any of its own.
    private static Dictionary<string, string> SslOf(ConnectConfig all, ConnectConfig rest)
    {
        if (!rest.Get(RestKeys.Listeners).Concat(rest.Get(RestKeys.AdminListeners)).Any(listener => listener.IsTls))
            return [];
        var own = all.WithPrefix(HttpsPrefix);
        var ssl = (own.Values.Count > 0 ? own : all).Values.Where(property => property.Key.StartsWith(SslPrefix, StringComparison.Ordinal)).ToDictionary();
        if ((ssl.GetValueOrDefault("ssl.client.auth") ?? all.Values.GetValueOrDefault("ssl.client.auth")) is { } clientAuthentication)
            ssl.TryAdd(HttpConfigs.Callers.ClientAuthentication.Name, clientAuthentication);
        return ssl;
    }

    private static void RequireProtection(ConnectConfig rest, ApiOptions http)
    {
        var method = HttpConfigs.Callers.Method.Name;
        if (http.Authentication == AuthenticationMethods.None && rest.Get(RestKeys.Extensions).Count > 0)
        {
            throw new FormatException($"{RestKeys.Extensions.Name} names Java classes, which this worker cannot load, so its REST API would be open. "
                + $"Set {method}=BASIC, or remove the config");
        }
        if (http.Authentication != AuthenticationMethods.None && http.Security is null)
        {
            throw new FormatException($"{method}: the brokers verify callers, so they must require authentication. "
                + "Set security.protocol, sasl.mechanism and sasl.jaas.config for the worker");
        }
    }
}
