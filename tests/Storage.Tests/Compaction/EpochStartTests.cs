namespace Platform.Storage.Tests.Compaction;

/// <summary>Replicas find where their logs differ by the offsets at which leader epochs begin. Compaction must not move those.</summary>
public sealed class EpochStartTests
{
    private const long Producer = 7;
    private readonly CleanerHarness _harness = new();

    [Fact]
    public void A_follower_that_copies_a_compacted_log_learns_where_each_epoch_begins()
    {
        WriteOneKeyInThreeEpochs();
        _harness.CleanAll();
        var follower = new CleanerHarness().Log;

        foreach (var batch in _harness.Batches())
            Assert.Equal(ErrorCode.None, follower.AppendAsFollower(batch.Bytes, leaderEpoch: 5).Error);

        Assert.Equal([(1, 0), (3, 2), (5, 4)], follower.LeaderEpochs);
    }

    [Fact]
    public void Recovery_finds_where_each_epoch_begins_in_a_compacted_log()
    {
        WriteOneKeyInThreeEpochs();
        _harness.CleanAll();

        _harness.Restart();

        Assert.Equal([(1, 0), (3, 2), (5, 4)], _harness.Log.LeaderEpochs);
    }

    [Fact]
    public void Readers_find_only_records_by_offset_and_by_time()
    {
        WriteOneKeyInThreeEpochs();

        _harness.CleanAll();

        Assert.Equal([5], _harness.ReadAll().Select(record => record.Offset));
        Assert.Equal(5, _harness.Log.OffsetForTimestamp(0)?.Offset);
    }

    [Fact]
    public void The_first_batch_of_an_epoch_does_not_keep_its_transaction_in_the_log()
    {
        _harness.LeaderEpoch = 1;
        _harness.PutTransactional(Producer, sequence: 0, ("a", "aborted"));
        _harness.Append(TestBatches.Abort(Producer, epoch: 0), AppendOrigin.Coordinator);
        _harness.PutTransactional(Producer, sequence: 1, ("a", "committed"));
        _harness.Append(TestBatches.Commit(Producer, epoch: 0), AppendOrigin.Coordinator);

        // One pass drops the data, the next gives the marker its time, the last drops it.
        for (var pass = 0; pass < 3; pass++)
        {
            _harness.Put(("b", $"{pass}"));
            _harness.CleanAll();
            _harness.NowMs += _harness.Config.DeleteRetentionMs;
        }

        Assert.Equal([(0, -1), (2, Producer), (3, Producer), (6, -1)], _harness.Headers().Select(header => (header.BaseOffset, header.ProducerId)));
    }

    private void WriteOneKeyInThreeEpochs()
    {
        foreach (var epoch in new[] { 1, 1, 3, 3, 5, 5 })
        {
            _harness.LeaderEpoch = epoch;
            _harness.Put(("a", $"{epoch}"));
        }
    }
}
