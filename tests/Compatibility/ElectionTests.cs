namespace Platform.Compatibility;

/// <summary>`platform topics elect`, for whoever does not want to wait for the controller's next look.</summary>
[Trait("Suite", "Slow")]
public sealed class ElectionTests(DevFixture fixture) : IClassFixture<DevFixture>
{
    [Fact]
    public async Task A_topic_whose_leaders_are_right_needs_no_election_and_a_partition_that_is_not_there_is_named()
    {
        await RunAsync("create", "led", "--partitions", "2");

        var preferred = await RunAsync("elect", "led");
        var unclean = await RunAsync("elect", "led", "--partition", "1", "--unclean");
        var missing = await RunAsync("elect", "led", "--partition", "7");

        Assert.Equal((0, "topic led needs no election\n"), (preferred.ExitCode, preferred.Output));
        Assert.Equal((0, "topic led needs no election\n"), (unclean.ExitCode, unclean.Output));
        Assert.Equal(1, missing.ExitCode);
        Assert.Contains("led-7", missing.Errors);
    }

    private Task<CommandResult> RunAsync(params string[] arguments) =>
        ClientScript.PlatformAsync(["topics", .. arguments, "-b", fixture.BootstrapServers]);
}
