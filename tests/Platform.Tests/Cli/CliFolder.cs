using System.Text;

namespace Platform.Tests.Cli;

/// <summary>The files of commands that run in this process. A test that names its own cluster needs no more.</summary>
public class CliFolder
{
    private int _names;

    /// <summary>Also the configuration directory, so that each test collection has its own profiles.</summary>
    public string Folder { get; } = CollectionFolder.Path;

    public string NewName() => $"name-{++_names}";

    public string Write(string text, string extension = "") => Write(Encoding.UTF8.GetBytes(text), extension);

    public string Write(byte[] bytes, string extension = "")
    {
        var path = Path.Combine(Folder, NewName() + extension);
        File.WriteAllBytes(path, bytes);
        return path;
    }

    public Task<CommandResult> ProduceAsync(string arguments, string input) =>
        CliCluster.RunAsync($"produce {arguments}", "--file", Write(input));

    /// <summary>Runs `consume --to-end` and returns what it printed.</summary>
    public async Task<CommandResult> ConsumeAsync(string arguments, params string[] more)
    {
        var path = Path.Combine(Folder, NewName());
        var result = await CliCluster.RunAsync($"consume {arguments} --to-end", ["--output", path, .. more]);
        Assert.True(result.ExitCode == 0, result.Errors);
        return result with { Output = await File.ReadAllTextAsync(path) };
    }
}
