using Platform.Broker.Tests.Security.Authentication;
using Platform.Protocol.Records;
using Platform.Storage;

namespace Platform.Broker.Tests.Replication;

public sealed class FullDiskOrderTests
{
    private const long Capacity = 1L << 40;
    private const short Version = 9;

    [Fact]
    public async Task A_request_that_follows_a_rejected_one_cannot_overtake_its_retry()
    {
        var disk = new MemoryFileSystem { Capacity = Capacity };
        await using var cluster = await TestCluster.StartAsync(["broker,controller"], files: _ => disk);
        await using var admin = cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic("orders", 1, 1), new NewTopic("probe", 1, 1)]).ThrowIfAnyFailed();
        using var producer = await ConnectAsync(cluster);
        await Eventually.TrueAsync(async () => await ProduceAsync(producer, "orders") == ErrorCode.None);
        disk.Capacity = Capacity - disk.AvailableBytes("/") + 1_000_000;
        await Eventually.TrueAsync(async () => await ProduceAsync(producer, "orders") == ErrorCode.KafkaStorageError);

        disk.Capacity = Capacity;
        await Eventually.TrueAsync(() => IsAcceptedOnNewConnectionAsync("probe"));

        Assert.Equal(ErrorCode.KafkaStorageError, await ProduceAsync(producer, "orders"));
        Assert.True(await producer.IsClosedAsync());
        Assert.True(await IsAcceptedOnNewConnectionAsync("orders"));

        async Task<bool> IsAcceptedOnNewConnectionAsync(string topic)
        {
            using var client = await ConnectAsync(cluster);
            return await ProduceAsync(client, topic) == ErrorCode.None;
        }
    }

    [Fact]
    public async Task A_lack_of_file_descriptors_cannot_reorder_requests_either()
    {
        var disk = new MemoryFileSystem();
        await using var cluster = await TestCluster.StartAsync(["broker,controller"], files: _ => disk);
        await using var admin = cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic("orders", 1, 1)]).ThrowIfAnyFailed();
        using var producer = await ConnectAsync(cluster);
        await Eventually.TrueAsync(async () => await ProduceAsync(producer, "orders") == ErrorCode.None);
        disk.Fault = static (operation, path) =>
            operation == DiskOperation.Write && path.Contains("/orders-0/") ? new OutOfDescriptorsException(path) : null;
        Assert.Equal(ErrorCode.KafkaStorageError, await ProduceAsync(producer, "orders"));

        disk.Fault = null;

        Assert.Equal(ErrorCode.KafkaStorageError, await ProduceAsync(producer, "orders"));
        Assert.True(await producer.IsClosedAsync());
        using var reconnected = await ConnectAsync(cluster);
        Assert.Equal(ErrorCode.None, await ProduceAsync(reconnected, "orders"));
    }

    private static async Task<WireClient> ConnectAsync(TestCluster cluster) =>
        new(await WireClient.ConnectAsync(new Uri($"tcp://{cluster.BootstrapServers}").Port));

    private static async Task<ErrorCode> ProduceAsync(WireClient client, string topic)
    {
        var partition = new ProduceRequest.PartitionProduceData { Records = new RecordsData(TestBatches.Of("a")) };
        var request = new ProduceRequest { Acks = 1, TimeoutMs = 10_000 };
        request.TopicData.Add(new() { Name = topic, PartitionData = [partition] });
        return (await client.AskAsync(request, Version)).Responses[0].PartitionResponses[0].ErrorCode;
    }
}
