using Platform.Broker.Hosting;
using Platform.Cluster.Configuration;
using Platform.Protocol;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;

namespace Platform.Tests.Recovery;

/// <summary>A node with real sockets, and a folder that holds its server.properties and its log directory. It runs in this process.</summary>
public sealed class TestNode(int id, string roles, string folder)
{
    public const string Combined = "broker,controller";

    public int Id => id;

    public string Roles { get; set; } = roles;

    public string Folder => folder;

    public string Properties => Path.Combine(folder, "server.properties");

    public string LogDirectory => Path.Combine(folder, "data");

    public Uuid DirectoryId => MetaProperties.Read(new PosixFileSystem(), LogDirectory)!.DirectoryId;

    public string BrokerAddress { get; private set; } = NewAddress();

    public string ControllerAddress { get; private set; } = NewAddress();

    public bool IsBroker => Roles.Contains("broker", StringComparison.Ordinal);

    public bool IsController => Roles.Contains("controller", StringComparison.Ordinal);

    public BrokerHost? Host { get; private set; }

    /// <summary>Writes server.properties.</summary>
    /// <param name="configs">Further lines, which must name the controllers.</param>
    public void Configure(string configs)
    {
        string?[] listeners = [IsBroker ? $"PLAINTEXT://{BrokerAddress}" : null, IsController ? $"CONTROLLER://{ControllerAddress}" : null];
        Directory.CreateDirectory(folder);
        File.WriteAllText(Properties, $"""
            process.roles={Roles}
            node.id={id}
            log.dirs={LogDirectory.WithSlashes()}
            listeners={string.Join(',', listeners.OfType<string>())}
            controller.listener.names=CONTROLLER
            {configs}
            offsets.topic.num.partitions=1
            controlled.shutdown.enable=false
            broker.heartbeat.interval.ms=500
            """);
    }

    /// <summary>Gives the node other addresses, for the next <see cref="Configure"/>.</summary>
    public void Move()
    {
        BrokerAddress = NewAddress();
        ControllerAddress = NewAddress();
    }

    public async Task StartAsync(TimeSpan? timeout = null)
    {
        using var limit = new CancellationTokenSource(timeout ?? TestNodes.Limit);
        Host = await BrokerHost.StartAsync(BrokerConfig.Parse(await File.ReadAllTextAsync(Properties)), new BrokerHostOptions(), limit.Token);
    }

    public async Task StopAsync()
    {
        if (Host is not null)
            await Host.DisposeAsync();
        Host = null;
    }

    public async Task LoseDiskAsync()
    {
        await StopAsync();
        Directory.Delete(LogDirectory, recursive: true);
    }

    private static string NewAddress() => $"127.0.0.1:{Ports.Free()}";
}
