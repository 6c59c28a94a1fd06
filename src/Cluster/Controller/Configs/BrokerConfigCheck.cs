using System.Globalization;
using Platform.Cluster.Configuration;
using Platform.Cluster.Metadata;

namespace Platform.Cluster.Controller;

/// <summary>Checks settings that are to be stored for a broker, or for all of them.</summary>
internal static class BrokerConfigCheck
{
    // A name so near to a known one is a slip; any other may belong to a plug-in of a broker in the cluster.
    private const int SlipDistance = 2;

    /// <summary>Null when the name can be that of a broker; an empty one stands for all.</summary>
    public static ApiError? Name(string name) => name.Length == 0 || IdOf(name) is not null ? null
        : new ApiError(ErrorCode.InvalidRequest, $"Node id must be an integer, but it is: {name}");

    /// <summary>Null when the broker is registered.</summary>
    public static ApiError? Presence(ClusterImage cluster, string name) =>
        IdOf(name) is not { } id || cluster.Broker(id) is not null ? null
            : new ApiError(ErrorCode.BrokerIdNotRegistered, $"No node with id {id} found.");

    /// <summary>Null when the settings can be stored.</summary>
    public static ApiError? Settings(IReadOnlyList<KeyValuePair<string, string>> settings, bool forAll) =>
        Refuse(settings, key => key.UpdateMode == ConfigUpdateMode.ReadOnly, "Cannot update these configs dynamically")
        ?? Refuse(settings, key => forAll && key.UpdateMode == ConfigUpdateMode.PerBroker,
            "Cannot update these configs at default cluster level, broker id must be specified")
        ?? (forAll ? null : RejectBalancerConfigs(settings))
        ?? Refuse(settings, key => key.Name.StartsWith("ssl.", StringComparison.Ordinal),
            "These security configs can be dynamically updated only per-listener using the listener prefix")
        ?? settings.Select(setting => Value(setting.Key, setting.Value)).FirstOrDefault(error => error is not null);

    private static ApiError? Refuse(
        IReadOnlyList<KeyValuePair<string, string>> settings, Func<ConfigKey, bool> isWrong, string why)
    {
        var names = settings.Select(setting => setting.Key)
            .Where(name => (BrokerConfigs.Find(name) ?? KnownKafkaKeys.Find(name)) is { } key && isWrong(key)).ToList();
        return names.Count == 0 ? null : new ApiError(ErrorCode.InvalidRequest, $"{why}: [{string.Join(", ", names)}]");
    }

    // Any broker may run the balancer, and it reads only its own configs.
    private static ApiError? RejectBalancerConfigs(IReadOnlyList<KeyValuePair<string, string>> settings)
    {
        var (name, value) = settings.FirstOrDefault(
            setting => BrokerConfigs.IsBalancerConfig(setting.Key) && BrokerConfigs.Find(setting.Key) is not null);
        if (name is null)
            return null;
        return new ApiError(ErrorCode.InvalidRequest,
            $"Cannot update {name} for a single broker, because it applies to the whole cluster. "
            + $"Run 'platform configs alter --broker default --set {name}={value}'");
    }

    private static ApiError? Value(string name, string value)
    {
        if (BrokerConfigs.Find(name) is { } key)
            return key.Validate(value, out _) ? null : new ApiError(ErrorCode.InvalidRequest, key.Refusal(value));
        if (BrokerConfigs.IsBalancerConfig(name))
            return UnknownBalancerConfig(name);
        // Everybody who may read the metadata log could read it.
        if (ListenerSettings.KeyOf(name) is { IsSensitive: true })
            return new ApiError(ErrorCode.InvalidRequest, $"{name} is a secret and cannot be stored in the cluster metadata. Set it in the node's config file");
        if (ListenerSettings.KeyOf(name) is { } staticKey && NeedsRestart(staticKey))
            return new ApiError(ErrorCode.InvalidRequest,
                $"Cannot update these configs dynamically: [{name}]. Set it in the node's config file and restart the node");
        if (ListenerSettings.KeyOf(name) is { } ofListener && !ofListener.Validate(value, out _))
            return new ApiError(ErrorCode.InvalidRequest, ofListener.Refusal(value));
        if (ProtectiveConfigs.WhyUnsafeToIgnore(name, value) is { } danger)
            return new ApiError(ErrorCode.InvalidConfig, $"{name} {danger}");
        if (KnownKafkaKeys.Contains(name, out _))
            return null;
        var meant = KeySuggestion.For(name, BrokerConfigs.All.Select(known => known.Name), SlipDistance);
        return meant is null ? null
            : new ApiError(ErrorCode.InvalidConfig, $"Unknown config name: {name}; did you mean {meant}?");
    }

    // No plug-in uses this prefix, so the name is a mistake however far it is from a known one.
    private static ApiError UnknownBalancerConfig(string name)
    {
        var known = BrokerConfigs.All.Select(key => key.Name)
            .Where(other => BrokerConfigs.IsBalancerConfig(other) && !BrokerConfigs.IsBalancerState(other));
        return new ApiError(ErrorCode.InvalidConfig,
            $"Unknown config name: {name}. The balancer's configs are: {string.Join(", ", known)}");
    }

    // A running listener reloads its TLS configs and its connection limits, but not how it authenticates with SASL.
    private static bool NeedsRestart(ConfigKey key) =>
        key.Name.StartsWith("sasl.", StringComparison.Ordinal) || key == BrokerConfigs.ConnectionsMaxReauthMs;

    private static int? IdOf(string name) =>
        int.TryParse(name, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var id) ? id : null;
}
