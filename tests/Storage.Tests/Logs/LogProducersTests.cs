using Platform.Protocol.Records;
using Platform.Storage.Indexes;

namespace Platform.Storage.Tests.Logs;

public sealed class LogProducersTests
{
    private readonly LogParts _parts = new();

    [Fact]
    public void A_transaction_holds_readers_back_until_its_marker_is_replicated()
    {
        _parts.Append(TestBatches.Transactional(producerId: 7, epoch: 0, sequence: 0, count: 3));
        _parts.Producers.PublishFirstUnstable();
        Assert.Equal(0, _parts.Offsets.FirstUnstable?.Offset);

        _parts.Append(TestBatches.Commit(producerId: 7, epoch: 0));
        RaiseHighWatermark(3);
        Assert.NotNull(_parts.Offsets.FirstUnstable);

        RaiseHighWatermark(4);
        Assert.Null(_parts.Offsets.FirstUnstable);
    }

    [Fact]
    public void An_abort_marker_gives_the_entry_of_the_transaction_index()
    {
        _parts.Append(TestBatches.Transactional(producerId: 7, epoch: 0, sequence: 0, count: 3));
        _parts.Append(TestBatches.Transactional(producerId: 8, epoch: 0, sequence: 0));
        var marker = TestBatches.Abort(producerId: 7, epoch: 0);

        var aborted = _parts.Producers.OnControlBatch(
            RecordBatchHeader.Read(marker) with { BaseOffset = 4 }, marker, bumpsEpoch: false);

        Assert.Equal(new AbortedTransaction(7, FirstOffset: 0, LastOffset: 4, LastStableOffset: 3), aborted);
    }

    [Fact]
    public void Compaction_keeps_the_batch_that_a_producer_goes_on_from()
    {
        byte[][] batches = [TestBatches.Idempotent(7, 0, sequence: 0), TestBatches.Idempotent(7, 0, sequence: 1), TestBatches.Of("a")];
        foreach (var batch in batches)
            _parts.Append(batch);

        Assert.Equal([false, true, false], batches.Select(batch => _parts.Producers.IsLast(RecordBatchHeader.Read(batch))));
    }

    [Fact]
    public void The_end_of_a_transaction_is_known_by_its_last_sequence()
    {
        _parts.Append(TestBatches.Transactional(producerId: 7, epoch: 0, sequence: 0, count: 3));

        Assert.Equal(3, _parts.Producers.EndOfTransaction(7, epoch: 0, lastSequence: 2));
        Assert.Null(_parts.Producers.EndOfTransaction(7, epoch: 0, lastSequence: 1));
        Assert.Null(_parts.Producers.EndOfTransaction(7, epoch: 1, lastSequence: 2));
    }

    private void RaiseHighWatermark(long offset)
    {
        _parts.Offsets.RaiseHighWatermark(offset);
        _parts.Producers.OnHighWatermark();
    }
}
