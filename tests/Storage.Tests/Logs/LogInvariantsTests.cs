namespace Platform.Storage.Tests.Logs;

/// <summary>The effect of a violated invariant.</summary>
public sealed class LogInvariantsTests
{
    [Fact]
    public void An_append_that_repeats_an_offset_takes_the_log_directory_offline()
    {
        var parts = new LogParts();
        parts.Append(TestBatches.Of("a"));

        InvariantViolations.Expect(() => LogInvariants.CheckAppend(parts.Log, parts.Offsets, TestBatches.Of("b"), 0));

        var failure = Assert.Throws<KafkaStorageException>(parts.Log.ThrowIfUnusable);
        Assert.Contains("topic-0: Invariant violated", failure.Message);
    }
}
