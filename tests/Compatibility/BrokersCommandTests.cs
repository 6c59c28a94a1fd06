namespace Platform.Compatibility;

/// <summary>`platform brokers` refuses, at once and in words, what would do harm or cannot be meant.</summary>
public sealed class BrokersCommandTests(DevFixture fixture) : IClassFixture<DevFixture>
{
    [Fact]
    public async Task A_live_broker_is_not_forgotten()
    {
        var refused = await RunAsync("unregister", "1");
        var brokers = await RunAsync("list");

        Assert.Equal(2, refused.ExitCode);
        Assert.Contains("broker 1 is running", refused.Errors);
        Assert.DoesNotContain("offline", brokers.Output);
    }

    [Fact]
    public async Task A_broker_that_is_not_there_is_not_drained()
    {
        var refused = await RunAsync("drain", "9");

        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("broker 9 does not exist", refused.Errors);
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_broker_that_still_holds_partitions_is_not_drained()
    {
        await ClientScript.PlatformAsync("topics", "create", "stays", "-b", fixture.BootstrapServers);

        var drained = await RunAsync("drain", "1");
        await RunAsync("undrain", "1");

        Assert.Equal(1, drained.ExitCode);
        Assert.Contains("broker 1 still hosts", drained.Errors);
        Assert.Contains("stays-0", drained.Errors);
    }

    private Task<CommandResult> RunAsync(params string[] arguments) =>
        ClientScript.PlatformAsync(["brokers", .. arguments, "-b", fixture.BootstrapServers]);
}
