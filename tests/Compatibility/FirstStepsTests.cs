using System.Text.RegularExpressions;

namespace Platform.Compatibility;

/// <summary>The programs of docs/getting-started/first-steps.md, as people copy them.</summary>
public sealed class FirstStepsTests(DevFixture fixture) : IClassFixture<DevFixture>, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("platform-steps-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact, Requires(Need.Python)]
    public async Task Python_writes_and_reads() =>
        Assert.Equal("hello at offset 0\n", await RunAsync("python", "steps.py", Tools.Python));

    [Fact, Requires(Need.Node)]
    public async Task Javascript_writes_and_reads()
    {
        Directory.CreateSymbolicLink(Path.Combine(_folder, "node_modules"), ClientScript.PathOf("node", "node_modules"));

        Assert.Contains("hello at offset 0\n", await RunAsync("javascript", "steps.mjs", "node"));
    }

    [Fact, Requires(Need.ApacheKafka)]
    public async Task Java_writes_and_reads() =>
        Assert.Contains("hello at offset 0\n", await RunAsync("java", "FirstSteps.java", "java", "-Xmx256m", "-cp", JavaTool.ClassPath!));

    private async Task<string> RunAsync(string language, string name, string command, params string[] options)
    {
        var page = Manual.Read("first-steps.md");
        var program = Regex.Match(page, $"```{language}\n(.*?)```", RegexOptions.Singleline).Groups[1].Value;
        var file = Path.Combine(_folder, name);
        // A topic and a group for each language, so that every one begins at 0.
        await File.WriteAllTextAsync(file, program.Replace("localhost:9092", fixture.BootstrapServers)
            .Replace("\"greetings\"", $"\"greetings-{language}\"").Replace("\"readers\"", $"\"readers-{language}\""));
        return await ClientScript.RunAsync(command, [.. options, file], null);
    }
}
