namespace Platform.Compatibility;

/// <summary>`platform perf` measures what it was asked to measure.</summary>
[Trait("Suite", "Slow")]
public sealed class PerfCommandTests(DevFixture fixture) : IClassFixture<DevFixture>
{
    [Fact]
    public async Task Records_of_the_warm_up_are_sent_and_not_counted()
    {
        await RunAsync("topics", "create", "warm");

        var (exitCode, output, _) = await RunAsync("perf", "produce", "warm", "-n", "1000", "--warmup-records", "400", "--json");
        var (_, read, _) = await RunAsync("perf", "consume", "warm", "-n", "1000", "--json");

        Assert.Equal(0, exitCode);
        Assert.Equal((600, 1000), (Records(output), Records(read)));
    }

    [Fact]
    public async Task A_warm_up_that_leaves_nothing_to_measure_is_refused()
    {
        var (exitCode, _, errors) = await RunAsync("perf", "produce", "cold", "-n", "100", "--warmup-records", "100");

        Assert.Equal(2, exitCode);
        Assert.Contains("--warmup-records must be less than --records", errors);
    }

    [Fact]
    public async Task Records_have_no_key_unless_keys_are_asked_for()
    {
        await RunAsync("topics", "create", "keyless");

        await RunAsync("perf", "produce", "keyless", "-n", "1");
        var (_, read, _) = await RunAsync("consume", "keyless", "--from-beginning", "--max-messages", "1", "--json");

        Assert.Equal(JsonValueKind.Null, JsonDocument.Parse(read).RootElement.GetProperty("key").ValueKind);
    }

    private static int Records(string output) => JsonDocument.Parse(output).RootElement.GetProperty("records").GetInt32();

    private Task<CommandResult> RunAsync(params string[] arguments) =>
        ClientScript.PlatformAsync([.. arguments, "-b", fixture.BootstrapServers]);
}
