using Platform.Cluster.Configuration;
using Platform.Connect.Rest;

namespace Platform.Hosting;

internal static partial class HttpConfigs
{
    /// <summary>How the dashboard reaches Kafka Connect. The names are those of the CLI's profiles.</summary>
    internal sealed class ConnectConfigs
    {
        private const string Tls = ConnectHttp.TlsPrefix;

        public ConnectConfigs(ConfigGroup group)
        {
            Url = group.Custom(ConnectHttp.UrlProperty, ConfigValueTypes.Text<string?>("an http:// or https:// URL", IsWebAddress, _ => "Not a URL"), null,
                "Kafka Connect worker whose connectors the dashboard shows. platform dev uses its own worker.");
            All =
            [
                Url,
                group.OptionalPassword(ConnectHttp.UserInfoProperty, "The dashboard's credentials for Kafka Connect, as user:password."),
                group.OptionalString(Tls + "truststore.location", "Truststore with the CA of the Connect worker. Defaults to the operating system's CAs."),
                group.OptionalPassword(Tls + "truststore.password", "Password of that truststore."),
                group.OptionalString(Tls + "keystore.location", "Keystore with the dashboard's client certificate for Kafka Connect."),
                group.OptionalPassword(Tls + "keystore.password", "Password of that keystore. PEM files need none."),
            ];
        }

        public ConfigKey<string?> Url { get; }

        public IReadOnlyList<ConfigKey> All { get; }

        /// <summary>The properties of the REST client; null without a URL.</summary>
        public Dictionary<string, string>? ClientProperties(ProcessConfig config) =>
            config.Get(Url) is null ? null : config.Beginning([.. All.Select(key => key.Name)]).ToDictionary();
    }
}
