using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Platform.Connect.Tests.Support;

/// <summary>A single node of Platform or of Apache Kafka, in a process of its own.</summary>
internal sealed class KafkaProcess(string[] command, int port) : IAsyncDisposable
{
    private Process _process = Start(command);

    public string BootstrapServers => $"127.0.0.1:{port}";

    public static Task<KafkaProcess> StartPlatformAsync(string directory) =>
        StartAsync(directory, ["dotnet", Artifacts.Binary, "storage"], ["dotnet", Artifacts.Binary, "broker"]);

    public static Task<KafkaProcess> StartApacheAsync(string directory)
    {
        var home = Environment.GetEnvironmentVariable("KAFKA_HOME");
        string[] java = ["java", "-Xmx512m", "-XX:TieredStopAtLevel=1", "-cp", $"{home}/libs/*:{home}/lib/*"];
        return StartAsync(directory, [.. java, "kafka.tools.StorageTool"], [.. java, "kafka.Kafka"]);
    }

    public async Task CrashAndRestartAsync()
    {
        await DisposeAsync();
        _process = Start(command);
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private static async Task<KafkaProcess> StartAsync(string directory, string[] storageTool, string[] broker)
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
        using var format = Start([.. storageTool, "format", "--config", config, "--cluster-id", "5L6g3nShT-eMCtK--X86sw"]);
        await format.WaitForExitAsync();
        var node = new KafkaProcess([.. broker, config], ports[0]);
        try
        {
            await Eventually.AssertAsync(() => ConnectAsync(ports[0]));
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    private static async Task ConnectAsync(int port)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, port);
    }

    private static Process Start(string[] command)
    {
        var process = Process.Start(new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }
}
