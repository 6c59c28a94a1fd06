using Platform.Client.Producing;
using Platform.Cluster.Metadata;
using Platform.Storage;
using Platform.Storage.Directories;

namespace Platform.Broker.Tests.Replication;

/// <summary>Another program fills the disk of broker 2, which leads an idle partition.</summary>
public sealed class FullDiskHandoverTests
{
    private const int Leader = 2;
    private const long Capacity = 1L << 40;
    private static readonly TopicPartition Orders = new("orders", 0);

    [Fact]
    public async Task A_full_replica_hands_over_follows_DeleteRecords_and_leads_again_when_it_has_space()
    {
        var disk = new MemoryFileSystem { Capacity = Capacity };
        MemoryFileSystem[] disks = [new(), disk];
        await using var cluster =
            await TestCluster.StartAsync(["broker,controller", "broker"], files: id => disks[id - 1]);
        await using var admin = cluster.Admin();
        await using var producer = cluster.Producer();
        var replicas = new Dictionary<int, IReadOnlyList<int>> { [0] = [Leader, 1] };
        await admin.CreateTopicsAsync([new NewTopic(Orders.Topic) { ReplicaAssignments = replicas }])
            .ThrowIfAnyFailed();
        await SendAsync();

        disk.Capacity = Capacity - disk.AvailableBytes("/") + 1_000_000;

        await Eventually.TrueAsync(() => State() is { Leader: 1, Isr: [1] });
        Assert.Equal(1, await SendAsync());
        var deleted = await admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [Orders] = 1 });
        Assert.Equal((ErrorCode.None, 1L), deleted[Orders]);

        disk.Capacity = Capacity;

        await Eventually.TrueAsync(() => State().Leader == Leader);
        Assert.Equal(2, await SendAsync());

        PartitionRegistration State() => cluster.Running[1].Image.Topics.Find(Orders)!;
        async Task<long> SendAsync() =>
            (await producer.SendAsync(new ProducerRecord(Orders.Topic, new byte[1]))).Offset;
    }

    [Fact]
    public async Task A_retry_of_DeleteRecords_succeeds_without_space_for_its_checkpoint()
    {
        var disk = new MemoryFileSystem { Capacity = Capacity };
        await using var cluster = await TestCluster.StartAsync(["broker,controller"], files: _ => disk);
        await using var admin = cluster.Admin();
        await using var producer = cluster.Producer();
        await admin.CreateTopicsAsync([new NewTopic(Orders.Topic, 1, 1)]).ThrowIfAnyFailed();
        await producer.SendAsync(new ProducerRecord(Orders.Topic, new byte[1]));
        disk.Capacity = Capacity - disk.AvailableBytes("/") + 1_000_000;
        disk.Fault = (operation, path) =>
            operation == DiskOperation.Write && path.Contains(OffsetCheckpoint.LogStartFile, StringComparison.Ordinal)
                ? new DiskFullException(path)
                : null;

        var deleted = await admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [Orders] = 1 });

        Assert.Equal((ErrorCode.None, 1L), deleted[Orders]);
    }
}
