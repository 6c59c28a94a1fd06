using Platform.Client.Configuration;
using Platform.Serialization.Registry;

namespace Platform.Connect.Configuration;

/// <summary>The validated configs of a worker.</summary>
internal sealed class WorkerConfig
{
    private const string KafkaFileConnectors = "connect-file";

    private static readonly string[] PluginPrefixes = ["key.converter.", "value.converter.", "header.converter."];
    private static readonly string[] ClientPrefixes = ["producer.", "consumer.", "admin."];
    private static readonly string[] TopicPrefixes = ["config.storage.", "offset.storage.", "status.storage."];

    private readonly Dictionary<string, string> _providers;
    private readonly List<string> _ignored = [];

    /// <param name="properties">The worker's properties, without those of its REST API.</param>
    /// <exception cref="FormatException">Configs are missing or invalid. The message lists them.</exception>
    public WorkerConfig(IEnumerable<KeyValuePair<string, string>> properties)
    {
        Values = new Config(ConfigProviders.Resolve(properties));
        _providers = Values.Values.Where(property => ConfigProviders.Covers(property.Key)).ToDictionary();
        IsDistributed = Values.IsSet(DistributedKeys.GroupId) || !Values.IsSet(WorkerKeys.OffsetFile);
        List<ConfigKey> keys = [.. ConfigKey.DeclaredIn(typeof(WorkerKeys))];
        if (IsDistributed)
            keys.AddRange(ConfigKey.DeclaredIn(typeof(DistributedKeys)));
        KafkaProperties.ThrowIfAny(PluginValidation.CheckKeys(keys, Values).Select(error => error.Message).DefaultIfEmpty(CrossKeyProblem()).OfType<string>());

        var declared = keys.Select(key => key.Name).Except([WorkerKeys.BootstrapServers.Name]).ToHashSet();
        if (Values.IsSet(WorkerKeys.Registry))
            declared.UnionWith(RegistryProperties.Select(property => property.Key));
        string[] prefixes = [.. PluginPrefixes, .. ClientPrefixes, .. TopicPrefixes];
        var clientProperties = Values.Values.Where(property =>
            !declared.Contains(property.Key) && !prefixes.Any(prefix => property.Key.StartsWith(prefix, StringComparison.Ordinal)));
        Client = ClientConfigs.Admin(new Config(("client.id", "connect-worker")).With(clientProperties), _ignored.Add);

        PluginPath = Get(WorkerKeys.PluginPath);
        // In Apache Kafka's quickstart, adding this jar to plugin.path is what enables the file connectors.
        var namesFileConnectors = PluginPath.Any(path => Path.GetFileName(path).StartsWith(KafkaFileConnectors, StringComparison.Ordinal));
        var directories = Get(WorkerKeys.AllowedPaths);
        Files = namesFileConnectors && directories.Count == 0 ? FileAccessPolicy.Unrestricted : new FileAccessPolicy(directories);
    }

    public Config Values { get; }

    public bool IsDistributed { get; }

    public bool IsExactlyOnce => IsDistributed && Get(DistributedKeys.ExactlyOnce) == "enabled";

    /// <summary>The options of the worker's own clients. The clients of connectors do not inherit them.</summary>
    public ClientOptions Client { get; }

    public FileAccessPolicy Files { get; init; }

    public IReadOnlyList<string> PluginPath { get; init; }

    /// <summary>The configs that have no effect.</summary>
    public IReadOnlyList<string> Ignored => _ignored;

    private IEnumerable<KeyValuePair<string, string>> RegistryProperties =>
        Values.Values.Where(property => PropertyGroups.Of(property.Key) == PropertyGroup.Registry);

    public T Get<T>(ConfigKey<T> key) => Values.Get(key);

    /// <summary>Earlier releases have ignored these configs, so an invalid one does not stop the worker.</summary>
    /// <exception cref="ConfigException">One of the registry's configs is invalid.</exception>
    public SchemaRegistryOptions? ReadRegistry()
    {
        try
        {
            return Values.IsSet(WorkerKeys.Registry) ? SchemaRegistryOptions.FromProperties(RegistryProperties) : null;
        }
        catch (FormatException error)
        {
            throw new ConfigException(WorkerKeys.Registry.Name, $"In the worker's configs: {error.Message}");
        }
    }

    public TimeSpan Duration(ConfigKey<int> key) => TimeSpan.FromMilliseconds(Get(key));

    /// <summary>Resolves the variables of the worker's config providers in one config of a connector. Other variables stay as they are,
    /// because connectors use the same syntax for their own templates.</summary>
    /// <exception cref="ConfigException">A provider does not have the value.</exception>
    public string Resolve(string name, string value)
    {
        try
        {
            return ConfigProviders.ResolveDeclared(value, _providers);
        }
        catch (FormatException error)
        {
            throw new ConfigException(name, $"Invalid value for configuration {name}: {error.Message}");
        }
    }

    /// <summary>Whether the override policy lets connectors set a client property.</summary>
    public bool AllowsOverride(string property) => Get(WorkerKeys.OverridePolicy) switch
    {
        WorkerKeys.AllOverrides => true,
        WorkerKeys.PrincipalOverrides => property is "security.protocol" or "sasl.mechanism" or "sasl.jaas.config",
        WorkerKeys.AllowlistOverrides => Get(WorkerKeys.OverrideAllowlist).Contains(property),
        _ => false,
    };

    private string? CrossKeyProblem()
    {
        string? Text(ConfigKey key) => Values.TextOf(key);

        if (!IsDistributed)
        {
            var wantsExactlyOnce = "enabled".Equals(Text(DistributedKeys.ExactlyOnce), StringComparison.OrdinalIgnoreCase);
            return wantsExactlyOnce ? $"{DistributedKeys.ExactlyOnce.Name} requires a distributed worker. Set group.id and the three topics." : null;
        }
        string?[] topics = [Text(DistributedKeys.ConfigTopic), Text(DistributedKeys.OffsetTopic), Text(DistributedKeys.StatusTopic)];
        return topics.Distinct().Count() < topics.Length ? "config.storage.topic, offset.storage.topic and status.storage.topic must all differ." : null;
    }
}
