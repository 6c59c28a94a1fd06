using Platform.Broker.Hosting;
using Platform.Cluster.Configuration;
using Platform.Protocol;

namespace Platform.Testing.Host;

/// <summary>Combines the configs of the test host's broker with the user's.</summary>
internal static class TestBrokerConfig
{
    /// <summary>One partition instead of 50 makes the first use of each internal topic faster.</summary>
    private static readonly string[] InternalPartitionCounts =
        ["offsets.topic.num.partitions", "transaction.state.log.num.partitions", "share.coordinator.state.topic.num.partitions"];

    private static readonly string[] Reserved =
    [
        "process.roles", "node.id", BrokerConfigs.ClusterId.Name, "log.dirs", "metadata.log.dir", "listeners", "advertised.listeners",
        "controller.listener.names", "controller.quorum.voters",
    ];

    /// <exception cref="ArgumentException">One of <paramref name="overrides"/> is invalid, unknown or reserved.</exception>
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
                throw new ArgumentException($"The test host sets {name} itself. Remove it from {nameof(PlatformTestHostOptions.BrokerConfigs)}.");
            configs[name] = value;
        }
        return Parse(configs);
    }

    private static BrokerConfig Parse(Dictionary<string, string> configs)
    {
        var warnings = new List<string>();
        try
        {
            var config = BrokerConfig.Parse("", configs, [], warnings);
            // A server only warns about a config without effect. A test would pass without checking what its author meant.
            return warnings.Count == 0 ? config : throw new ArgumentException(string.Join(Environment.NewLine, warnings));
        }
        catch (ConfigException error)
        {
            throw new ArgumentException(error.Message, error);
        }
    }
}
