using Platform.Api;
using Platform.Cluster.Configuration;

namespace Platform.Hosting;

internal static partial class HttpConfigs
{
    /// <summary>The configs of the REST proxy's queues and webhooks.</summary>
    public sealed class QueueConfigs(ConfigGroup group)
    {
        public ConfigKey<string> Topic { get; } = group.String("queues.topic", Api.QueuesTopic,
            "Topic in which all REST proxies of a cluster store queues and their unfinished messages.");

        public ConfigKey<WebhookTargets> AllowedTargets { get; } = group.Custom(WebhookTargets.ConfigName,
            new ConfigValueType<WebhookTargets>(ConfigType.List,
                "a comma-separated list of addresses, networks and host names, such as 10.1.0.0/16,*.example.com",
                WebhookTargets.TryParse, targets => targets.ToString(),
                text => (text, "Not a list of addresses, networks and host names")),
            Api.WebhookTargets,
            "Addresses, networks and host names to which webhooks may connect. A host name allows only public "
            + "addresses. platform dev allows loopback by default.");

        public ConfigKey<string?> EncryptionKey { get; } = group.OptionalPassword("webhook.encryption.key",
            "Encrypts the stored passwords of webhook creators. It must be the same on all REST proxies, and defaults "
            + "to the password in command.config.");
    }
}
