using Platform.Cluster.Configuration;

namespace Platform.Tests.Servers;

/// <summary>A server command as a process with its own environment, in a temporary directory.</summary>
internal sealed class ServerProcess : TestProcess
{
    private readonly TemporaryDirectory _directory = new();

    /// <param name="arguments">The command line, separated by spaces.</param>
    /// <param name="variables">Environment variables, as NAME=VALUE.</param>
    public ServerProcess(string arguments, params string[] variables) => Launch(
        TestCommand.Platform(arguments.Split(' ')) with { WorkingDirectory = _directory.Path, Variables = variables });

    /// <summary>The command line of `platform dev` on free ports.</summary>
    public static string Dev(int kafkaPort = 0) =>
        $"dev --kafka-port {kafkaPort} --registry-port 0 --rest-port 0 --dashboard-port 0 --connect-port 0 --sql-port 0";

    /// <summary>The command line of a single node.</summary>
    public static string Broker(int port)
    {
        var clusterId = $"{BrokerConfigs.ClusterId.Name}={NodeProperties.ClusterId}";
        string[] configs = [.. NodeProperties.Single(port, Ports.Free()), clusterId, "log.dirs=data"];
        return "broker" + string.Concat(configs.Select(config => $" --override {config}"));
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _directory.Dispose();
    }
}
