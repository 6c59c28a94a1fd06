using System.Text.Json.Serialization;

namespace Platform.Api.RestProxy.V3.Configs;

/// <summary>A config of a topic, of a broker, or of all brokers.</summary>
internal sealed record KafkaConfigResource(
    string Kind, ResourceMetadata Metadata, string ClusterId,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? TopicName,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? BrokerId,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? ConfigType,
    string Name, string? Value, bool IsDefault, bool IsReadOnly, bool IsSensitive, string Source,
    IReadOnlyList<ConfigSynonymResource> Synonyms);

/// <summary>A value of the config from another source, in order of precedence.</summary>
internal sealed record ConfigSynonymResource(string Name, string? Value, string Source);

/// <summary>The new value of a config.</summary>
internal sealed record UpdateConfigRequest(string? Value);

/// <summary>Changes to several configs of one resource, applied atomically.</summary>
internal sealed record AlterConfigsRequest(IReadOnlyList<AlterConfigItem> Data, bool ValidateOnly = false);

/// <summary>One change: operation is SET, the default, or DELETE.</summary>
internal sealed record AlterConfigItem(string Name, string? Value = null, string? Operation = null);

/// <summary>Config changes for several topics.</summary>
internal sealed record AlterTopicConfigsRequest(IReadOnlyList<AlterTopicConfigs> Data, bool ValidateOnly = false);

/// <summary>Changes to the configs of one topic, applied atomically.</summary>
internal sealed record AlterTopicConfigs(string TopicName, IReadOnlyList<AlterConfigItem> Configs);

/// <summary>The topics whose configs could not be changed.</summary>
internal sealed record AlterTopicConfigsFailures(IReadOnlyList<AlterTopicConfigsFailure> Failures);

/// <summary>The reason why a topic's configs were not changed.</summary>
internal sealed record AlterTopicConfigsFailure(string TopicName, int ErrorCode, string Message);
