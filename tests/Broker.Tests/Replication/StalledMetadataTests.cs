using Platform.Client.Admin;
using Platform.Client.Network;
using Platform.Client.Producing;

namespace Platform.Broker.Tests.Replication;

/// <summary>Three combined nodes. The metadata disk of one stalls, while its data disk is healthy.</summary>
public sealed class StalledMetadataTests
{
    private static readonly TopicPartition Orders = new("orders", 0);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Clients_leave_a_broker_that_cannot_apply_metadata(bool isActiveController)
    {
        MemoryFileSystem[] disks = [new(), new(), new()];
        var configs = new Dictionary<string, string>
        {
            ["log.dirs"] = "/data",
            ["metadata.log.dir"] = "/metadata",
            ["platform.log.dir.stall.timeout.ms"] = "1000",
        };
        await using var cluster = await TestCluster.StartAsync([.. Enumerable.Repeat("broker,controller", 3)], configs, files: id => disks[id - 1]);
        await using var admin = cluster.Admin();
        var controller = (await admin.DescribeQuorumAsync()).LeaderId;
        var victim = isActiveController ? controller : controller % 3 + 1;
        int[] replicas = [victim, .. cluster.Running.Keys.Where(id => id != victim)];
        var topic = new NewTopic(Orders.Topic) { ReplicaAssignments = new Dictionary<int, IReadOnlyList<int>> { [0] = replicas } };
        (await admin.CreateTopicsAsync([topic])).ThrowIfAnyFailed();
        await Eventually.TrueAsync(() => cluster.Running.Values.All(static node => node.Image.Topics.Find(Orders) is not null));
        var recovered = new TaskCompletionSource();
        try
        {
            disks[victim - 1].BeforeWrite = path => (path.Contains("/metadata") ? recovered.Task : Task.CompletedTask).Wait();
            await Eventually.TrueAsync(() => Leader() != victim);

            var endpoint = BrokerEndpoint.ParseList(cluster.Running[victim].BootstrapServers)[0];
            await Eventually.EqualAsync(ErrorCode.None, () => RequestProducerIdAsync(endpoint));
            await Eventually.TrueAsync(() => RejectsOtherClientsAsync(endpoint));
            var victimFirst = string.Join(',', replicas.Select(id => cluster.Running[id].BootstrapServers));
            await using var producer = new KafkaProducer(new ProducerOptions { BootstrapServers = victimFirst });
            var sent = await producer.SendAsync(new ProducerRecord(Orders.Topic, "during"u8.ToArray()));

            Assert.Equal(0, sent.Offset);
        }
        finally
        {
            recovered.SetResult();
        }
        await Eventually.TrueAsync(() => cluster.Running[victim].Logs.Logs.Any(static log => log.LogDirectory.Path == "/data" && log.LogEndOffset == 1));

        int Leader() => cluster.Running[replicas[1]].Image.Topics.Find(Orders)!.Leader;
    }

    private static async Task<bool> RejectsOtherClientsAsync(BrokerEndpoint broker)
    {
        var versions = new ApiVersionsRequest { ClientSoftwareName = "librdkafka", ClientSoftwareVersion = "2.0.2" };
        using var connection = await BrokerConnection.ConnectAsync(broker, new() { BootstrapServers = $"{broker.Host}:{broker.Port}" });
        return await Record.ExceptionAsync(async () => await connection.SendAsync(versions)) is KafkaException;
    }

    // The broker closes a connection whose request waits during the handover.
    private static async Task<ErrorCode> RequestProducerIdAsync(BrokerEndpoint broker)
    {
        try
        {
            using var connection = await BrokerConnection.ConnectAsync(broker, new() { BootstrapServers = $"{broker.Host}:{broker.Port}" });
            return (await connection.SendAsync(new InitProducerIdRequest { TransactionalId = null }, default, CancellationToken.None)).ErrorCode;
        }
        catch (KafkaException error)
        {
            return error.Code;
        }
    }
}
