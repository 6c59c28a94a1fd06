using Microsoft.Extensions.Logging;
using Platform.Client.Network;

namespace Platform.Broker.Tests.Replication;

/// <summary>A leader that may have been replaced unheard, as after a pause of its process.</summary>
public sealed class OutdatedLeaderTests
{
    private const int Controller = 1;
    private const int Broker = 2;
    private const int Gap = 7;

    /// <summary>librdkafka gives up for good on OUT_OF_ORDER_SEQUENCE_NUMBER, and Java's producer writes again what was in
    /// flight.</summary>
    [Fact]
    public async Task It_sends_producers_to_look_for_the_leader_when_it_cannot_know_whether_batches_are_missing()
    {
        await using var cluster = await TestCluster.StartAsync(["controller", "broker"], new() { ["broker.session.timeout.ms"] = "3000" });
        await ReplicatedTopic.CreateAsync(cluster, "orders", replicas: 1);
        await using var admin = cluster.Admin();
        var topic = (await admin.DescribeTopicAsync("orders")).Id;
        await using var client = new KafkaCluster(new ClientOptions { BootstrapServers = cluster.BootstrapServers });
        await WhenAnsweredAsync(client, topic, ErrorCode.None, sequence: 0);
        await WhenAnsweredAsync(client, topic, ErrorCode.OutOfOrderSequenceNumber);

        await cluster.KillAsync(Controller);

        await WhenAnsweredAsync(client, topic, ErrorCode.NotLeaderOrFollower);
        Assert.Equal(ErrorCode.None, await ProduceAsync(client, topic, sequence: 1));
    }

    /// <summary>Producers go on with the new leader while they still wait for the old one.</summary>
    [Fact]
    public async Task Its_successor_does_not_take_what_is_still_under_way_for_a_gap()
    {
        await using var cluster = await TestCluster.StartAsync(["controller", "broker"]);
        await ReplicatedTopic.CreateAsync(cluster, "orders", replicas: 1);
        await using var admin = cluster.Admin();
        var topic = (await admin.DescribeTopicAsync("orders")).Id;
        await using (var before = new KafkaCluster(new ClientOptions { BootstrapServers = cluster.BootstrapServers }))
            await WhenAnsweredAsync(before, topic, ErrorCode.None, sequence: 0);

        await cluster.StopAsync(Broker);
        await cluster.StartAsync(Broker);
        await using var client = new KafkaCluster(new ClientOptions { BootstrapServers = cluster.BootstrapServers });

        // A broker that does not lead yet gives the same error. A duplicate finds out that it leads, and writes nothing.
        await WhenAnsweredAsync(client, topic, ErrorCode.None, sequence: 0);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, await ProduceAsync(client, topic, Gap));
        Assert.Equal(ErrorCode.None, await ProduceAsync(client, topic, sequence: 1));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, await ProduceAsync(client, topic, Gap));
    }

    /// <summary>As when controllers were restored from an old backup.</summary>
    [Fact]
    public async Task It_says_why_it_does_not_lead_in_an_epoch_that_is_older_than_its_log()
    {
        using var logging = new LogLines();
        await using var cluster = await TestCluster.StartAsync(["controller", "broker"]);
        var topic = await ReplicatedTopic.CreateAsync(cluster, "orders", replicas: 1);
        await cluster.StopAsync(Broker);
        topic.AppendToStoppedLog(Broker, leaderEpoch: 100, 1);
        cluster.Logging = new LoggerFactory([logging]);

        await cluster.StartAsync(Broker);
        await topic.WhenAsync(partition => partition.LeaderId == Broker);

        Assert.Contains(logging.Lines, line => line.StartsWith(
            $"orders-0 contains records of epoch 100, but the metadata has only reached broker {Broker} as the leader",
            StringComparison.Ordinal));
    }

    // Each question waits for its answer.
    private static Task WhenAnsweredAsync(KafkaCluster client, Uuid topic, ErrorCode expected, int sequence = Gap) =>
        Eventually.TrueAsync(async () => await ProduceAsync(client, topic, sequence) == expected);

    private static async Task<ErrorCode> ProduceAsync(KafkaCluster client, Uuid topic, int sequence)
    {
        var request = new ProduceRequest { Acks = -1, TimeoutMs = 10_000 };
        request.TopicData.Add(new() { TopicId = topic, PartitionData = [new() { Records = new(TestBatches.Idempotent(1, 0, sequence)) }] });
        var response = await client.SendAsync(request, Destination.Any, default, default);
        return response.Responses[0].PartitionResponses[0].ErrorCode;
    }
}
