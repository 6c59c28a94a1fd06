using System.Text.RegularExpressions;

namespace Platform.Compatibility;

/// <summary>The command line in a real shell: the examples of docs/guides/cli.md, pipes, and terminals.</summary>
[Trait("Suite", "Slow"), Requires(Need.Bash)]
public sealed partial class CliGuideTests(DevFixture fixture) : IClassFixture<DevFixture>, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("platform-guide-").FullName;

    private string Servers => fixture.BootstrapServers;

    private string Prelude => $$"""
        cd '{{_folder}}'; export XDG_CONFIG_HOME=$PWD
        platform() { dotnet '{{Artifacts.Binary}}' "$@"; }

        """;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Every_example_of_the_guide_prints_what_the_guide_shows()
    {
        var page = Manual.Read("cli.md");
        var examples = Example().Matches(page);
        Assert.Equal(page.Split("```sh").Length - 1, examples.Count);

        foreach (Match example in examples)
        {
            var commands = example.Groups["commands"].Value
                .Replace("localhost:9092", Servers).Replace("http://localhost:8081", fixture.Process.Registry.ToString());
            var output = await ShellAsync(commands, input: commands.Contains("--user", StringComparison.Ordinal) ? "only-an-example\n" : null);
            if (example.Groups["output"].Success)
                Assert.Equal(example.Groups["output"].Value.TrimEnd(), output.TrimEnd());
        }
    }

    [Fact, Requires(Need.Kcat)]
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
        await using var terminal = OnTerminal($"profiles set typed -b {Servers} --user admin");
        await terminal.UntilAsync(() => terminal.Log.Contains("Password: "));

        await terminal.Input.WriteAsync("only-an-examplx\u007fe\n");

        var screen = (await terminal.UntilExitAsync()).Output;
        Assert.DoesNotContain("only-an", screen);
        Assert.Contains("sasl.password=only-an-example\n", await File.ReadAllTextAsync(Path.Combine(_folder, "platform", "profiles", "typed.properties")));
    }

    [Fact]
    public async Task A_long_load_shows_progress_on_a_terminal()
    {
        await ShellAsync("mkfifo input");
        await using var terminal = OnTerminal($"produce progress -b {Servers} < input");
        await using (var input = await Task.Run(() => new StreamWriter(new FileStream(Path.Combine(_folder, "input"), FileMode.Open, FileAccess.Write))))
        {
            await input.WriteAsync("a\nb\n");
            await input.FlushAsync();
            await terminal.UntilAsync(() => terminal.Log.Contains("2 records sent"));
        }

        Assert.Contains("sent 2 records to progress", (await terminal.UntilExitAsync()).Output);
    }

    private Task<string> ShellAsync(string commands, string? input = null) => ClientScript.RunAsync("bash", ["-ec", Prelude + commands], input);

    private TestProcess OnTerminal(string arguments) =>
        new TestCommand("script", ["-qec", $"{Prelude}platform {arguments}", "/dev/null"]).Start();

    [GeneratedRegex("```sh\n(?<commands>.*?)```\n(```text\n(?<output>.*?)```)?", RegexOptions.Singleline)]
    private static partial Regex Example();
}
