using Platform.Client.Configuration;
using Platform.Operations.Services;

namespace Platform.Operations.Admin;

/// <summary>A new cluster link, as the configs of the connector that runs it. A worker validates them.</summary>
/// <param name="Name">The name of the link and of its connector.</param>
/// <param name="Source">The bootstrap servers of the source.</param>
internal sealed record LinkCreation(string Name, string Source)
{
    public const string ConnectorClass = "ClusterLinkConnector";
    public const string NameConfig = "name";
    public const string SourceConfig = "source.cluster.bootstrap.servers";
    public const string TopicsConfig = "topics";
    public const string ExcludedConfig = "topics.exclude";
    public const string SourceRegistryConfig = "source.schema.registry.url";
    public const string TargetRegistryConfig = "target.schema.registry.url";
    public const string KeySyncConfig = "encryption.key.sync.enable";
    public const string ServicesConfig = "services";
    public const string ValidationConfig = "validate.link";
    public const string ReverseConfig = "reverse";

    /// <summary>The registry's configs move through its HTTP API, together with the schemas.</summary>
    public const string RegistryService = "registry";

    /// <summary>The values of <see cref="ServicesConfig"/>.</summary>
    public static readonly IReadOnlyList<string> AllServices =
        [.. LinkedService.All.Select(service => service.Name), RegistryService];

    /// <summary>The client properties of the source and of its schema registry.</summary>
    public IEnumerable<KeyValuePair<string, string>> SourceProperties { get; init; } = [];

    public string? SourceRegistry { get; init; }

    /// <summary>Names with wildcards. Without any, the link copies all topics.</summary>
    public IReadOnlyList<string> Topics { get; init; } = [];

    public IReadOnlyList<string> Excluded { get; init; } = [];

    public bool IsReversed { get; init; }

    /// <summary>Further configs of the connector, which take precedence.</summary>
    public IEnumerable<KeyValuePair<string, string>> Overrides { get; init; } = [];

    /// <param name="targetRegistry">Returns the URL of this cluster's registry, if the link copies schemas.</param>
    public Dictionary<string, string> ToConfig(Func<string?> targetRegistry)
    {
        var config = new Dictionary<string, string> { [NameConfig] = Name, ["connector.class"] = ConnectorClass };
        foreach (var (key, value) in SourceProperties)
            config[(PropertyGroups.Of(key) == PropertyGroup.Registry ? "source." : "source.cluster.") + key] = value;
        config[SourceConfig] = Source;
        if (SourceRegistry is not null)
            config[SourceRegistryConfig] = SourceRegistry;
        if (Topics.Count > 0)
            config[TopicsConfig] = string.Join(',', Topics);
        if (Excluded.Count > 0)
            config[ExcludedConfig] = string.Join(',', Excluded);
        if (IsReversed)
            config[ReverseConfig] = "true";
        foreach (var (key, value) in Overrides)
            config[key] = value;
        // The connector's default is false, so that an upgrade does not make an existing link copy secrets.
        if (config.ContainsKey(SourceRegistryConfig))
            config.TryAdd(KeySyncConfig, "true");
        // Only a queue belongs to its topic. The other services can use any topic of the source.
        var copiesAll = config.GetValueOrDefault(TopicsConfig, "*") == "*" && !config.ContainsKey(ExcludedConfig);
        config.TryAdd(ServicesConfig, copiesAll ? string.Join(',', AllServices) : LinkedService.Queues.Name);
        var needsRegistry = config.ContainsKey(SourceRegistryConfig) && !config.ContainsKey(TargetRegistryConfig);
        if (needsRegistry && targetRegistry() is { } url)
            config[TargetRegistryConfig] = url;
        return config;
    }
}
