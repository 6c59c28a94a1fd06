using System.IO.Enumeration;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Configuration;
using Platform.Client.Metadata;
using Platform.Connectors.Mirror;
using Platform.Connectors.Registry;
using Platform.Operations.Admin;
using Platform.Operations.Copying;
using Platform.Operations.Services;
using Platform.Serialization.Registry;

namespace Platform.Connectors.Links;

/// <summary>The clients and filters of a link.</summary>
internal sealed class LinkSettings
{
    public const string NoServices = "none";

    public static readonly string ServiceNames = $"{string.Join(", ", LinkCreation.AllServices)}, or {NoServices}";

    /// <summary>Short, so that an outage soon appears in the link's reports.</summary>
    private const int ApiTimeoutMs = 10_000;

    private readonly IReadOnlyList<string> _topics;
    private readonly IReadOnlyList<string> _excludedTopics;
    private readonly IReadOnlyList<string> _excludedGroups;
    private readonly IReadOnlyList<string> _excludedConfigs;
    private readonly IReadOnlyList<string> _includedConfigs;

    /// <exception cref="ConfigException">A config is missing or invalid.</exception>
    public LinkSettings(PluginContext context)
    {
        Context = context;
        _topics = Config.Get(ClusterLinkConnector.Topics);
        _excludedTopics = Config.Get(ClusterLinkConnector.ExcludedTopics);
        _excludedGroups = Config.Get(ClusterLinkConnector.ExcludedGroups);
        _excludedConfigs = Config.Get(ClusterLinkConnector.ExcludedConfigs);
        _includedConfigs = Config.Get(ClusterLinkConnector.IncludedConfigs);
        var services = Config.Get(ClusterLinkConnector.Services);
        if (services.Except([.. LinkCreation.AllServices, NoServices]).FirstOrDefault() is { } unknown)
            throw ClusterLinkConnector.Services.Invalid(unknown, $"Use {ServiceNames}");
        Services = [.. LinkedService.All.Where(service => services.Contains(service.Name))];
        CopiesRegistryConfigs = services.Contains(LinkCreation.RegistryService);
        Config.Get(ClusterLinkConnector.SourceServers);
        var source = MskIam.IsUsedBy(Config) ? MskIam.ClientOptions(context) : SourceOptions(context);
        Source = source with { DefaultApiTimeoutMs = ApiTimeoutMs };
        Target = context.Kafka with { DefaultApiTimeoutMs = ApiTimeoutMs };
        if (Config.Get(ClusterLinkConnector.SourceRegistry) is null)
            return;
        if (Config.Get(ClusterLinkConnector.TargetRegistry) is null)
            throw new ConfigException(
                ClusterLinkConnector.TargetRegistry.Name, "Schemas need a registry in the target.");
        var (from, to) = (RegistryOptions("source."), RegistryOptions("target."));
        Registries = (from, WithAccessOfWorker(to));
        ConfiguredRegistries = $"{from},{to}";
    }

    public PluginContext Context { get; }

    public Config Config => Context.Config;

    public string Link => Context.ConnectorName;

    public ClientOptions Source { get; }

    public ClientOptions Target { get; }

    /// <summary>Null if the link copies no schemas.</summary>
    public (SchemaRegistryOptions Source, SchemaRegistryOptions Target)? Registries { get; }

    /// <summary>The registries' URLs without credentials. They are the same on every worker.</summary>
    public string ConfiguredRegistries { get; } = "";

    public IReadOnlyList<LinkedService> Services { get; }

    public bool CopiesRegistryConfigs { get; }

    /// <summary>Whether the link copies all topics, and its config does not name the services that move.</summary>
    public bool PredatesServices => _topics.Contains("*") && !Config.IsSet(ClusterLinkConnector.Services);

    /// <summary>0 if the link reserves no schema ids.</summary>
    public int SchemaIdGap => Registries is null ? 0 : Config.Get(ClusterLinkConnector.SchemaIdGap);

    /// <summary>Null if each refresh copies the topic configs.</summary>
    public long? ConfigSyncMs => Config.Get(ClusterLinkConnector.ConfigSyncMs);

    public long NowMs => Context.Time.GetUtcNow().ToUnixTimeMilliseconds();

    public static ClientOptions SourceOptions(PluginContext context) =>
        new MirrorClusters(context with { Config = ClientFiles.Resolve(context.Config, context.Files) })
            .Admin(MirrorClusters.Source);

    public static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    /// <summary>Without the source's catalog, only the default names of service topics are known.</summary>
    public static bool Selects(
        IEnumerable<string> patterns, IEnumerable<string> excluded, string topic, ServiceCatalog? source = null) =>
        !excluded.Any(pattern => Matches(pattern, topic))
        && patterns.Any(pattern => Matches(pattern, topic) && (source ?? ServiceCatalog.Defaults).MayLink(topic, pattern));

    public bool IncludesTopic(string topic, ServiceCatalog source) => Selects(_topics, _excludedTopics, topic, source);

    public bool ExcludesTopic(string topic) => _excludedTopics.Any(pattern => Matches(pattern, topic));

    /// <summary>Whether a link of all topics would mirror a new one whose name is, or starts with, this text.</summary>
    public bool SelectsFutureTopic(string name) => _topics.Contains("*") && !ExcludesTopic(name);

    /// <summary>Why the link must not copy this cluster; null if it may.</summary>
    public string? ProblemOfSource(ClusterMetadata source, ClusterMetadata target)
    {
        if (LinkRules.IsSameCluster(source, target))
            return LinkRules.LinkToItself;
        var expected = Config.Get(ClusterLinkConnector.SourceId);
        if (string.IsNullOrEmpty(expected) || source.ClusterId is null || source.ClusterId == expected)
            return null;
        return $"The source cluster has the id {source.ClusterId}, not {expected}. Check its bootstrap servers.";
    }

    /// <summary>Identifies the link among those of all clusters, once the client has read the metadata.</summary>
    public string OwnerIn(AdminClient target) => $"{target.Cluster.Metadata.ClusterId}/{Link}";

    public bool IncludesConfig(string name) => !_excludedConfigs.Contains(name)
        && (_includedConfigs.Count == 0 || _includedConfigs.Contains(name) || InheritedConfigs.Names.Contains(name));

    public bool IncludesGroup(string group) => !_excludedGroups.Any(pattern => Matches(pattern, group));

    // The worker's options include its URLs, so its credentials never reach a URL that a connector has chosen.
    private SchemaRegistryOptions WithAccessOfWorker(SchemaRegistryOptions given)
    {
        var hasOnlyUrl = Config.WithPrefix("target.").Values.Keys
            .Count(name => PropertyGroups.Of(name) == PropertyGroup.Registry) == 1;
        if (!hasOnlyUrl || given.Urls.Any(url => url.UserInfo.Length > 0) || Context.ReadRegistry() is not { } own)
            return given;
        return own.Urls.Intersect(given.Urls).Any() ? own with { TimeProvider = Context.Time } : given;
    }

    private SchemaRegistryOptions RegistryOptions(string prefix) =>
        RegistryConfig.ClientOptions(Context with { Config = Config.WithPrefix(prefix) });
}
