using Platform.Storage.Tests.Compaction;

namespace Platform.Storage.Tests.Logs;

/// <summary>Deleted records stay deleted.</summary>
public sealed class LogStartDurabilityTests
{
    [Theory, InlineData(1, false), InlineData(2, false), InlineData(2, true), InlineData(4, false)]
    public void A_flushed_log_start_offset_survives_a_power_failure(long start, bool deletesSegments)
    {
        for (var seed = 0; seed < 10; seed++)
        {
            var harness = new CleanerHarness();
            harness.Put(("a", "1"), ("b", "1"));
            harness.Roll();
            harness.Log.Flush();
            harness.Put(("c", "1"), ("d", "1"));
            harness.Log.MaybeIncrementLogStartOffset(start);
            Assert.Equal(0, harness.Log.DurableLogStartOffset);

            Assert.True(harness.Log.TryFlushLogStartOffset());
            if (deletesSegments)
                Assert.Equal(1, harness.Manager.CleanupLogs(harness.NowMs));
            harness.Restart(crash: new Random(seed));

            Assert.Equal(start, harness.Log.LogStartOffset);
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Records_that_follow_a_truncation_below_the_log_start_offset_survive_a_crash(bool truncatesFully)
    {
        var harness = new CleanerHarness();
        for (var i = 0; i < 4; i++)
            harness.Put(("old", "1"));
        harness.Log.MaybeIncrementLogStartOffset(3);
        Assert.True(harness.Log.TryFlushLogStartOffset());

        if (truncatesFully)
            harness.Log.TruncateFullyAndStartAt(1);
        else
            harness.Log.TruncateTo(1);
        harness.Put(("new", "1"));
        harness.Restart();

        Assert.Equal("new", Assert.Single(harness.ReadAll()).Key);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_log_opens_after_two_crashes_that_follow_a_deletion_of_unflushed_records(bool firstLosesPower)
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            var harness = new CleanerHarness();
            harness.Put(("a", "1"), ("b", "1"));
            harness.Log.MaybeIncrementLogStartOffset(1);
            Assert.True(harness.Log.TryFlushLogStartOffset());

            harness.Restart(crash: firstLosesPower ? random : null);
            harness.Manager.CheckpointRecoveryPoints();
            harness.Restart(crash: random);

            Assert.Equal(1, harness.Log.LogStartOffset);
        }
    }
}
