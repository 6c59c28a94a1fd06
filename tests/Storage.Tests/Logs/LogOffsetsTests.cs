using Platform.Storage.Segments;

namespace Platform.Storage.Tests.Logs;

public sealed class LogOffsetsTests
{
    private readonly LogOffsets _offsets = new(logStart: 10, localStart: 20, At(50), highWatermark: 40, recoveryPoint: 30);

    [Theory, InlineData(0, 20), InlineData(35, 35), InlineData(99, 50)]
    public void A_high_watermark_from_a_checkpoint_lies_within_what_is_here(long checkpoint, long expected) =>
        Assert.Equal(expected, new LogOffsets(10, 20, At(50), checkpoint, 30).HighWatermark.Offset);

    [Fact]
    public void The_high_watermark_rises_up_to_the_end()
    {
        Assert.False(_offsets.RaiseHighWatermark(40));
        Assert.True(_offsets.RaiseHighWatermark(99));

        Assert.Equal(_offsets.End, _offsets.HighWatermark);
    }

    [Fact]
    public void Readers_of_committed_records_stop_at_the_first_open_transaction()
    {
        Assert.Equal(40, _offsets.LastStable);

        _offsets.PublishFirstUnstable(35);
        Assert.Equal(35, _offsets.LastStable);

        _offsets.PublishFirstUnstable(45);
        Assert.Equal(40, _offsets.LastStable);

        _offsets.PublishFirstUnstable(-1);
        Assert.Null(_offsets.FirstUnstable);
    }

    [Fact]
    public void A_cut_takes_back_every_offset_behind_it()
    {
        _offsets.HighestRemote = 25;

        _offsets.Truncate(At(5));

        Assert.Equal((5, 5, 5, 5, 4), (_offsets.LogStart, _offsets.HighWatermark.Offset, _offsets.End.Offset, _offsets.RecoveryPoint,
            _offsets.HighestRemote));
    }

    [Fact]
    public void A_flush_counts_only_up_to_where_the_log_was_cut_meanwhile()
    {
        _offsets.BeginFlush();
        _offsets.Truncate(At(45));
        _offsets.Append(At(60));

        _offsets.RaiseRecoveryPoint(50);
        Assert.Equal(45, _offsets.RecoveryPoint);

        _offsets.BeginFlush();
        _offsets.RaiseRecoveryPoint(60);
        Assert.Equal(60, _offsets.RecoveryPoint);
    }

    [Fact]
    public void A_new_segment_holds_the_end_and_a_high_watermark_that_is_there()
    {
        _offsets.Roll(50);
        Assert.Equal((50, 0), (_offsets.End.SegmentBaseOffset, _offsets.End.Position));
        Assert.False(_offsets.HighWatermark.HasPlace);

        _offsets.RaiseHighWatermark(50);
        _offsets.Roll(50);
        Assert.Equal(_offsets.End, _offsets.HighWatermark);
    }

    [Fact]
    public void A_place_that_a_reader_found_counts_unless_the_offset_has_moved()
    {
        var (asked, found) = (_offsets.HighWatermark, new LogOffsetMetadata(40, 20, 700));

        _offsets.SetPlace(asked, found);
        Assert.Equal(found, _offsets.HighWatermark);

        _offsets.RaiseHighWatermark(45);
        _offsets.SetPlace(found, new LogOffsetMetadata(40, 20, 700));
        Assert.Equal(45, _offsets.HighWatermark.Offset);
    }

    [Fact]
    public void A_place_that_was_found_before_a_truncation_is_not_given_to_the_same_offset_after_it()
    {
        var asked = _offsets.HighWatermark;
        _offsets.Truncate(At(30));
        _offsets.Append(At(50));
        _offsets.RaiseHighWatermark(asked.Offset);

        _offsets.SetPlace(asked, new LogOffsetMetadata(asked.Offset, 20, 700));

        Assert.False(_offsets.HighWatermark.HasPlace);
    }

    [Fact]
    public async Task A_reader_never_sees_an_offset_with_the_place_of_another()
    {
        _offsets.Append(new LogOffsetMetadata(50, 50, 50));
        var appending = Task.Run(() =>
        {
            for (var offset = 51; offset < 1_000_000; offset++)
                _offsets.Append(new LogOffsetMetadata(offset, offset, offset));
        });

        do
        {
            var end = _offsets.End;
            Assert.True(end.SegmentBaseOffset == end.Offset && end.Position == end.Offset);
        }
        while (!appending.IsCompleted);
        await appending;
    }

    private static LogOffsetMetadata At(long offset) => new(offset, 20, 1000);
}
