using System.IO.Compression;
using System.Text.Json.Nodes;
using System.Xml.Linq;

namespace Platform.Install;

/// <summary>deploy/release.sh, which builds the current commit and not the working tree.</summary>
[Requires(Need.Bash)]
public sealed class ReleaseTests : IDisposable
{
    private const string Notices = "THIRD-PARTY-NOTICES.txt";
    private static readonly string Script = Path.Combine(Repository.Root, "deploy", "release.sh");
    private static readonly string Version =
        XDocument.Load(Path.Combine(Repository.Root, "Directory.Build.props")).Descendants("Version").Single().Value;

    private readonly string _folder = Directory.CreateTempSubdirectory("platform release ").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [Trait("Suite", "Slow")]
    [InlineData("--targets linux-x64", "VERSION is missing")]
    [InlineData("1.0.0 --targets", "--targets needs a list")]
    [InlineData("1.0.0 --targets linux-x64,linux", "unknown target 'linux'")]
    [InlineData("banana", "'banana' is not a version")]
    [InlineData("v0.0.1", "not 0.0.1; change Directory.Build.props")]
    public async Task Invalid_arguments_are_rejected_before_the_build(string arguments, string message)
    {
        var (exitCode, _, errors) = await Shell.TryAsync(null, Script, ["--output", _folder, .. arguments.Split(' ')]);

        Assert.NotEqual(0, exitCode);
        Assert.Contains(message, errors);
        Assert.Empty(Directory.GetFileSystemEntries(_folder));
    }

    [Fact, Requires(Need.Kubernetes, Need.Kcat, Need.Root)]
    [Trait("Suite", "Long")]
    public async Task A_release_is_complete_and_its_archive_runs_the_demo_without_dotnet()
    {
        var path = $"{Environment.GetEnvironmentVariable("PATH")}:{Tools.Kubernetes}/bin";

        await Shell.RunAsync("env", $"PATH={path}", Script, Version, "--targets", "linux-x64", "--output", _folder);

        await AssertFilesAsync();
        var unpacked = Path.Combine(_folder, $"platform-{Version}-linux-x64");
        await Shell.RunAsync("tar", "-xzf", $"{unpacked}.tar.gz", "-C", _folder);
        AssertNotices(unpacked);
        var output = await Shell.RunAsync("unshare", "--map-root-user", "--mount", "--net", "--pid", "--fork",
            "--mount-proc", "bash", Path.Combine(Repository.Root, "tests", "Install", "archive.sh"), unpacked);
        Assert.Equal($"runtime: {unpacked}/libcoreclr.so\nkcat: hello\n", output);
    }

    private async Task AssertFilesAsync()
    {
        var verified = await Shell.RunAsync("env", "-C", _folder, "LC_ALL=C", "sha256sum", "--check", "SHA256SUMS");
        var files = Directory.GetFiles(_folder).Select(Path.GetFileName);
        Assert.Equal(["SHA256SUMS"], files.Where(file => !verified.Contains($"{file}: OK")));

        string[] libraries = ["Client", "Connect.Abstractions", "Protocol", "Serialization", "Streams", "Testing.Host"];
        Assert.All(libraries, library => Assert.Contains($"Platform.{library}.{Version}.nupkg", files));
        using var tool = ZipFile.OpenRead(Find($"Platform.{Version}.nupkg"));
        Assert.Contains(tool.Entries, entry => entry.Name == Notices);
        Assert.Contains(Notices, await Shell.RunAsync("dpkg-deb", "-c", Find($"platform_{Version}+*_amd64.deb")));
        Assert.Contains($"appVersion: {Version}", await ExtractAsync("*.tgz", "platform/Chart.yaml"));
        Assert.Contains("guides/schema-registry.html", await ExtractAsync("*-manual.tar.gz", "manual/index.json"));
    }

    private static void AssertNotices(string directory)
    {
        var manifest = JsonNode.Parse(File.ReadAllText(Path.Combine(directory, "platform.deps.json")))!;
        var shipped = manifest["targets"]![(string)manifest["runtimeTarget"]!["name"]!]!.AsObject()
            .Where(library => !library.Key.StartsWith("Platform", StringComparison.OrdinalIgnoreCase))
            .Where(library => (library.Value!["runtime"] ?? library.Value["native"]) is not null)
            .Select(library => library.Key.Replace("runtimepack.", "").Replace('/', ' ')).ToList();

        Assert.NotEmpty(shipped);
        Assert.Empty(shipped.Except(File.ReadLines(Path.Combine(directory, Notices))));
        Assert.Contains("Apache License", File.ReadAllText(Path.Combine(directory, "LICENSE")));
    }

    private string Find(string pattern) => Assert.Single(Directory.GetFiles(_folder, pattern));

    private Task<string> ExtractAsync(string archive, string file) =>
        Shell.RunAsync("tar", "-xzOf", Find(archive), file);
}
