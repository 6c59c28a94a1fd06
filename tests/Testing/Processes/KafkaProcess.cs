namespace Platform.Testing;

public enum Implementation { ApacheKafka, Platform }

/// <summary>A single node of either implementation, formatted and started from the same server.properties.</summary>
public sealed class KafkaProcess(Implementation implementation) : TestProcess
{
    private static readonly string[] SingleReplicaConfigs =
    [
        "offsets.topic.replication.factor=1", "transaction.state.log.replication.factor=1",
        "transaction.state.log.min.isr=1", "share.coordinator.state.topic.replication.factor=1",
        "share.coordinator.state.topic.min.isr=1", "share.coordinator.state.topic.num.partitions=1",
    ];

    public Implementation Implementation => implementation;

    public int Port { get; } = Ports.Free();

    public int ControllerPort { get; } = Ports.Free();

    public string BootstrapServers => $"127.0.0.1:{Port}";

    public TemporaryDirectory Folder { get; } = new();

    /// <summary>Additional options for Apache Kafka's JVM.</summary>
    public string[] JavaOptions { get; set; } = [];

    /// <summary>Additional options for the format command.</summary>
    public string[] FormatOptions { get; init; } = [];

    private string ConfigFile => Folder.PathOf("server.properties");

    /// <summary>Formats and starts the node. Each config is NAME=VALUE and overrides the defaults.</summary>
    public async Task StartAsync(params string[] configs)
    {
        string[] defaults = [.. NodeProperties.Single(Port, ControllerPort), .. SingleReplicaConfigs, "log.dirs=data"];
        await File.WriteAllLinesAsync(ConfigFile, [.. defaults, .. configs]);
        string[] format = ["format", "--config", ConfigFile, "--cluster-id", NodeProperties.ClusterId];
        await CommandOf("storage", "kafka.tools.StorageTool", [.. format, .. FormatOptions]).SucceedAsync();
        await CrashAndRestartAsync();
    }

    public async Task CrashAndRestartAsync()
    {
        await KillAsync();
        Launch(CommandOf("broker", "kafka.Kafka", [ConfigFile]));
        await UntilListeningAsync(Port);
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        Folder.Dispose();
    }

    private TestCommand CommandOf(string platformCommand, string mainClass, string[] arguments)
    {
        var command = implementation == Implementation.Platform
            ? TestCommand.Platform([platformCommand, .. arguments])
            : JavaTool.Java([JavaTool.LogLevel("warn"), .. JavaOptions, mainClass, .. arguments]);
        return command with { WorkingDirectory = Folder.Path };
    }
}
