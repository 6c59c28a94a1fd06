using System.IO.Enumeration;
using Platform.Client;
using Platform.Client.Copying;
using Platform.Connectors.Mirror;
using Platform.Connectors.Registry;
using Platform.Serialization.Registry;

namespace Platform.Connectors.Links;

/// <summary>The clients and filters of a link.</summary>
internal sealed class LinkSettings
{
    /// <summary>Short, so that an outage soon appears in the link's reports.</summary>
    private const int ApiTimeoutMs = 10_000;

    private readonly IReadOnlyList<string> _topics;
    private readonly IReadOnlyList<string> _excludedTopics;
    private readonly IReadOnlyList<string> _excludedGroups;

    /// <exception cref="ConfigException">A config is missing or invalid.</exception>
    public LinkSettings(PluginContext context)
    {
        Context = context;
        _topics = Config.Get(ClusterLinkConnector.Topics);
        _excludedTopics = Config.Get(ClusterLinkConnector.ExcludedTopics);
        _excludedGroups = Config.Get(ClusterLinkConnector.ExcludedGroups);
        ExcludedConfigs = Config.Get(ClusterLinkConnector.ExcludedConfigs);
        Config.Get(ClusterLinkConnector.SourceServers);
        var source = MskIam.IsUsedBy(Config) ? MskIam.ClientOptions(context) : SourceOptions(context);
        Source = source with { DefaultApiTimeoutMs = ApiTimeoutMs };
        Target = context.Kafka with { DefaultApiTimeoutMs = ApiTimeoutMs };
        if (Config.Get(ClusterLinkConnector.SourceRegistry) is null)
            return;
        if (Config.Get(ClusterLinkConnector.TargetRegistry) is null)
            throw new ConfigException(
                ClusterLinkConnector.TargetRegistry.Name, "Schemas need a registry in the target.");
        Registries = (RegistryOptions("source."), RegistryOptions("target."));
    }

    public PluginContext Context { get; }

    public Config Config => Context.Config;

    public string Link => Context.ConnectorName;

    public ClientOptions Source { get; }

    public ClientOptions Target { get; }

    /// <summary>Null if the link copies no schemas.</summary>
    public (SchemaRegistryOptions Source, SchemaRegistryOptions Target)? Registries { get; }

    public IReadOnlyList<string> ExcludedConfigs { get; }

    public bool HasChosenTopics => !_topics.Contains("*");

    public long NowMs => Context.Time.GetUtcNow().ToUnixTimeMilliseconds();

    public static ClientOptions SourceOptions(PluginContext context) =>
        new MirrorClusters(context).Admin(MirrorClusters.Source);

    public static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    /// <summary>
    /// Topics that start with _ hold the state of the source's own servers, so * does not match them.
    /// </summary>
    public bool IncludesTopic(string topic)
    {
        if (topic == LinkReports.Topic || _excludedTopics.Any(pattern => Matches(pattern, topic)))
            return false;
        return _topics.Any(pattern => Matches(pattern, topic) && (pattern.StartsWith('_') || !topic.StartsWith('_')));
    }

    public bool IncludesGroup(string group) => !_excludedGroups.Any(pattern => Matches(pattern, group));

    private SchemaRegistryOptions RegistryOptions(string prefix) =>
        RegistryConfig.ClientOptions(Context with { Config = Config.WithPrefix(prefix) });
}
