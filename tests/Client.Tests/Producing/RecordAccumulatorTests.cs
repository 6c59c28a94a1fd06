using Platform.Client.Metadata;
using Platform.Client.Producing;

namespace Platform.Client.Tests.Producing;

public sealed class RecordAccumulatorTests
{
    private static readonly TopicMetadata Orders = new("orders", Uuid.Zero, IsInternal: false, ErrorCode.None, [new PartitionMetadata(0, 1, 0, [1], [1], [])]);
    private readonly RecordAccumulator _accumulator = new(new ProducerOptions(), wakeSender: static () => { });
    private readonly List<PartitionQueue> _busy = [];

    [Fact]
    public void A_partition_that_gets_records_just_as_it_is_found_idle_is_listed_once()
    {
        Append();
        _accumulator.TakeNewlyBusy(_busy);
        _busy[0].OnDone(_busy[0].Take(identity: null, int.MaxValue)!, failed: false);
        Assert.True(_busy[0].IsIdle);
        Append();

        RecordAccumulator.DropIdle(_busy);
        _accumulator.TakeNewlyBusy(_busy);

        Assert.Single(_busy);
    }

    [Fact]
    public void An_idle_partition_is_dropped_until_it_gets_records()
    {
        Append();
        _accumulator.TakeNewlyBusy(_busy);
        _busy[0].OnDone(_busy[0].Take(identity: null, int.MaxValue)!, failed: false);

        RecordAccumulator.DropIdle(_busy);
        Assert.Empty(_busy);
        Append();
        _accumulator.TakeNewlyBusy(_busy);

        Assert.Single(_busy);
    }

    [Theory]
    [InlineData(100_000, new[] { 1, 5, 2 })]
    [InlineData(16_000, new[] { 1, 5, 1, 1 })]
    public void Batches_after_a_full_one_are_larger_while_buffer_memory_allows_it(int memory, int[] counts)
    {
        var options = new ProducerOptions { BatchSize = 2_500, BufferMemory = memory, BacklogBatchSize = _ => 8_000 };
        var accumulator = new RecordAccumulator(options, wakeSender: static () => { });
        var record = new ProducerRecord("orders", new byte[1_500]);
        var size = RecordAccumulator.SizeOf(record);
        var reserved = 0;

        for (var i = 0; i < 8; i++)
            Assert.True(accumulator.TryAppend(record, size, Orders, null, null, ref reserved));

        var batches = accumulator.TakeAll();
        Assert.Equal(counts, batches.Select(batch => batch.Count));
        batches.ForEach(batch => accumulator.Complete(batch, 0, -1, error: null));
        Assert.Equal(0, accumulator.Memory.Used);
    }

    private void Append()
    {
        var reserved = 0;
        Assert.True(_accumulator.TryAppend(new ProducerRecord("orders", new byte[1]), 100, Orders, null, null, ref reserved));
    }
}
