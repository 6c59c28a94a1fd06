namespace Platform.Broker.Hosting;

/// <summary>A cluster whose nodes share one process, as in `platform dev` and the test host.</summary>
public static class LocalCluster
{
    /// <summary>The id of the node that is also the controller.</summary>
    public const int Controller = 1;

    /// <summary>The configs of a node except its listeners. The controller needs a listener named CONTROLLER, on any port.</summary>
    public static Dictionary<string, string> NodeConfigs(int nodeId, string dataDir) => new()
    {
        ["process.roles"] = nodeId == Controller ? "broker,controller" : "broker",
        ["node.id"] = $"{nodeId}",
        ["log.dirs"] = Path.Combine(dataDir, $"broker-{nodeId}"),
        ["controller.listener.names"] = "CONTROLLER",
        // The port is a placeholder: nodes of one process find the real one in BoundControllers.
        ["controller.quorum.voters"] = $"{Controller}@127.0.0.1:9093",
        // The groups of a developer or a test have no further members to wait for.
        ["group.initial.rebalance.delay.ms"] = "0",
    };
}
