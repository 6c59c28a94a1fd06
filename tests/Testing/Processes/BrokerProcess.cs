using System.Text.RegularExpressions;

namespace Platform.Testing;

/// <summary><c>platform broker</c> as a combined node on free ports. Each config is a NAME=VALUE override.</summary>
public sealed class BrokerProcess(params string[] configs) : TestProcess
{
    private int _port = Ports.Free();

    /// <summary>The address of the first listener, which stays the same after a restart.</summary>
    public string BootstrapServers => $"127.0.0.1:{_port}";

    public Dictionary<string, string> Environment { get; } = new() { ["CLUSTER_ID"] = NodeProperties.ClusterId };

    /// <summary>A server.properties, for secrets that do not belong on the command line.</summary>
    public string? PropertiesFile { get; init; }

    /// <summary>Starts the node, or starts it again. The node formats new log directories itself.</summary>
    public async Task StartAsync()
    {
        string[] file = PropertiesFile is null ? [] : [PropertiesFile];
        var overrides = NodeProperties.Single(_port, controllerPort: 0).Concat(configs)
            .SelectMany(config => (string[])["--override", config]);
        Launch(TestCommand.Platform(["broker", .. file, .. overrides]).WithVariables(Environment));
        _port = int.Parse(Regex.Match(await UntilReadyAsync(), @" on \w+://127\.0\.0\.1:(\d+)").Groups[1].Value);
    }
}
