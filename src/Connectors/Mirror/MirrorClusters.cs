using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;

namespace Platform.Connectors.Mirror;

/// <summary>The clients of the source and target clusters. Later configs win: <c>source.cluster.*</c>, <c>consumer.*</c>, then
/// <c>source.consumer.*</c>, and likewise for the target and for the other kinds of clients.</summary>
internal sealed class MirrorClusters(PluginContext context)
{
    public const string Source = "source";
    public const string Target = "target";

    private const string BootstrapServers = "bootstrap.servers";

    public static IReadOnlyList<string> Prefixes { get; } = ["source.", "target.", "consumer.", "producer.", "admin.", "clusters"];

    public string OffsetSyncsCluster => context.Config.Get(TopicMirrorConnector.OffsetSyncsLocation);

    /// <summary>Runs requests to the clusters, and reports an outage so that the worker retries.</summary>
    public static async ValueTask<T> RetryOutageAsync<T>(Func<Task<T>> requests)
    {
        try
        {
            return await requests();
        }
        catch (KafkaException error) when (error.IsRetriable)
        {
            throw new RetriableException($"The source or the target cluster is unavailable: {error.Message}", error);
        }
    }

    /// <exception cref="ConfigException">A client config is invalid.</exception>
    public void Validate(bool needsSource)
    {
        if (needsSource && !HasAddress(Source))
            throw new ConfigException($"{Source}.cluster.{BootstrapServers}", $"Missing required configuration \"{Source}.cluster.{BootstrapServers}\".");
        foreach (var cluster in (string[])[Source, Target])
        {
            Admin(cluster);
            Consumer(cluster);
            Producer(cluster);
        }
    }

    public ClientOptions Admin(string cluster) => Read(cluster, "admin", ClientConfigs.Admin) ?? context.Kafka;

    /// <summary>Records of aborted transactions would look committed in the target, so they are left out by default.</summary>
    public ConsumerOptions Consumer(string cluster)
    {
        var options = Read(cluster, "consumer", ClientConfigs.Consumer, ("auto.offset.reset", "earliest"), ("isolation.level", "read_committed"))
            ?? ConsumerOptions.From(context.Kafka) with { AutoOffsetReset = AutoOffsetReset.Earliest };
        return options with { GroupId = null, EnableAutoCommit = false };
    }

    public ProducerOptions Producer(string cluster) => Read(cluster, "producer", ClientConfigs.Producer) ?? ProducerOptions.From(context.Kafka);

    /// <summary>The worker produces to its own cluster, whatever <c>target.cluster.*</c> says. Users often miss that.</summary>
    /// <exception cref="ConnectException">The records would not arrive in the target cluster.</exception>
    public async Task RequireWorkerOnTargetAsync(AdminClient target, CancellationToken cancellation)
    {
        if (!HasAddress(Target) || context.Config.Values.ContainsKey($"producer.override.{BootstrapServers}"))
            return;
        await using var own = new AdminClient(context.Kafka);
        if ((await own.DescribeClusterAsync(cancellation)).ClusterId != (await target.DescribeClusterAsync(cancellation)).ClusterId)
        {
            throw new ConnectException($"{Target}.cluster.{BootstrapServers} is not the worker's cluster, which would get the records. "
                + $"Run the connector on a worker of the target cluster, or set producer.override.{BootstrapServers} to the target.");
        }
    }

    /// <summary>Creates topics unless they exist.</summary>
    public async Task CreateTopicsAsync(AdminClient admin, IEnumerable<NewTopic> topics, ConfigKey<int> replicationFactor, CancellationToken cancellation)
    {
        var replicas = context.Config.Get(replicationFactor);
        if (!context.Config.IsSet(replicationFactor))
            replicas = Math.Min(replicas, (await admin.DescribeClusterAsync(cancellation)).Brokers.Count);
        var results =
            await admin.CreateTopicsAsync([.. topics.Select(topic => topic with { ReplicationFactor = (short)replicas })], cancellation: cancellation);
        if (results.FirstOrDefault(result => result.Error is not (ErrorCode.None or ErrorCode.TopicAlreadyExists)) is not { Exception: { } error } failed)
            return;
        var advice = error.Code == ErrorCode.InvalidConfig ? " Add the config to config.properties.exclude." : "";
        throw error.IsRetriable ? error : new ConnectException($"The topic '{failed.Item}' cannot be created: {error.Message}.{advice}", error);
    }

    /// <summary>Creates one of MirrorMaker's own topics unless it exists.</summary>
    public async Task CreateInternalTopicAsync(string cluster, string name, ConfigKey<int> replicationFactor, CancellationToken cancellation)
    {
        await using var admin = new AdminClient(Admin(cluster));
        if (cluster == Target)
            await RequireWorkerOnTargetAsync(admin, cancellation);
        if ((await admin.DescribeTopicsAsync([name], cancellation))[0].Error == ErrorCode.None)
            return;
        var topic = new NewTopic(name, 1) { Configs = new Dictionary<string, string?> { ["cleanup.policy"] = "compact" } };
        await CreateTopicsAsync(admin, [topic], replicationFactor, cancellation);
    }

    private bool HasAddress(string cluster) => context.Config.Values.ContainsKey($"{cluster}.cluster.{BootstrapServers}");

    /// <summary>Returns null for a cluster without an address, which is the worker's own.</summary>
    private T? Read<T>(string cluster, string role, Func<Config, Action<string>, T> read, params (string Name, string Value)[] defaults) where T : ClientOptions
    {
        if (!HasAddress(cluster))
            return null;
        var properties = new Config([("client.id", $"{context.ConnectorName}-{cluster}-{role}"), .. defaults]);
        foreach (var prefix in (string[])[$"{cluster}.cluster.", $"{role}.", $"{cluster}.{role}."])
            properties = properties.With(context.Config.WithPrefix(prefix).Values);
        try
        {
            // One set of configs serves all kinds of clients, so each ignores some.
            ClientOptions options = read(properties, _ => { });
            return (T)(options with { TimeProvider = context.Time });
        }
        catch (Exception error) when (error is FormatException or ArgumentException or IOException)
        {
            throw new ConfigException($"{cluster}.cluster.{BootstrapServers}", $"Invalid {cluster}.cluster.* configuration: {error.Message}");
        }
    }
}
