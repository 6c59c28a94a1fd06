namespace Platform.Compatibility;

/// <summary>How verbs end that are stopped before their end, by Ctrl-C or by whoever reads their output.</summary>
[Trait("Suite", "Slow")]
public sealed class StoppedCommandTests(PlatformFixture fixture) : IClassFixture<PlatformFixture>
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Work_that_Ctrl_C_breaks_off_does_not_count_as_done()
    {
        await RunAsync("topics", "create", "measured");
        using var verb = Start("perf", "produce", "measured", "--records", "1000000", "--throughput", "1");
        await verb.StandardError.ReadLineAsync().WaitAsync(Limit);

        Assert.Equal(130, await InterruptAsync(verb));
    }

    [Fact]
    public async Task Lines_before_Ctrl_C_are_sent_and_counted()
    {
        await RunAsync("topics", "create", "typed", "--partitions", "1");
        using var verb = Start("produce", "typed");
        await verb.StandardInput.WriteLineAsync("hello");
        await verb.StandardInput.FlushAsync();
        await RunAsync("consume", "typed", "--partition", "0", "--offset", "0", "--max-messages", "1");

        Assert.Equal(130, await InterruptAsync(verb));
        Assert.Equal("sent 1 record to typed\n", await verb.StandardOutput.ReadToEndAsync());
    }

    [Theory]
    [InlineData("consume", "endless", "--from-beginning")]
    [InlineData("events", "--follow")]
    public async Task Ctrl_C_is_the_usual_end_of_a_verb_that_has_no_other(params string[] arguments)
    {
        await ProduceAsync("endless", "first");
        using var verb = Start(arguments);
        await verb.StandardOutput.ReadLineAsync().WaitAsync(Limit);

        Assert.Equal(0, await InterruptAsync(verb));
    }

    [Theory]
    [InlineData("consume", "endless", "--from-beginning")]
    [InlineData("events", "--follow")]
    public async Task A_verb_without_an_end_ends_when_nobody_reads_it_any_more(params string[] arguments)
    {
        await ProduceAsync("endless", "first");
        using var verb = Start(arguments);
        await verb.StandardOutput.ReadLineAsync().WaitAsync(Limit);

        verb.StandardOutput.Close();

        Assert.Equal((0, ""), (await EndAsync(verb), await verb.StandardError.ReadToEndAsync()));
    }

    [Fact]
    public async Task Records_that_nobody_read_are_not_committed()
    {
        await ProduceAsync("orders", "first");
        using var verb = Start("consume", "orders", "--group", "billing", "--from-beginning");
        await verb.StandardOutput.ReadLineAsync().WaitAsync(Limit);

        verb.StandardOutput.Close();
        await ProduceAsync("orders", "second\nthird");
        await EndAsync(verb);

        // The first one may have been committed before its reader went.
        var next = await RunAsync("consume", "orders", "--group", "billing", "--from-beginning", "--max-messages", "2");
        Assert.Contains("second", next.Output);
    }

    private Process Start(params string[] arguments) =>
        ClientScript.StartPlatform([.. arguments, "-b", fixture.Platform.BootstrapServers]);

    private Task<(int ExitCode, string Output, string Errors)> RunAsync(params string[] arguments) =>
        ClientScript.PlatformAsync([.. arguments, "-b", fixture.Platform.BootstrapServers]);

    private Task<string> ProduceAsync(string topic, string lines) =>
        ClientScript.KcatAsync(lines + "\n", "-P", "-b", fixture.Platform.BootstrapServers, "-t", topic);

    private static async Task<int> InterruptAsync(Process verb)
    {
        using var kill = Process.Start("kill", ["-INT", $"{verb.Id}"]);
        return await EndAsync(verb);
    }

    private static async Task<int> EndAsync(Process verb)
    {
        try
        {
            await verb.WaitForExitAsync().WaitAsync(Limit);
            return verb.ExitCode;
        }
        finally
        {
            verb.Kill();
        }
    }
}
