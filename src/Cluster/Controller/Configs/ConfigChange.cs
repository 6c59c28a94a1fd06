using System.Collections.Immutable;
using Platform.Cluster.Configuration;
using Platform.Cluster.Metadata;

namespace Platform.Cluster.Controller;

/// <summary>Turns the wanted settings of one resource into records. Refusals have Kafka's words: tools look for them.</summary>
internal static class ConfigChange
{
    /// <summary>The resource of each part of a request, with an error where the request names it more than once.</summary>
    public static IEnumerable<(T Target, ConfigResource Resource, ApiError? Error)> Resources<T>(
        IReadOnlyList<T> targets, Func<T, ConfigResource> resourceOf)
    {
        var times = targets.CountBy(resourceOf).ToDictionary();
        return targets.Select(target => (target, resourceOf(target), times[resourceOf(target)] == 1 ? null
            : new ApiError(ErrorCode.InvalidRequest, "Each resource must appear at most once.")));
    }

    /// <summary>Null when every setting has a value and comes once.</summary>
    public static ApiError? CheckNames(IReadOnlyList<(string Name, bool IsMissing)> settings)
    {
        var missing = settings.Where(setting => setting.IsMissing).Select(setting => setting.Name).ToList();
        if (missing.Count > 0)
            return new ApiError(ErrorCode.InvalidRequest, $"Null value not supported for : {string.Join(',', missing)}");
        return settings.DistinctBy(setting => setting.Name).Count() == settings.Count ? null
            : new ApiError(ErrorCode.InvalidRequest, "Error due to duplicate config keys");
    }

    /// <summary>Adds the records that make the settings what is wanted.</summary>
    /// <returns>Null, or why they are refused.</returns>
    public static ApiError? Apply(MetadataImage image, ConfigResource resource, ImmutableSortedDictionary<string,
        string> wanted, BrokerConfig broker, List<IMetadataRecord> records)
    {
        var current = image.Configurations.Of(resource);
        var changed = current.Keys.Union(wanted.Keys).Order(StringComparer.Ordinal)
            .Where(name => current.GetValueOrDefault(name) != wanted.GetValueOrDefault(name)).ToList();
        if ((CheckName(resource) ?? Check(image, resource, wanted, changed, broker) ?? CheckPresence(image, resource)) is { } error)
            return error;
        records.AddRange(changed.SelectMany(name => EligibleLeaders.OnChange(image, resource, name)));
        records.AddRange(changed.Select(name => new ConfigRecord
        {
            ResourceType = (sbyte)resource.Type,
            ResourceName = resource.Name,
            Name = name,
            Value = wanted.GetValueOrDefault(name),
        }));
        return null;
    }

    /// <summary>Type of a setting whose values can be lists; null elsewhere, as Kafka's controllers know no others.</summary>
    public static ConfigKey? Find(ConfigResource resource, string name) => resource.Type switch
    {
        ConfigResourceType.Topic => TopicConfigs.Find(name),
        ConfigResourceType.Broker => BrokerConfigs.Find(name) ?? KnownKafkaKeys.Find(name),
        _ => null,
    };

    /// <summary>Null for a kind of resource whose settings are stored.</summary>
    public static ApiError? CheckType(ConfigResource resource) => resource.Type is ConfigResourceType.Topic
        or ConfigResourceType.Broker or ConfigResourceType.Group or ConfigResourceType.ClientMetrics
        ? null : Refused($"Unknown resource type {(sbyte)resource.Type}");

    // Null when there can be such a resource.
    private static ApiError? CheckName(ConfigResource resource) => resource switch
    {
        { Type: ConfigResourceType.Topic, Name: "" } => Refused("Default topic resources are not allowed."),
        { Type: ConfigResourceType.Topic } => TopicNames.Problem(resource.Name) is { } problem
            ? new ApiError(ErrorCode.InvalidTopicException, problem) : null,
        { Type: ConfigResourceType.Broker } => BrokerConfigCheck.Name(resource.Name),
        { Type: ConfigResourceType.Group, Name: "" } => Refused("Default group resources are not allowed."),
        { Type: ConfigResourceType.ClientMetrics, Name: "" } => Refused("Subscription name can't be empty"),
        _ => CheckType(resource),
    };

    // A group and a subscription may have settings before they are there.
    private static ApiError? CheckPresence(MetadataImage image, ConfigResource resource) => resource.Type switch
    {
        ConfigResourceType.Topic => image.Topics.Find(resource.Name) is not null ? null
            : new ApiError(ErrorCode.UnknownTopicOrPartition, $"The topic '{resource.Name}' does not exist."),
        ConfigResourceType.Broker => BrokerConfigCheck.Presence(image.Cluster, resource.Name),
        _ => null,
    };

    private static ApiError? Check(MetadataImage image, ConfigResource resource,
        ImmutableSortedDictionary<string, string> wanted, List<string> changed, BrokerConfig broker) => resource.Type switch
        {
            ConfigResourceType.Topic => TopicConfigCheck.Problem(wanted, broker, image.Configurations.Of(resource))
                ?? MirrorSupport.Problem(image.Cluster, wanted, image.Configurations.Of(resource)),
            ConfigResourceType.Group => GroupConfigCheck.Problem(wanted, broker),
            ConfigResourceType.ClientMetrics => ClientMetricsCheck.Problem(wanted),
            _ => BrokerConfigCheck.Settings([.. wanted.Where(setting => changed.Contains(setting.Key))],
                    forAll: resource.Name.Length == 0)
                ?? changed.Select(name => EligibleLeaders.Check(image, resource, name, wanted.GetValueOrDefault(name)))
                    .FirstOrDefault(error => error is not null),
        };

    private static ApiError Refused(string message) => new(ErrorCode.InvalidRequest, message);
}
