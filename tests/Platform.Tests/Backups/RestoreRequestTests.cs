using Platform.Client.Admin;
using Platform.Client.Network;
using Platform.Operations.Copying;
using Platform.Protocol;
using Platform.Protocol.Messages;
using Platform.Protocol.Records;
using Platform.Tests.Cli;

namespace Platform.Tests.Backups;

/// <summary>The broker's rules for a Produce request with isRestore.</summary>
[Collection(nameof(CliCluster))]
public sealed class RestoreRequestTests(CliCluster cli)
{
    private const string Restoring = "platform.restore.id=test";

    [Fact]
    public async Task Batches_are_appended_once_and_only_at_the_end_of_the_log()
    {
        var topic = await cli.TopicAsync(1, Restoring);

        Assert.Equal(ErrorCode.None, await SendAsync(topic, Batch(0), Batch(1)));
        Assert.Equal(ErrorCode.None, await SendAsync(topic, Batch(0)));
        Assert.Equal(ErrorCode.None, await SendAsync(topic, Batch(1), Batch(2)));
        Assert.Equal(ErrorCode.OffsetOutOfRange, await SendAsync(topic, Batch(4)));
        Assert.Equal(ErrorCode.InvalidRecord, await SendAsync(topic, Batch(3), Batch(5)));
        Assert.Equal(ErrorCode.InvalidRecord, await SendAsync(topic, Batch(3, producerId: 1)));
        Assert.Equal(ErrorCode.InvalidRecord, await SendAsync(topic, Batch(3), Batch(4)[..^1]));
        Assert.Equal(ErrorCode.InvalidRecord, await SendAsync(topic, [.. Batch(3)[..^1], 9]));
        Assert.Equal(ErrorCode.PolicyViolation, await SendAsync(await cli.TopicAsync(), Batch(0)));

        Assert.Equal(3, await EndAsync(topic));
    }

    [Fact]
    public async Task A_mirror_topic_rejects_offsets_that_it_already_has()
    {
        var topic = await cli.TopicAsync(1, "platform.mirror.link=test");

        Assert.Equal(ErrorCode.None, await SendAsync(topic, Batch(0)));
        Assert.Equal(ErrorCode.OffsetOutOfRange, await SendAsync(topic, Batch(0)));
        Assert.Equal(ErrorCode.OffsetOutOfRange, await SendAsync(topic, Batch(0), Batch(1)));

        Assert.Equal(1, await EndAsync(topic));
        // A mirror topic without a task would make the shared cluster unhealthy.
        await cli.Admin.DeleteTopicsAsync([topic]).ThrowIfAnyFailed();
    }

    [Fact]
    public async Task A_compacted_log_can_start_beyond_32_bit_offsets()
    {
        const long Start = 5_000_000_000;
        var topic = await cli.TopicAsync(1, Restoring, "cleanup.policy=compact");
        using var batches = new RestoreBatches("the test", capacity: 1024, maxBytes: 1 << 20);

        while (!batches.TryAdd(RecordBatch.Parse(Batch(Start)), Start + 1))
        {
            Assert.Equal(ErrorCode.None, await SendAsync(topic, batches.Bytes.ToArray()));
            batches.Reset(batches.NextOffset);
        }
        Assert.Equal(ErrorCode.None, await SendAsync(topic, batches.Bytes.ToArray()));
        var deleted = await cli.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new(topic, 0)] = Start });

        Assert.Equal((ErrorCode.None, Start), deleted.Single().Value);
        Assert.StartsWith($"0 {Start} 1000 ", Assert.Single(await cli.StoredAsync(topic, 1, 1)));
    }

    private async Task<long> EndAsync(string topic) =>
        (await cli.Admin.ListOffsetsAsync([new TopicPartition(topic, 0)], OffsetSpec.Latest)).Single().Value.Offset;

    private static byte[] Batch(long offset, long producerId = -1)
    {
        using var builder = new RecordBatchBuilder { BaseOffset = offset, ProducerId = producerId };
        builder.Append(1_000, "key"u8.ToArray(), "value"u8.ToArray());
        return builder.Build();
    }

    private async Task<ErrorCode> SendAsync(string topic, params byte[][] batches)
    {
        // Returns when the partition has its leader.
        await EndAsync(topic);
        var data = new ProduceRequest.PartitionProduceData { Records = new RecordsData(batches.SelectMany(batch => batch).ToArray()) };
        var topicData = new ProduceRequest.TopicProduceData { TopicId = cli.Admin.Cluster.Metadata.TopicId(topic), PartitionData = [data] };
        var request = new ProduceRequest { IsRestore = true, Acks = -1, TimeoutMs = 10_000, TopicData = [topicData] };
        return (await cli.Admin.Cluster.SendAsync(request, Destination.Any)).Responses[0].PartitionResponses[0].ErrorCode;
    }
}
