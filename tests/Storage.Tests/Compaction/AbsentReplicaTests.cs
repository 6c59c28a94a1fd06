using Platform.Storage.Checkpoints;
using Platform.Storage.Compaction;

namespace Platform.Storage.Tests.Compaction;

/// <summary>Compaction keeps the tombstones and markers that another replica lacks.</summary>
public sealed class AbsentReplicaTests
{
    private const long WaitMs = 100_000;
    private readonly CleanerHarness _harness = new();
    private RemovalLimits _limits = RemovalLimits.None with { ReplicatedOffset = 1 };

    public AbsentReplicaTests()
    {
        _harness.Log.Removals.ReplicaProgress = () => _limits;
        _harness.Manager.Cleaner.Options = new LogCleanerOptions { ReplicaWaitMs = WaitMs };
    }

    [Theory, InlineData("abort"), InlineData("commit"), InlineData("tombstone")]
    public void It_stays_until_every_replica_has_it(string kind)
    {
        AppendAtOffsetOne(kind);
        Assert.True(IsKeptAfterCleaning());

        _limits = _limits with { ReplicatedOffset = 2 };

        Assert.False(IsKeptAfterCleaning());
    }

    [Theory, InlineData(1, true), InlineData(long.MaxValue, false)]
    public void After_the_wait_it_stays_only_for_a_replica_that_is_catching_up(long catchUpOffset, bool isKept)
    {
        AppendAtOffsetOne("abort");
        _limits = _limits with { CatchUpOffset = catchUpOffset };
        Assert.True(IsKeptAfterCleaning());

        _harness.NowMs += WaitMs;

        Assert.Equal(isKept, IsKeptAfterCleaning());
    }

    [Fact]
    public void The_removal_point_survives_a_power_failure_and_a_corrupt_file()
    {
        var point = RemoveTombstone();
        _harness.Log.Flush();

        _harness.Restart(crash: new Random(1));
        Assert.Equal(point, _harness.Log.Removals.Point);

        _harness.Files.Damage($"/data/t-0/{RemovalPoint.FileName}", 0);
        _harness.Restart();
        Assert.InRange(_harness.Log.Removals.Point.EndOffset, point.EndOffset, _harness.Log.LogEndOffset);
    }

    [Fact]
    public void The_removal_point_does_not_cover_records_that_follow_a_truncation()
    {
        RemoveTombstone();

        _harness.Log.TruncateTo(0);
        _harness.Put(("a", "1"), ("b", "1"));
        _harness.Restart();

        Assert.Equal(0, _harness.Log.Removals.Point.EndOffset);
    }

    [Fact]
    public void A_copy_continues_after_a_restart_unless_its_source_has_changed()
    {
        var source = new RemovalPoint(EndOffset: 10, Version: 5);
        Assert.False(_harness.Log.Removals.HasMissed(source));
        _harness.Log.Removals.PrepareAppend(source);
        _harness.Log.AppendAsFollower(TestBatches.Of("a"));

        _harness.Restart();

        Assert.False(_harness.Log.Removals.HasMissed(source));
        Assert.True(_harness.Log.Removals.HasMissed(source with { Version = 6 }));
        Assert.False(_harness.Log.Removals.HasMissed(new RemovalPoint(EndOffset: 1, Version: 6)));
    }

    private RemovalPoint RemoveTombstone()
    {
        _limits = RemovalLimits.None;
        AppendAtOffsetOne("tombstone");
        Assert.False(IsKeptAfterCleaning());
        Assert.Equal(2, _harness.Log.Removals.Point.EndOffset);
        return _harness.Log.Removals.Point;
    }

    private void AppendAtOffsetOne(string kind)
    {
        if (kind == "tombstone")
        {
            _harness.Put(("a", "1"));
            _harness.Put(("a", null));
            return;
        }
        var commit = () => TestBatches.Commit(7, 0, nowMs: _harness.NowMs);
        _harness.PutTransactional(7, sequence: 0, ("a", "1"));
        var marker = kind == "abort" ? TestBatches.Abort(7, 0, nowMs: _harness.NowMs) : commit();
        _harness.Append(marker, AppendOrigin.Coordinator);
        _harness.PutTransactional(7, sequence: 1, ("a", "2"));
        _harness.Append(commit(), AppendOrigin.Coordinator);
    }

    // The passes remove the data, set the delete horizon, and find it expired.
    private bool IsKeptAfterCleaning()
    {
        for (var pass = 0; pass < 3; pass++)
        {
            _harness.NowMs += _harness.Config.DeleteRetentionMs;
            _harness.Put(("other", "1"));
            _harness.CleanAll();
        }
        return _harness.Headers().Exists(static header => header is { BaseOffset: 1, RecordCount: 1 });
    }
}
