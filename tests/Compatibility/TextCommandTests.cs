namespace Platform.Compatibility;

/// <summary>Text on its way through the command line: it arrives as it was written, and nothing of it is lost or cut.</summary>
[Trait("Suite", "Slow")]
public sealed class TextCommandTests(DevFixture fixture) : IClassFixture<DevFixture>
{
    private string Verb => $"dotnet \"{Artifacts.Binary}\"";

    private string Servers => fixture.BootstrapServers;

    private static Task<string> ShellAsync(string line) => ClientScript.RunAsync("bash", ["-c", line], input: null);

    // On a terminal of 80 columns.
    private Task<string> OnTerminalAsync(string arguments) =>
        ShellAsync($"script -qec 'stty cols 80; {Verb} {arguments} -b {Servers}' /dev/null");

    private async Task TopicAsync(string name) =>
        Assert.Equal(0, (await ClientScript.PlatformAsync("topics", "create", name, "-p", "1", "-b", Servers)).ExitCode);

    [Fact, Requires(Need.Bash)]
    public async Task Bytes_of_any_charset_arrive_and_leave_as_they_are()
    {
        await TopicAsync("older");

        var sent = await ShellAsync($"printf 'Gr\\xf6\\xdfe\\r\\nplain' | {Verb} produce older -b {Servers} 2>&1");
        var text = await ShellAsync($"{Verb} consume older --from-beginning -n 2 -b {Servers} | od -An -tx1 | tr -d ' \\n'");
        var json = await ShellAsync($"{Verb} consume older --from-beginning -n 1 --json -b {Servers}");

        Assert.Contains("line 1 is not UTF-8", sent);
        Assert.Equal("4772f6df650a706c61696e0a", text);
        var record = JsonElement.Parse(json);
        Assert.Equal([0x47, 0x72, 0xf6, 0xdf, 0x65], record.GetProperty("valueBase64").GetBytesFromBase64());
        Assert.Equal(JsonValueKind.Null, record.GetProperty("value").ValueKind);
    }

    [Theory, Requires(Need.Bash)]
    [InlineData("utf8", "\\xef\\xbb\\xbfk\\tv\\n")]
    [InlineData("utf16", "\\xff\\xfek\\0\\t\\0v\\0\\r\\0\\n\\0")]
    public async Task Files_with_a_byte_order_mark_give_the_same_records(string name, string bytes)
    {
        await TopicAsync("marked-" + name);

        await ShellAsync($"printf '{bytes}' | {Verb} produce marked-{name} -K '\\t' -b {Servers}");

        var record = JsonElement.Parse(await ShellAsync($"{Verb} consume marked-{name} --from-beginning -n 1 --json -b {Servers}"));
        Assert.Equal(("k", "v"), (record.GetProperty("key").GetString(), record.GetProperty("value").GetString()));
    }

    [Fact, Requires(Need.Bash)]
    public async Task A_line_without_the_separator_ends_the_work_instead_of_losing_its_key()
    {
        await TopicAsync("keyed");

        var output = await ShellAsync($"printf 'a:1\\n\\nb;2\\nc:3\\n' | {Verb} produce keyed -K : -b {Servers} 2>&1; echo $?");

        Assert.Contains("line 3 has no ':' between key and value; 1 record before it was sent", output);
        Assert.EndsWith("\n2\n", output);
    }

    [Fact]
    public async Task Names_may_begin_with_an_at_sign()
    {
        var (_, _, errors) = await ClientScript.PlatformAsync("groups", "describe", "@acme/orders", "-b", Servers);

        Assert.Contains("GROUP_ID_NOT_FOUND", errors);
        Assert.Contains("platform groups list", errors);
    }

    [Fact, Requires(Need.Bash)]
    public async Task Tables_show_every_cell_also_where_there_is_no_room_for_them()
    {
        await TopicAsync("wide");
        var value = string.Join(',', Enumerable.Range(0, 250).Select(i => $"{i}:1"));
        await ClientScript.PlatformAsync("configs", "alter", "-t", "wide", "-s", $"leader.replication.throttled.replicas={value}", "-b", Servers);

        var terminal = await OnTerminalAsync("configs describe -t wide");
        var pipe = await ShellAsync($"{Verb} configs describe -t wide -b {Servers}");

        Assert.All([terminal, pipe], output => Assert.Contains(value, output));
        Assert.DoesNotContain("…", terminal);
    }

    [Fact, Requires(Need.Bash)]
    public async Task Control_characters_of_records_do_not_reach_the_terminal()
    {
        await TopicAsync("coloured");
        await ShellAsync($"printf '\\033[31mred\\n' | {Verb} produce coloured -b {Servers}");

        Assert.Contains("\\x1b[31mred", await OnTerminalAsync("consume coloured --from-beginning -n 1"));
    }
}
