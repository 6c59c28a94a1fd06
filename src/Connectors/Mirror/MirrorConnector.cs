namespace Platform.Connectors.Mirror;

/// <summary>What the three connectors of MirrorMaker 2 share.</summary>
public abstract class MirrorConnector : SourceConnector
{
    private const string Bytes = "org.apache.kafka.connect.converters.ByteArrayConverter";

    internal static readonly ConfigKey<string> SourceAlias = ConfigKey.String("source.cluster.alias",
        "The name of the source cluster. Its client configs follow the prefix source.cluster.", "source");

    internal static readonly ConfigKey<string> TargetAlias = ConfigKey.String("target.cluster.alias",
        "The name of the target cluster. Its client configs follow the prefix target.cluster.", "target");

    internal static readonly ConfigKey<bool> KeepsTopicNames = ConfigKey.String("replication.policy.class",
        "DefaultReplicationPolicy puts the source alias before each topic name. IdentityReplicationPolicy keeps the names.",
        "org.apache.kafka.connect.mirror.DefaultReplicationPolicy").Select(ReplicationPolicy.IsIdentity);

    internal static readonly ConfigKey<string> Separator = ConfigKey.String("replication.policy.separator", "The text between an alias and a topic name.", ".")
        .Select(text => text.Length > 0 ? text : throw new FormatException("String may not be empty"));

    private protected MirrorConnector()
    {
    }

    /// <inheritdoc/>
    public override IReadOnlyList<string> ConfigPrefixes => MirrorClusters.Prefixes;

    /// <summary>Any other converter would change the bytes of the records.</summary>
    public override Config DefaultConfigs { get; } = new(("key.converter", Bytes), ("value.converter", Bytes), ("header.converter", Bytes));

    /// <summary>A mirror must outlast an outage of either cluster.</summary>
    public override RetryPolicy Retries(Config config) => RetryPolicy.Default with { MaxRetries = -1 };

    /// <inheritdoc/>
    public override ValueTask<IReadOnlyList<ConfigException>> ValidateAsync(PluginContext context, CancellationToken cancellation)
    {
        new MirrorClusters(context).Validate(needsSource: this is not MirrorHeartbeatConnector);
        return new([]);
    }

    private protected static ConfigKey<int> ReplicationFactorKey(string name, string topics, int defaultValue) => ConfigKey.Int32(name,
        $"The replication factor of {topics}; -1 for the broker's default. The default is limited to the number of brokers.", defaultValue, -1, short.MaxValue);

    private protected static ConfigKey<TimeSpan?> IntervalKey(string name, string activity, int seconds) =>
        ConfigKey.Int32($"{name}.interval.seconds", $"How often the connector {activity}. A negative value disables that.", seconds, max: int.MaxValue / 1_000)
            .Select(value => value < 0 ? (TimeSpan?)null : TimeSpan.FromSeconds(Math.Max(value, 1)));
}
