using Platform.Broker.Tests.Replication;
using Platform.Client.Network;

namespace Platform.Broker.Tests.Sharing;

/// <summary>The leader of a partition has not applied a config change that another broker has acknowledged.</summary>
public sealed class OutdatedConfigTests
{
    [Fact]
    public async Task A_share_group_starts_from_the_acknowledged_offset_reset()
    {
        MemoryFileSystem[] disks = [new(), new()];
        var configs = new Dictionary<string, string>
        {
            ["log.dirs"] = "/data",
            ["metadata.log.dir"] = "/metadata",
            ["platform.log.dir.stall.timeout.ms"] = "0",
            ["share.coordinator.state.topic.num.partitions"] = "1",
            ["share.coordinator.state.topic.replication.factor"] = "1",
            ["share.coordinator.state.topic.min.isr"] = "1",
        };
        await using var cluster =
            await TestCluster.StartAsync(["broker,controller", "broker"], configs, files: id => disks[id - 1]);
        await using var admin = cluster.Admin();
        await using var producer = cluster.Producer();
        var onSecond = new Dictionary<int, IReadOnlyList<int>> { [0] = [2] };
        await admin.CreateTopicsAsync([new NewTopic("jobs") { ReplicaAssignments = onSecond }]).ThrowIfAnyFailed();
        await new ReplicatedTopic(cluster, "jobs").SendAsync(producer, first: 0, count: 1);
        // The first fetch of any group creates the share coordinator's topic.
        await using var other = await ShareMember.JoinAsync(cluster, "others", "jobs");
        await Eventually.MatchAsync(
            () => other.FetchAsync(), static fetched => ShareMember.Only(fetched)?.ErrorCode is null or ErrorCode.None);
        await using var member = await ShareMember.JoinAsync(cluster, "workers", "jobs");
        var recovered = new TaskCompletionSource();
        try
        {
            disks[1].BeforeWrite = path => (path.Contains("/metadata") ? recovered.Task : Task.CompletedTask).Wait();
            await SetEarliestAsync(cluster.Running[1].BootstrapServers);
            await member.FetchAsync();
        }
        finally
        {
            recovered.SetResult();
        }

        Assert.Equal([(0, 0, 1)], await member.TakeAsync());
    }

    private static async Task SetEarliestAsync(string broker)
    {
        var endpoint = BrokerEndpoint.ParseList(broker)[0];
        using var connection = await BrokerConnection.ConnectAsync(endpoint, new() { BootstrapServers = broker });
        var request = new IncrementalAlterConfigsRequest();
        request.Resources.Add(new()
        {
            ResourceType = (sbyte)ConfigResourceType.Group,
            ResourceName = "workers",
            Configs = [new() { Name = "share.auto.offset.reset", Value = "earliest" }],
        });
        Assert.Equal(ErrorCode.None, (await connection.SendAsync(request)).Responses[0].ErrorCode);
    }
}
