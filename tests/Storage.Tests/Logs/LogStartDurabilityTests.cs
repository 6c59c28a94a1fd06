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
}
