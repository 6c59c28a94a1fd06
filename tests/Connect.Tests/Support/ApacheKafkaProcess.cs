using System.Diagnostics;

namespace Platform.Connect.Tests.Support;

/// <summary>A test that is skipped unless <c>KAFKA_HOME</c> names Apache Kafka.</summary>
public sealed class JavaFactAttribute : FactAttribute
{
    public JavaFactAttribute() => Skip = Environment.GetEnvironmentVariable("KAFKA_HOME") is null or "" ? "KAFKA_HOME is not set" : null;
}

/// <summary>A single node of Apache Kafka.</summary>
internal sealed class ApacheKafkaProcess(Process process, int port) : IAsyncDisposable
{
    public string BootstrapServers => $"127.0.0.1:{port}";

    public static async Task<ApacheKafkaProcess> StartAsync(string directory)
    {
        var ports = Ports.Free(2);
        var config = Path.Combine(Directory.CreateDirectory(directory).FullName, "server.properties");
        await File.WriteAllTextAsync(config, $"""
            node.id=1
            process.roles=broker,controller
            listeners=PLAINTEXT://127.0.0.1:{ports[0]},CONTROLLER://127.0.0.1:{ports[1]}
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@127.0.0.1:{ports[1]}
            log.dirs={directory}/data
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=1
            """);
        using var format = Java("kafka.tools.StorageTool", "format", "--config", config, "--cluster-id", "5L6g3nShT-eMCtK--X86sw");
        await format.WaitForExitAsync();
        return new ApacheKafkaProcess(Java("kafka.Kafka", config), ports[0]);
    }

    public async ValueTask DisposeAsync()
    {
        process.Kill();
        await process.WaitForExitAsync();
        process.Dispose();
    }

    private static Process Java(params string[] arguments)
    {
        var home = Environment.GetEnvironmentVariable("KAFKA_HOME");
        return Process.Start("java",
            ["-Xmx512m", "-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-cp", $"{home}/libs/*:{home}/lib/*", .. arguments]);
    }
}
