using Platform.Broker.Hosting;
using Platform.Cluster.Configuration;
using Platform.Storage.FileSystem;

namespace Platform.Streams.Tests.Cluster;

/// <summary>A broker in this process, with short heartbeat intervals.</summary>
public class BrokerFixture : IAsyncLifetime
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("platform-streams-");
    private BrokerHost? _broker;

    public string BootstrapServers => _broker!.BootstrapServers;

    protected virtual string Protocols => "classic,consumer,streams";

    public async Task InitializeAsync()
    {
        var config = BrokerConfig.Parse(overrides: new Dictionary<string, string>
        {
            ["process.roles"] = "broker,controller",
            ["node.id"] = "1",
            ["log.dirs"] = _directory.FullName,
            ["listeners"] = "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.voters"] = "1@127.0.0.1:9093",
            ["group.coordinator.rebalance.protocols"] = Protocols,
            ["group.initial.rebalance.delay.ms"] = "0",
            ["group.streams.initial.rebalance.delay.ms"] = "0",
            ["group.streams.min.session.timeout.ms"] = "3000",
            ["group.streams.min.heartbeat.interval.ms"] = "100",
            ["group.streams.heartbeat.interval.ms"] = "100",
            ["offsets.topic.num.partitions"] = "1",
            ["transaction.state.log.num.partitions"] = "1",
        });
        StorageFormatter.Format(new PosixFileSystem(), config.Node, Uuid.Random().ToString());
        _broker = await BrokerHost.StartAsync(config, new BrokerHostOptions());
    }

    public async Task DisposeAsync()
    {
        await _broker!.DisposeAsync();
        _directory.Delete(recursive: true);
    }
}

public sealed class BrokerWithoutStreamsGroups : BrokerFixture
{
    protected override string Protocols => "classic,consumer";
}
