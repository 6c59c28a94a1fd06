using Platform.Client;
using Platform.Client.Admin;
using Platform.Protocol;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Cli;

/// <summary>Commands that describe and configure the cluster.</summary>
[Collection(nameof(CliCluster))]
public sealed class AdminTests(CliCluster cluster)
{
    [Fact]
    public async Task An_offset_beyond_the_log_end_is_described_as_out_of_range()
    {
        var topic = await cluster.TopicAsync(partitions: 2);
        var group = cluster.NewName();
        var offsets = new Dictionary<TopicPartition, OffsetAndMetadata> { [new(topic, 0)] = new(500), [new(topic, 1)] = new(0) };
        await cluster.Admin.AlterGroupOffsetsAsync(group, offsets).ThrowIfAnyFailed();

        var table = await SucceedAsync($"groups describe {group}");
        var json = await SucceedAsync($"groups describe {group} --json");

        Assert.Matches($"{topic} +0 +500 +0 +out of range .*\n{topic} +1 +0 +0 +0 ", table);
        Assert.Contains("\"lag\":null,\"offsetOutOfRange\":true", json);
        Assert.Contains("\"lag\":0,\"offsetOutOfRange\":false", json);
    }

    [Fact]
    public async Task The_log_level_of_a_running_broker_is_changed()
    {
        const string logger = "Platform.Broker.Network.SocketServer";

        await SucceedAsync($"configs alter --broker-logger 1 --set {logger}=ERROR");

        Assert.Matches($"{logger} +ERROR", await SucceedAsync("configs describe --broker-logger 1"));
    }
}
