using System.Text.RegularExpressions;

namespace Platform.Compatibility;

/// <summary>The command line in a real shell: the examples of docs/guides/cli.md, pipes, and terminals.</summary>
[Trait("Suite", "Slow")]
public sealed partial class CliGuideTests(PlatformFixture fixture) : IClassFixture<PlatformFixture>, IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private readonly string _folder = Directory.CreateTempSubdirectory("platform-guide-").FullName;

    private string Servers => fixture.Platform.BootstrapServers;

    private string Prelude => $$"""
        cd '{{_folder}}'; export XDG_CONFIG_HOME=$PWD
        platform() { dotnet '{{PlatformProcess.Binary}}' "$@"; }

        """;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Every_example_of_the_guide_prints_what_the_guide_shows()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(ClientScript.Folder, "..", "..", "docs", "guides", "cli.md"));
        var examples = Example().Matches(page);
        Assert.Equal(page.Split("```sh").Length - 1, examples.Count);

        foreach (Match example in examples)
        {
            var commands = example.Groups["commands"].Value
                .Replace("localhost:9092", Servers).Replace("http://localhost:8081", fixture.Platform.Registry.ToString());
            var output = await ShellAsync(commands, input: commands.Contains("--user", StringComparison.Ordinal) ? "only-an-example\n" : null);
            if (example.Groups["output"].Success)
                Assert.Equal(example.Groups["output"].Value.TrimEnd(), output.TrimEnd());
        }
    }

    [Fact]
    public async Task A_pipe_copies_a_topic_as_kcat_sees_it()
    {
        var output = await ShellAsync($$"""
            printf '\xff\x00\xfe:\x80\x81\ndeleted:\n' | kcat -P -b {{Servers}} -t original -K: -Z -H a=1 -H a=2 -H none
            printf 'empty:\n' | kcat -P -b {{Servers}} -t original -K:
            platform consume original --to-end --json -b {{Servers}} | platform produce copy --input-format json -b {{Servers}}
            show() { kcat -C -b {{Servers}} -t $1 -e -q -f '%p %o %T %K %k %S %s %h\n'; }
            cmp <(show original) <(show copy)
            show copy | tail -n 2 | cut -d ' ' -f 4-
            """);

        Assert.Equal("sent 3 records to copy\n7 deleted -1  a=1,a=2,none=NULL\n5 empty 0  \n", output);
    }

    [Fact]
    public async Task Bash_completes_options() => Assert.Equal("--to-end\n", await ShellAsync("""
        source <(platform completion bash)
        COMP_WORDS=(platform consume orders --to); COMP_CWORD=3
        _platform platform --to orders
        echo "${COMPREPLY[@]}"
        """));

    [Fact]
    public async Task A_typed_password_is_not_echoed()
    {
        using var terminal = OnTerminal($"profiles set typed -b {Servers} --user admin");
        var screen = await ReadUntilAsync(terminal, "Password: ");

        await terminal.StandardInput.WriteAsync("only-an-examplx\u007fe\n");
        await terminal.StandardInput.FlushAsync();

        screen += await terminal.StandardOutput.ReadToEndAsync().WaitAsync(Limit);
        Assert.DoesNotContain("only-an", screen);
        Assert.Contains("sasl.password=only-an-example\n", await File.ReadAllTextAsync(Path.Combine(_folder, "platform", "profiles", "typed.properties")));
    }

    [Fact]
    public async Task A_long_load_shows_progress_on_a_terminal()
    {
        await ShellAsync("mkfifo input");
        using var terminal = OnTerminal($"produce progress -b {Servers} < input");
        await using (var input = await Task.Run(() => new StreamWriter(new FileStream(Path.Combine(_folder, "input"), FileMode.Open, FileAccess.Write))))
        {
            await input.WriteAsync("a\nb\n");
            await input.FlushAsync();
            await ReadUntilAsync(terminal, "2 records sent");
        }

        Assert.Contains("sent 2 records to progress", await terminal.StandardOutput.ReadToEndAsync().WaitAsync(Limit));
    }

    private static async Task<string> ReadUntilAsync(Process terminal, string text)
    {
        var screen = "";
        var buffer = new char[256];
        while (!screen.Contains(text, StringComparison.Ordinal))
        {
            var count = await terminal.StandardOutput.ReadAsync(buffer).AsTask().WaitAsync(Limit);
            Assert.True(count > 0, $"'{text}' did not appear in: {screen}");
            screen += new string(buffer, 0, count);
        }
        return screen;
    }

    private Task<string> ShellAsync(string commands, string? input = null) => ClientScript.RunAsync("bash", ["-ec", Prelude + commands], input);

    private Process OnTerminal(string arguments) => ClientScript.Start("script", ["-qec", $"{Prelude}platform {arguments}", "/dev/null"]);

    [GeneratedRegex("```sh\n(?<commands>.*?)```\n(```text\n(?<output>.*?)```)?", RegexOptions.Singleline)]
    private static partial Regex Example();
}
