using Platform.Client.Admin;
using Platform.Client.Network;
using Platform.Client.Producing;
using Platform.Protocol;
using Platform.Protocol.Messages;

namespace Platform.Tests;

/// <summary>The caller of a batch reader sees every partition, although a fetch session omits the idle ones.</summary>
public sealed class BatchSessionTests
{
    private static readonly FetchPosition Busy = new(new("orders", 0), Offset: 0);
    private static readonly FetchPosition Idle = new(new("orders", 1), Offset: 0);

    private readonly BatchSession _session = new();

    [Fact]
    public void A_request_lists_only_the_positions_that_have_changed()
    {
        Open();
        var request = new FetchRequest();

        Assert.Equal([Busy with { Offset = 1 }], _session.Begin(request, [Busy with { Offset = 1 }, Idle]));
        Assert.Equal((7, 1), (request.SessionId, request.SessionEpoch));
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(100, 0)]
    public void An_omitted_partition_counts_as_unchanged_unless_the_response_is_throttled(int throttleMs, int known)
    {
        Open();
        _session.Begin(new(), [Busy, Idle]);
        var partitions = new Dictionary<TopicPartition, FetchResponse.PartitionData>();

        _session.Complete(new() { SessionId = 7, ThrottleTimeMs = throttleMs }, [Busy, Idle], partitions);

        Assert.Equal(known, partitions.Values.Count(data => data.HighWatermark == 5));
    }

    [Fact]
    public void A_removed_partition_a_replaced_topic_and_a_lost_response_each_cause_a_full_fetch()
    {
        FetchPosition[][] changes = [[Busy], [Busy, Idle with { TopicId = Uuid.Random() }]];
        foreach (var positions in changes)
        {
            Open();
            AssertFullFetch(positions);
        }
        Open();
        _session.Begin(new(), [Busy, Idle]);
        AssertFullFetch([Busy, Idle]);
    }

    [Fact]
    public async Task A_reader_gets_new_records_and_survives_the_loss_of_its_session()
    {
        await using var cluster = await TestCluster.StartBrokersAsync(1);
        await using var admin = cluster.Admin();
        await using var producer = cluster.Producer();
        await admin.CreateTopicsAsync([new NewTopic("orders", 2, 1)]);
        await producer.SendAsync(new ProducerRecord("orders", "a"u8.ToArray()) { Partition = 1 });
        var reader = new BatchReader(MaxBytes: 1000) { Session = _session };
        var leader = await admin.Cluster.ConnectAsync(Destination.Node(cluster.Running.Keys.Max()));
        Assert.Equal((false, 1), await FetchAsync());
        Assert.Equal((false, 1), await FetchAsync());

        await producer.SendAsync(new ProducerRecord("orders", "b"u8.ToArray()) { Partition = 0 });
        Assert.Equal((true, 1), await FetchAsync());
        Assert.Equal((true, 1), await FetchAsync());

        _session.Begin(new(), [Busy, Idle]);
        _session.Complete(new() { SessionId = 7 }, [Busy, Idle], []);
        Assert.Equal((true, 1), await FetchAsync());

        async Task<(bool HasRecords, long IdleEnd)> FetchAsync()
        {
            using var response = await reader.FetchAsync(leader, [Busy, Idle with { Offset = 1 }], default);
            var partitions = response.Partitions;
            return (partitions[Busy.Partition].Records.SizeInBytes > 0, partitions[Idle.Partition].HighWatermark);
        }
    }

    private void AssertFullFetch(FetchPosition[] positions)
    {
        var request = new FetchRequest();
        Assert.Equal(positions, _session.Begin(request, positions));
        Assert.Equal((7, 0), (request.SessionId, request.SessionEpoch));
    }

    private void Open()
    {
        _session.Begin(new(), [Busy, Idle]);
        _session.Complete(new() { SessionId = 7 }, [Busy, Idle], new()
        {
            [Busy.Partition] = new() { HighWatermark = 5 },
            [Idle.Partition] = new() { HighWatermark = 5 },
        });
    }
}
