namespace Platform.Compatibility;

/// <summary>How verbs end that are stopped before their end, by Ctrl-C or by whoever reads their output.</summary>
[Trait("Suite", "Slow"), Requires(Need.Bash)]
public sealed class StoppedCommandTests(DevFixture fixture) : IClassFixture<DevFixture>
{
    [Fact]
    public async Task Work_that_Ctrl_C_breaks_off_does_not_count_as_done()
    {
        await RunAsync("topics", "create", "measured");
        await using var verb = Start("perf", "produce", "measured", "--records", "1000000", "--throughput", "1");
        await verb.UntilAsync(() => verb.Errors.Lines.Length > 0);

        Assert.Equal(130, await InterruptAsync(verb));
    }

    [Fact]
    public async Task Lines_before_Ctrl_C_are_sent_and_counted()
    {
        await RunAsync("topics", "create", "typed", "--partitions", "1");
        await using var verb = Start("produce", "typed");
        await verb.Input.WriteLineAsync("hello");
        await RunAsync("consume", "typed", "--partition", "0", "--offset", "0", "--max-messages", "1");

        Assert.Equal(130, await InterruptAsync(verb));
        Assert.Equal("sent 1 record to typed\n", verb.Output.Text);
    }

    [Theory, Requires(Need.Kcat)]
    [InlineData("consume", "endless", "--from-beginning")]
    [InlineData("events", "--follow")]
    public async Task Ctrl_C_is_the_usual_end_of_a_verb_that_has_no_other(params string[] arguments)
    {
        await ProduceAsync("endless", "first");
        await using var verb = Start(arguments);
        await verb.ReadLineAsync();

        Assert.Equal(0, await InterruptAsync(verb));
    }

    [Theory, Requires(Need.Kcat)]
    [InlineData("consume", "endless", "--from-beginning")]
    [InlineData("events", "--follow")]
    public async Task A_verb_without_an_end_ends_when_nobody_reads_it_any_more(params string[] arguments)
    {
        await ProduceAsync("endless", "first");
        await using var verb = Start(arguments);
        await verb.ReadLineAsync();

        await verb.CloseOutputAsync();

        Assert.Equal((0, ""), (await verb.ExitCodeAsync(), verb.Errors.Text));
    }

    [Fact, Requires(Need.Kcat)]
    public async Task Records_that_nobody_read_are_not_committed()
    {
        await ProduceAsync("orders", "first");
        await using var verb = Start("consume", "orders", "--group", "billing", "--from-beginning");
        await verb.ReadLineAsync();

        await verb.CloseOutputAsync();
        await ProduceAsync("orders", "second\nthird");
        await verb.ExitCodeAsync();

        // The first one may have been committed before its reader went.
        var next = await RunAsync("consume", "orders", "--group", "billing", "--from-beginning", "--max-messages", "2");
        Assert.Contains("second", next.Output);
    }

    private TestProcess Start(params string[] arguments) =>
        ClientScript.StartInterruptible([.. arguments, "-b", fixture.BootstrapServers]);

    private Task<CommandResult> RunAsync(params string[] arguments) =>
        ClientScript.PlatformAsync([.. arguments, "-b", fixture.BootstrapServers]);

    private Task<string> ProduceAsync(string topic, string lines) =>
        ClientScript.KcatAsync(lines + "\n", "-P", "-b", fixture.BootstrapServers, "-t", topic);

    private static Task<int> InterruptAsync(TestProcess verb)
    {
        verb.Send(Signal.Interrupt);
        return verb.ExitCodeAsync();
    }
}
