namespace Platform.Testing;

/// <summary>The least that a node must be told to be one.</summary>
public static class NodeProperties
{
    public const string ClusterId = "5L6g3nShT-eMCtK--X86sw";

    /// <summary>Broker and controller at once.</summary>
    public const string Combined = """
        process.roles=broker,controller
        node.id=1
        controller.quorum.voters=1@localhost:9093
        controller.listener.names=CONTROLLER
        listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093

        """;

    /// <summary>A combined node on loopback whose internal topics are ready quickly. It lacks only log.dirs.</summary>
    public static string[] Single(int port, int controllerPort) =>
    [
        "process.roles=broker,controller", "node.id=1", "controller.listener.names=CONTROLLER",
        $"listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controllerPort}",
        $"controller.quorum.voters=1@127.0.0.1:{controllerPort}", "group.initial.rebalance.delay.ms=0",
        "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
    ];
}
