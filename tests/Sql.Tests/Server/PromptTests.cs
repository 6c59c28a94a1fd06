namespace Platform.Sql.Tests.Server;

/// <summary>`platform sql` in a terminal of 60 columns, which tmux provides.</summary>
[Trait("Suite", "Slow"), Requires(Need.Tmux)]
public sealed class PromptTests(DevFixture dev) : IClassFixture<DevFixture>, IAsyncLifetime
{
    /// <summary>Other commands exit this long after Ctrl-C at the latest.</summary>
    private static readonly TimeSpan TerminationTimeout = TimeSpan.FromSeconds(30);

    public Task InitializeAsync() => TmuxAsync(
        "new-session", "-d", "-x", "60", "-y", "100",
        $"export XDG_DATA_HOME='{dev.PathOf("home")}'; for run in 1 2; do dotnet '{Artifacts.Binary}' sql {dev.SqlUrl}; echo \"run $run: $?\"; done; cat");

    public Task DisposeAsync() => TmuxAsync("kill-server");

    [Fact]
    public async Task A_session_in_a_terminal()
    {
        await ShowsAsync("sql>");
        await TypeAsync("CREATE STREAM notes (id STRING KEY, note STRING)", "Enter");
        await TypeAsync("WITH (KAFKA_TOPIC='n', FORMAT='JSON', PARTITIONS=1); --", "Enter");
        await ShowsAsync("Created the stream `NOTES`.\nsql>");

        await TmuxAsync("set-buffer", """
            SET 'auto.offset.reset' = 'earliest'; -- Pasted; with a comment
            INSERT INTO notes VALUES ('日本', CHR(27) + '[2J' + LPAD('', 30, 'x'));
            SELECT id, note FROM notes EMIT CHANGES; -- end
            """);
        await TmuxAsync("paste-buffer", "-p");
        await ShowsAsync("-- end");
        await TmuxAsync("send-keys", "Enter");
        await ShowsAsync($"{"ID",-31}NOTE\n{"日本",-29}\\x1b[2J{new string('x', 22)}\n{new string('x', 8),39}");
        await TmuxAsync("send-keys", "C-c");
        await ShowsAsync("Query terminated\nsql>");
        await Task.Delay(TerminationTimeout * 1.1);

        await TypeAsync("SELECT 1 a, 2 b, 3 c, 4 d, 5 e, id FROM notes; --", "Enter");
        await ShowsAsync("A: 1\nB: 2\nC: 3\nD: 4\nE: 5\nID: 日本\n\nsql>");
        await TypeAsync("DESCRIBE notes", "BSpace");
        await ShowsAsync("DESCRIBE note");
        await TmuxAsync("send-keys", "C-c");
        await ShowsAsync("sql>");
        await TypeAsync("SELECT FROM_UNIX", "Tab");
        await Eventually.AssertAsync(async () => Assert.Contains("FROM_UNIXTIME", await ScreenAsync()));
        await TmuxAsync("send-keys", "Enter");
        await ShowsAsync("SELECT FROM_UNIXTIME");
        await dev.Process.KillAsync();
        await TypeAsync("(0) FROM notes; --", "Enter");
        await Eventually.AssertAsync(async () => Assert.Matches(@"(?s)error: the SQL server at .*\nsql>$", await ScreenAsync()));

        await dev.Process.RestartAsync();
        await TmuxAsync("send-keys", "C-d");
        await Eventually.AssertAsync(async () => Assert.Matches(@"(?s)run 1: 0\nConnected.*\nsql>$", await ScreenAsync()));
        await TmuxAsync("send-keys", "Up");
        await ShowsAsync("sql> SELECT FROM_UNIXTIME(0) FROM notes; --");
    }

    // The key follows only when the text is on the screen, because the prompt takes keys that arrive together for pasted text.
    private async Task TypeAsync(string text, string key)
    {
        await TmuxAsync("send-keys", "-l", text);
        await ShowsAsync(text);
        await TmuxAsync("send-keys", key);
        if (key == "Enter")
            await Eventually.AssertAsync(async () => Assert.InRange(int.Parse(await TmuxAsync("display-message", "-p", "#{cursor_x}")), 0, "sql> ".Length));
    }

    private Task ShowsAsync(string end) => Eventually.AssertAsync(async () =>
    {
        var screen = await ScreenAsync();
        Assert.True(screen.EndsWith(end, StringComparison.Ordinal), $"The screen does not end with\n{end}\n\n{screen}");
    });

    private async Task<string> ScreenAsync() => (await TmuxAsync("capture-pane", "-p")).TrimEnd();

    private async Task<string> TmuxAsync(params string[] arguments)
    {
        var (exitCode, output) = await new TestCommand("tmux", ["-u", "-f", "/dev/null", "-S", dev.PathOf("tmux"), .. arguments]).RunAsync();
        Assert.True(exitCode == 0, output);
        return output;
    }
}
