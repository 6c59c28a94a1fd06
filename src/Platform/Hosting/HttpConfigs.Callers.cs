using System.Net;
using Platform.Api;
using Platform.Cluster.Configuration;
using Platform.Cluster.Security;

namespace Platform.Hosting;

internal static partial class HttpConfigs
{
    /// <summary>Who may use the REST proxy and the schema registry, and how their ports are protected.</summary>
    // Made by the other part of this class in its place: the order in which parts of one class begin is nobody's promise, and two classes that begin
    // at once may wait for each other.
    public sealed class CallerConfigs(ConfigGroup group)
    {
        private const string None = "NONE";
        private const string FromUrl = "URL", FromUserInfo = "USER_INFO";

        public ConfigKey<IReadOnlyList<string>> Method { get; } = group.List("authentication.method", None,
            "Authentication for the REST proxy, schema registry and SQL server: BASIC (user and password), BEARER (OAuth token), CERTIFICATE, or"
            + " several of these. The brokers verify the credentials and apply their ACLs, so command.config must use authentication. With"
            + " NONE, every caller acts as the principal of command.config.", oneOf: [None, "BASIC", "BEARER", "CERTIFICATE"]);

        public ConfigKey<bool> AnonymousAdmin { get; } = group.Boolean(ApiOptions.AnonymousAdminConfig, false,
            "Without authentication, let every caller change users and quotas, abort transactions, elect leaders, "
            + "delete a group's offsets and unregister brokers. platform dev allows that by default on loopback.");

        public ConfigKey<string> Realm { get; } = group.String("authentication.realm", Api.AuthenticationRealm,
            "Realm that browsers show in the password prompt.");

        public ConfigKey<IReadOnlyList<string>> Proxies { get; } = group.Custom("trusted.proxies", new ConfigValueType<IReadOnlyList<string>>(
                ConfigType.List, "addresses and networks such as 10.0.0.5 and 10.0.0.0/8, or *", TryParseNetworks,
                networks => string.Join(',', networks), text => (text, "Not a list of addresses")), [],
            "Reverse proxies whose Forwarded and X-Forwarded-* headers the HTTP APIs trust, or * for all. Defaults to all without "
            + "authentication, and to none with it.");

        public ConfigKey<string?> KeystoreLocation { get; } = group.OptionalString("ssl.keystore.location",
            "Keystore (PEM, PKCS12 or JKS) for the REST proxy, schema registry and SQL server, which then accept only HTTPS. New connections use"
            + " a replaced file within 10 seconds.");

        public ConfigKey<string?> KeystoreType { get; } = group.OptionalString("ssl.keystore.type",
            "File format: JKS, PKCS12 or PEM. The format is detected from the content.");

        public ConfigKey<string?> KeystorePassword { get; } = group.OptionalPassword("ssl.keystore.password",
            "Password of the keystore. PEM files need none.");

        public ConfigKey<string?> KeyPassword { get; } = group.OptionalPassword("ssl.key.password",
            "Password of the private key. Defaults to the keystore password.");

        public ConfigKey<string?> TruststoreLocation { get; } = group.OptionalString("ssl.truststore.location",
            "Truststore with the CAs for callers and for other instances of the same service. Defaults to the operating system's CAs.");

        public ConfigKey<string?> TruststoreType { get; } = group.OptionalString("ssl.truststore.type",
            "File format: JKS, PKCS12 or PEM. The format is detected from the content.");

        public ConfigKey<string?> TruststorePassword { get; } = group.OptionalPassword("ssl.truststore.password", "Password of the truststore.");

        public ConfigKey<string> ClientAuthentication { get; } = group.String("ssl.client.authentication", None,
            "Whether a client certificate is REQUIRED, REQUESTED or not used (NONE). To use it as the caller's principal, also add "
            + "CERTIFICATE to authentication.method.", oneOf: [None, "REQUESTED", "REQUIRED"]);

        public ConfigKey<string> PrincipalMappingRules { get; } = group.String("ssl.principal.mapping.rules", "DEFAULT",
            "Comma-separated rules that map a caller's certificate subject to a principal, as on brokers: RULE:pattern/replacement/[L|U]"
            + " or DEFAULT.");

        public ConfigKey<IReadOnlyList<string>> EnabledProtocols { get; } = group.List("ssl.enabled.protocols", "TLSv1.2,TLSv1.3",
            "TLS versions for the HTTP APIs: TLSv1.2 and TLSv1.3.");

        public ConfigKey<IReadOnlyList<string>> CipherSuites { get; } = group.List("ssl.cipher.suites", "",
            "Cipher suites for the HTTP APIs, by their IANA names. Defaults to those of the operating system.");

        public ConfigKey<string> RegistryLoginSource { get; } = group.String("schema.registry.basic.auth.credentials.source", FromUrl,
            "Source of the dashboard's schema registry credentials: URL for those in schema.registry.url, or USER_INFO.",
            oneOf: [FromUrl, FromUserInfo]);

        public ConfigKey<string?> RegistryUserInfo { get; } = group.OptionalPassword("schema.registry.basic.auth.user.info",
            "The dashboard's schema registry credentials for USER_INFO, as user:password.");

        /// <summary>Those that are options of the command, too. Passwords are none: others could read them in the list of processes.</summary>
        public IReadOnlyList<ConfigKey> Options =>
            [Method, Realm, Proxies, KeystoreLocation, TruststoreLocation, ClientAuthentication];

        /// <summary>The methods as the APIs take them.</summary>
        public AuthenticationMethods Methods(ProcessConfig config) => config[Method].Where(static name => name != None)
            .Aggregate(AuthenticationMethods.None, static (all, name) => all | Enum.Parse<AuthenticationMethods>(name, ignoreCase: true));

        /// <summary>Makes users of the names in certificates.</summary>
        /// <exception cref="ConfigException">A rule means nothing.</exception>
        public Func<string, string?> UserOfCertificate(ProcessConfig config)
        {
            try
            {
                return PrincipalMapping.Parse(config[PrincipalMappingRules]).Map;
            }
            catch (FormatException error)
            {
                throw new ConfigException(new ConfigProblem(PrincipalMappingRules.Name, null, error.Message));
            }
        }

        /// <summary>The registry's address with the login in it.</summary>
        /// <exception cref="ConfigException">There shall be a login, and is none.</exception>
        public Uri? RegistryAddress(ProcessConfig config)
        {
            if (config.Get(SchemaRegistry) is not { } url || config[RegistryLoginSource] != FromUserInfo)
                return config.Get(SchemaRegistry) is { } plain ? new Uri(plain) : null;
            return config.Get(RegistryUserInfo)?.Split(':', 2) is [{ Length: > 0 } user, var password]
                ? new UriBuilder(url) { UserName = Uri.EscapeDataString(user), Password = Uri.EscapeDataString(password) }.Uri
                : throw new ConfigException(new ConfigProblem(RegistryUserInfo.Name, null, "is missing, or is not in the format user:password"));
        }

        private static bool TryParseNetworks(string text, out IReadOnlyList<string> networks)
        {
            networks = ConfigValueTypes.Split(text);
            return networks.All(static one => one == "*" || IPAddress.TryParse(one, out _) || IPNetwork.TryParse(one, out _));
        }
    }
}
