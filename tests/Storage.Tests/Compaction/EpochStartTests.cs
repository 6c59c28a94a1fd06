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

        var follower = CopyByFollower();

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

    [Theory]
    [InlineData(FetchIsolation.HighWatermark)]
    [InlineData(FetchIsolation.TxnCommitted)]
    public void A_consumer_never_gets_an_answer_with_nothing_but_the_start_of_an_epoch(FetchIsolation isolation)
    {
        WriteOneKeyInThreeEpochs();
        _harness.CleanAll();

        var read = _harness.Log.Read(0, maxBytes: 1, isolation, minOneMessage: true);

        var bytes = new byte[read.Records.SizeInBytes];
        read.Records.Slice!.CopyTo(bytes);
        read.Release();
        Assert.Equal([(5, "5")], TestBatches.Values(bytes));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_consumer_reads_on_past_a_segment_that_holds_only_the_start_of_an_epoch(bool isCopy)
    {
        var large = new string('x', _harness.Config.SegmentBytes * 2 / 3);
        _harness.LeaderEpoch = 1;
        _harness.Put(("a", large));
        _harness.Put(("a", large));
        _harness.CleanAll();
        var log = isCopy ? CopyByFollower() : _harness.Log;

        var read = log.Read(0, 1 << 20, FetchIsolation.HighWatermark, minOneMessage: true);
        var bytes = read.Records.SizeInBytes;
        read.Release();

        Assert.Equal(0, Assert.Single(_harness.Batches()).Header.RecordCount);
        Assert.Equal(_harness.Batches(from: 1)[0].Bytes.Length, bytes);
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

    private UnifiedLog CopyByFollower()
    {
        var follower = new CleanerHarness().Log;
        while (follower.LogEndOffset < _harness.Log.LogEndOffset)
        {
            var next = _harness.Batches(follower.LogEndOffset)[0];
            Assert.Equal(ErrorCode.None, follower.AppendAsFollower(next.Bytes, _harness.LeaderEpoch).Error);
        }
        follower.UpdateHighWatermark(follower.LogEndOffset);
        return follower;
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
