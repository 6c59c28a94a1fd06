using System.Globalization;
using Platform.Broker.Hosting;
using Platform.Cluster.Configuration;
using Platform.Protocol;

namespace Platform.Testing.Host;

// Combines the configs of the test host's broker with the user's.
internal static class TestBrokerConfig
{
    private const string Option = nameof(PlatformTestHostOptions.BrokerConfigs);

    // One partition instead of 50 makes the first use of each internal topic faster.
    private static readonly string[] InternalPartitionCounts =
        ["offsets.topic.num.partitions", "transaction.state.log.num.partitions", "share.coordinator.state.topic.num.partitions"];

    private static readonly string[] Reserved =
    [
        "process.roles", "node.id", "broker.id", BrokerConfigs.ClusterId.Name, "log.dir", "log.dirs", "metadata.log.dir", "cordoned.log.dirs",
        "listeners", "advertised.listeners", "listener.security.protocol.map", BrokerConfigs.HttpListener.Name,
        "controller.listener.names", "controller.quorum.voters", "controller.quorum.bootstrap.servers",
    ];

    // Throws ConfigException or ArgumentException if an override is invalid, unknown or reserved, or cannot work on one broker.
    public static BrokerConfig Create(string dataDir, IReadOnlyDictionary<string, string> overrides)
    {
        var configs = LocalCluster.NodeConfigs(LocalCluster.Controller, dataDir);
        configs["listeners"] = "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0";
        // A broker with a cluster id formats its own directories.
        configs[BrokerConfigs.ClusterId.Name] = Uuid.Random().ToString();
        foreach (var name in InternalPartitionCounts)
            configs[name] = "1";
        foreach (var (name, value) in overrides)
        {
            if (Reserved.Contains(name))
                throw new ArgumentException($"The test host sets {name} itself. Remove it from {Option}.");
            if (name.StartsWith("zookeeper.", StringComparison.Ordinal))
                throw new ArgumentException($"The test host does not use ZooKeeper. Remove {name} from {Option}.");
            configs[name] = value ?? throw new ArgumentException($"The value of {name} is null. Set a value, or remove it from {Option}.");
        }

        // A server only warns about a config without effect. A test would pass without checking what its author meant.
        var problems = new List<string>();
        var config = BrokerConfig.Parse("", configs, [], problems);
        problems.AddRange(UnsupportedValues(config, overrides.Keys));
        problems.AddRange(ViolatedGroupLimits(config));
        return problems.Count == 0 ? config : throw new ArgumentException(string.Join(Environment.NewLine, problems));
    }

    private static IEnumerable<string> UnsupportedValues(BrokerConfig config, IEnumerable<string> names)
    {
        foreach (var name in names.Where(static name => name.EndsWith(".replication.factor", StringComparison.Ordinal)))
        {
            if (NumberOf(config, name) is > 1 and var factor)
                yield return $"{name}={factor}: the test host has one broker. Set it to 1, or remove it from {Option}.";
        }
        var storage = BrokerConfigs.RemoteLogStorageManagerClassName;
        if (config[BrokerConfigs.RemoteLogStorageSystemEnable] && config.Get(storage) == BrokerConfigs.S3Storage)
            yield return $"{storage.Name}={BrokerConfigs.S3Storage}: the test host has no S3 client. Set it to {BrokerConfigs.DirectoryStorage}.";
    }

    // Apache Kafka does not start with such values. A Platform server does, because its earlier releases did.
    private static IEnumerable<string> ViolatedGroupLimits(BrokerConfig config)
    {
        foreach (var key in BrokerConfigs.All.Where(static key => key.Name.StartsWith("group.", StringComparison.Ordinal)))
        {
            if (key.Name.Split(".min.", 2) is not [var prefix, var suffix])
                continue;
            // Classic groups have a minimum and a maximum, but no value between them.
            var ascending = new[] { key.Name, $"{prefix}.{suffix}", $"{prefix}.max.{suffix}" }.Where(name => NumberOf(config, name) is not null).ToList();
            foreach (var (lower, upper) in ascending.Zip(ascending.Skip(1)))
            {
                if (NumberOf(config, lower) > NumberOf(config, upper))
                    yield return $"{lower}={NumberOf(config, lower)} is greater than {upper}={NumberOf(config, upper)}. Change one of them.";
            }
        }
    }

    private static long? NumberOf(BrokerConfig config, string name)
    {
        var text = BrokerConfigs.Find(name) is { } key ? config.EntriesFor(key).FirstOrDefault().Value : null;
        return long.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var number) ? number : null;
    }
}
