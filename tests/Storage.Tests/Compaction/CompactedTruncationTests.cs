namespace Platform.Storage.Tests.Compaction;

/// <summary>A truncation into a gap ends the log before the requested offset.</summary>
public sealed class CompactedTruncationTests
{
    [Theory, InlineData(2), InlineData(3)]
    public void A_log_that_was_truncated_into_a_gap_opens_after_a_crash(long offset)
    {
        var harness = new CleanerHarness();
        foreach (var key in new[] { "a", "b", "b", "b" })
            harness.Put((key, "1"));
        harness.CleanAll();
        harness.Log.Flush();
        harness.Manager.CheckpointRecoveryPoints();

        harness.Log.TruncateTo(offset);
        harness.Restart();

        Assert.Equal("a", Assert.Single(harness.ReadAll()).Key);
    }
}
