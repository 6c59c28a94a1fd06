using Platform.Client.Producing;

namespace Platform.Client.Tests.Producing;

/// <summary>What may leave a partition's queue, and when.</summary>
public sealed class PartitionQueueTests
{
    private const int MaxInFlight = 5;
    private static readonly ProducerOptions Options = new() { LingerMs = 0, MaxInFlightRequestsPerConnection = MaxInFlight };
    private readonly PartitionQueue _queue = new(new TopicPartition("orders", 0), Options);

    [Fact]
    public void The_first_batch_of_a_producer_goes_alone()
    {
        Take([Add()]);

        Add();

        Assert.False(_queue.Readiness(nowMs: 0, hurry: true).IsReady);
    }

    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(2, 0, false)]
    public void A_new_epoch_is_known_to_the_broker_and_a_new_id_is_not(long producerId, short epoch, bool sendsSecond)
    {
        DeliverOne();
        _queue.Restart(new ProducerIdentity(producerId, epoch));
        Take([Add()]);

        Add();

        Assert.Equal(sendsSecond, _queue.Readiness(nowMs: 0, hurry: true).IsReady);
    }

    [Fact]
    public void Nothing_overtakes_a_batch_without_outcome_by_more_than_the_broker_remembers()
    {
        DeliverOne();
        var first = Take(Enumerable.Range(0, MaxInFlight).Select(_ => Add()).ToList());
        Add();

        // The answers to the later ones came first; the first one's was lost.
        foreach (var later in first.Skip(1))
            _queue.OnDone(later, failed: false);

        Assert.False(_queue.Readiness(nowMs: 0, hurry: true).IsReady);
    }

    [Fact]
    public void The_next_batch_leaves_once_the_oldest_is_through()
    {
        var first = Take(Enumerable.Range(0, MaxInFlight).Select(_ => Add()).ToList());
        Add();

        _queue.OnDone(first[0], failed: false);

        Assert.True(_queue.Readiness(nowMs: 0, hurry: true).IsReady);
    }

    private void DeliverOne() => _queue.OnDone(Take([Add()])[0], failed: false);

    private ProducerBatch Add()
    {
        var batch = new ProducerBatch(Options);
        _queue.Add(batch, reservedBytes: 0, ProducerOptions.DefaultBatchSize, nowMs: 0);
        batch.TryAppend(new ProducerRecord("orders", new byte[1]), size: 1, timestamp: 0, target: null, state: null);
        return batch;
    }

    private List<ProducerBatch> Take(List<ProducerBatch> batches)
    {
        foreach (var batch in batches)
            Assert.Same(batch, _queue.Take(new ProducerIdentity(1, 0), int.MaxValue));
        return batches;
    }
}
