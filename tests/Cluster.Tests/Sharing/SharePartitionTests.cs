using Platform.Cluster.Sharing;

namespace Platform.Cluster.Tests.Sharing;

/// <summary>Who has which record of a partition that a share group reads.</summary>
public sealed class SharePartitionTests
{
    private static readonly ShareLimits Limits = new(LockMs: 30_000, Deliveries: 3, Records: 100);
    private readonly SharePartition _share = new(startOffset: 10);

    [Fact]
    public void Records_are_handed_out_once()
    {
        Assert.Equal([(10, 19, 1)], Take("anna", new LogRun(10, 19, true)));
        Assert.Equal([(20, 24, 1)], Take("ben", new LogRun(20, 24, true)));

        Assert.Equal(25, _share.NextOffset(Limits));
        Assert.Equal((10, 25), (_share.StartOffset, _share.EndOffset));
    }

    [Fact]
    public void A_batch_that_the_limit_cuts_is_handed_out_to_its_end_later()
    {
        Assert.Equal([(10, 109, 1)], Take("anna", new LogRun(10, 99, true), new LogRun(100, 149, true), new LogRun(150, 199, true)));
        Assert.Equal(ErrorCode.None, Say("anna", 10, 109, Verdict.Accept));

        Assert.Equal([(110, 199, 1)], Take("ben", new LogRun(100, 149, true), new LogRun(150, 199, true)));
    }

    [Fact]
    public void What_is_done_is_forgotten_as_soon_as_all_before_it_is()
    {
        Take("anna", new LogRun(10, 19, true));

        Assert.Equal(ErrorCode.None, Say("anna", 15, 19, Verdict.Accept));
        Assert.Equal((10, 5), (_share.StartOffset, _share.DoneAhead));

        Assert.Equal(ErrorCode.None, Say("anna", 10, 14, Verdict.Accept));
        Assert.Equal((20, 0), (_share.StartOffset, _share.DoneAhead));
    }

    [Fact]
    public void A_record_that_is_given_back_goes_to_somebody_else_until_it_was_handed_out_too_often()
    {
        foreach (var (member, delivery) in new[] { ("anna", 1), ("ben", 2), ("anna", 3) })
        {
            Assert.Equal([(10, 10, delivery)], Take(member, new LogRun(10, 10, true)));
            Assert.Equal(ErrorCode.None, Say(member, 10, 10, Verdict.Release));
        }

        Assert.Equal((11, 11), (_share.StartOffset, _share.NextOffset(Limits)));
    }

    [Fact]
    public void Each_record_of_a_range_may_have_a_verdict_of_its_own()
    {
        Take("anna", new LogRun(10, 13, true));

        Assert.Equal(ErrorCode.None, Say("anna", 10, 13, Verdict.Accept, Verdict.Release, Verdict.Reject, Verdict.Accept));

        Assert.Equal((11, 11), (_share.StartOffset, _share.NextOffset(Limits)));
        Assert.Equal([(11, 11, 2)], Take("ben", new LogRun(10, 13, true)));
    }

    [Fact]
    public void Nobody_can_speak_for_records_of_others()
    {
        Take("anna", new LogRun(10, 19, true));

        Assert.Equal(ErrorCode.InvalidRecordState, Say("ben", 10, 10, Verdict.Accept));
        Assert.Equal(ErrorCode.InvalidRecordState, Say("anna", 15, 25, Verdict.Accept));
        Assert.Equal((10, 0), (_share.StartOffset, _share.DoneAhead));
    }

    [Fact]
    public void Who_is_silent_for_too_long_loses_the_records_and_who_asks_for_more_time_keeps_them()
    {
        Take("anna", new LogRun(10, 10, true));
        Take("ben", new LogRun(11, 11, true));
        Assert.Equal(ErrorCode.None, Say(20_000, "ben", 11, 11, Verdict.Renew));

        Assert.False(_share.Expire(Limits, 29_999));
        Assert.True(_share.Expire(Limits, 30_000));

        Assert.Equal([(10, 10, 2)], Take("carl", new LogRun(10, 11, true)));
        Assert.Equal(ErrorCode.InvalidRecordState, Say("anna", 10, 10, Verdict.Accept));
        Assert.Equal(ErrorCode.None, Say("ben", 11, 11, Verdict.Accept));
    }

    [Fact]
    public void Records_of_a_closed_session_count_as_delivered_and_are_archived_at_the_limit()
    {
        for (var delivery = 1; delivery <= Limits.Deliveries; delivery++)
        {
            Assert.Equal([(10, 10, delivery)], Take("anna", new LogRun(10, 10, true)));
            Assert.True(_share.Release("anna", Limits));
        }

        Assert.False(_share.Release("anna", Limits));
        Assert.Equal(11, _share.StartOffset);
    }

    [Fact]
    public void Records_that_were_never_sent_do_not_count_as_delivered()
    {
        _share.CancelDelivery("anna", _share.Acquire("anna", [new(10, 12, true)], 10, isStrict: false, Limits, 0));

        Assert.Equal([(10, 12, 1)], Take("ben", new LogRun(10, 12, true)));
    }

    [Fact]
    public void A_compacted_gap_longer_than_the_in_flight_limit_is_passed() =>
        Assert.Equal([(5_000, 5_004, 1)], Take("anna", new LogRun(5_000, 5_004, true)));

    [Fact]
    public void An_aborted_transaction_longer_than_the_in_flight_limit_is_passed() =>
        Assert.Equal([(901, 901, 1)], Take("anna", new LogRun(10, 899, false), new LogRun(900, 900, false), new LogRun(901, 901, true)));

    [Fact]
    public void Records_after_a_long_gap_are_delivered_once_those_before_it_are_acknowledged()
    {
        Assert.Equal([(10, 11, 1)], Take("anna", new LogRun(10, 11, true), new LogRun(5_000, 5_001, true)));
        Assert.Null(_share.NextOffset(Limits));

        Say("anna", 10, 11, Verdict.Accept);

        Assert.Equal([(5_000, 5_001, 1)], Take("anna", new LogRun(5_000, 5_001, true)));
    }

    [Fact]
    public void A_record_that_is_released_during_a_remote_read_is_not_mistaken_for_a_gap()
    {
        Take("anna", new LogRun(10, 10, true));
        var fetchOffset = _share.NextOffset(Limits);
        Say("anna", 10, 10, Verdict.Release);

        _share.Acquire("ben", [new(11, 11, true)], 10, isStrict: false, Limits, 0, fetchOffset);

        Assert.Equal(10, _share.NextOffset(Limits));
    }

    [Fact]
    public void Records_in_flight_stay_deliverable_when_the_limit_is_lowered()
    {
        Take("anna", new LogRun(10, 109, true));
        Say("anna", 100, 109, Verdict.Release);

        var acquired = _share.Acquire("ben", [new(10, 109, true)], 100, isStrict: false, Limits with { Records = 20 }, 0);

        Assert.Equal(10, Assert.Single(acquired).Count);
    }

    [Fact]
    public void Markers_aborted_records_and_what_compaction_has_removed_are_nobodys()
    {
        Assert.Equal([(20, 22, 1)], Take("anna", new LogRun(12, 14, false), new LogRun(20, 22, true), new LogRun(23, 23, false)));

        Assert.Equal((20, 24), (_share.StartOffset, _share.EndOffset));
    }

    [Fact]
    public void Only_so_many_records_may_be_under_way()
    {
        Assert.Equal([(10, 109, 1)], Take("anna", new LogRun(10, 500, true)));
        Assert.Null(_share.NextOffset(Limits));

        Say("anna", 10, 29, Verdict.Accept);

        Assert.Equal(110, _share.NextOffset(Limits));
        Assert.Equal([(110, 129, 1)], Take("ben", new LogRun(10, 500, true)));
    }

    [Theory]
    [InlineData(false, 14)]
    [InlineData(true, 12)]
    public void A_member_gets_whole_batches_unless_it_wants_a_strict_limit(bool isStrict, long last)
    {
        var acquired = _share.Acquire("anna", [new(10, 14, true), new(15, 19, true)], most: 3, isStrict, Limits, nowMs: 0);

        Assert.Equal(last, Assert.Single(acquired).Last);
    }

    [Fact]
    public void The_next_leader_goes_on_with_what_was_stored()
    {
        Take("anna", new LogRun(10, 19, true));
        Say("anna", 12, 13, Verdict.Accept);
        Say("anna", 15, 15, Verdict.Release);

        var next = new SharePartition(_share.StartOffset, _share.ToStore());

        Assert.Equal((10, 16, 2), (next.StartOffset, next.EndOffset, next.DoneAhead));
        Assert.Equal([(10, 11, 1), (14, 14, 1), (15, 15, 2), (16, 19, 1)],
            next.Acquire("ben", [new(10, 19, true)], 100, isStrict: false, Limits, 0).Select(run => (run.First, run.Last, (int)run.Deliveries)));
    }

    [Fact]
    public void Deleted_records_are_done()
    {
        Take("anna", new LogRun(10, 19, true));

        _share.OnLogStart(15);

        Assert.Equal(15, _share.StartOffset);
        Assert.Equal(ErrorCode.None, Say("anna", 10, 19, Verdict.Accept));
        Assert.Equal(20, _share.StartOffset);
    }

    [Theory]
    [InlineData(5, 4, new sbyte[] { 1 }, "not a valid range")]
    [InlineData(3, 9, new sbyte[] { 1 }, "must not overlap")]
    [InlineData(5, 9, new sbyte[0], "have no acknowledge type")]
    [InlineData(5, 9, new sbyte[] { 1, 1 }, "2 acknowledge types are given for 5 records")]
    [InlineData(5, 9, new sbyte[] { 9 }, "is unknown")]
    [InlineData(5, 9, new sbyte[] { 4 }, "isRenewAck")]
    public void An_acknowledgement_that_makes_no_sense_is_refused_with_the_reason(long first, long last, sbyte[] verdicts, string reason) =>
        Assert.Contains(reason, new Acknowledgement(first, last, verdicts).Problem(after: 3, mayRenew: false), StringComparison.Ordinal);

    private IEnumerable<(long, long, int)> Take(string member, params LogRun[] found) =>
        _share.Acquire(member, found, most: 1_000, isStrict: false, Limits, nowMs: 0).Select(run => (run.First, run.Last, (int)run.Deliveries));

    private ErrorCode Say(string member, long first, long last, params Verdict[] verdicts) => Say(0, member, first, last, verdicts);

    private ErrorCode Say(long nowMs, string member, long first, long last, params Verdict[] verdicts) =>
        _share.Acknowledge(member, [new(first, last, [.. verdicts.Select(verdict => (sbyte)verdict)])], Limits, nowMs);
}
