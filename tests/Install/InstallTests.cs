namespace Platform.Install;

/// <summary>Platform on a machine without its source: every way to install it, into temporary folders.</summary>
[Trait("Suite", "Long"), Requires(Need.Bash, Need.Kcat)]
public sealed class InstallTests : IDisposable
{
    private static readonly string Script = Path.Combine(Repository.Root, "deploy", "install.sh");
    private readonly string _folder = Directory.CreateTempSubdirectory("platform-install-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_tool_package_gives_the_command_platform()
    {
        var packages = await PackAsync("Platform");

        await Shell.RunAsync("dotnet", "tool", "install", "Platform", "--tool-path", _folder, "--source", packages);

        await ServesAsync(Path.Combine(_folder, "platform"));
    }

    [Fact]
    public async Task The_script_builds_what_git_has_and_upgrades_it_by_a_package()
    {
        var prefix = Path.Combine(_folder, "with blank");
        var command = Path.Combine(prefix, "bin", "platform");

        await Shell.RunAsync(Script, $"file://{Repository.Root}#HEAD", "--prefix", prefix);
        await ServesAsync(command);
        var before = File.ResolveLinkTarget(command, returnFinalTarget: true)!.FullName;
        await Shell.RunAsync(Script, await PackAsync("Platform"), "--prefix", prefix);

        await ServesAsync(command);
        Assert.NotEqual(before, File.ResolveLinkTarget(command, returnFinalTarget: true)!.FullName);
        // A process that was started before the upgrade may still load parts of it.
        Assert.True(File.Exists(before), before);
    }

    // What the client needs of others was restored here when it was built.
    private static string Restored => Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    [Fact]
    public async Task A_program_with_the_client_package_writes_and_reads_as_the_packages_page_says()
    {
        var packages = await PackAsync("Client", "Protocol");
        var page = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "src", "Client", "PACKAGE.md"));
        await File.WriteAllTextAsync(Path.Combine(_folder, "Program.cs"), page.Split("```csharp\n")[1].Split("```")[0]);
        // Packages in a folder of their own: NuGet would go on with an older one of the same version.
        await File.WriteAllTextAsync(Path.Combine(_folder, "app.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <UseAppHost>false</UseAppHost>
                <RestoreSources>{packages};{Restored}</RestoreSources>
                <RestorePackagesPath>{_folder}/restored</RestorePackagesPath>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="Platform.Client" Version="*" />
              </ItemGroup>
            </Project>
            """);
        await using var platform = await PlatformProcess.StartAsync();

        var said = await Shell.RunAsync("dotnet", "run", "--project", _folder, "--", platform.BootstrapServers);

        Assert.Equal("hello at greetings-0, offset 0\n", said);
    }

    [Fact]
    public async Task An_xunit_project_with_the_test_host_package_passes_the_example_of_the_manual()
    {
        var packages = await PackAsync("Testing.Host", "Serialization", "Client", "Protocol");
        var page = Manual.Read("testing.md");
        foreach (var (index, block) in page.Split("```csharp\n").Skip(1).Index())
            await File.WriteAllTextAsync(Path.Combine(_folder, $"Example{index}.cs"), block.Split("```")[0]);
        await File.WriteAllTextAsync(Path.Combine(_folder, "sample.csproj"), page.Split("```xml\n")[1].Split("```")[0]);
        await File.WriteAllTextAsync(Path.Combine(_folder, "Directory.Build.props"), $"""
            <Project>
              <PropertyGroup>
                <RestoreSources>{packages};{Restored}</RestoreSources>
                <RestorePackagesPath>{_folder}/.restored</RestorePackagesPath>
              </PropertyGroup>
            </Project>
            """);

        var output = await Shell.RunAsync("dotnet", "test", Path.Combine(_folder, "sample.csproj"));

        Assert.Matches(@"Failed:\s+0, Passed:\s+3,", output);
        var compiled = Directory.GetFiles(Path.Combine(_folder, "bin", "Debug", "net11.0", "runtimes"), "Platform.*.dll", SearchOption.AllDirectories);
        Assert.Equal(
            ["Api", "Api.Client", "Api.Common", "Broker", "Client", "Cluster", "Operations", "Protocol", "Storage",
                "Testing.Host"],
            compiled.Select(file => Path.GetFileNameWithoutExtension(file)["Platform.".Length..]).Order(StringComparer.Ordinal));
        Assert.DoesNotContain(Directory.GetDirectories(Path.Combine(_folder, ".restored")).Select(Path.GetFileName),
            package => package is "rocksdb" or "npgsql" or "awssdk.core" or "azure.core");
    }

    [Fact]
    public async Task What_cannot_be_installed_is_told_in_a_sentence()
    {
        var foreign = Directory.CreateDirectory(Path.Combine(_folder, "bin", "platform")).Parent!.Parent!.FullName;

        Assert.Equal((2, "error: SOURCE is missing"), await RefusalAsync());
        Assert.Equal((2, "error: unknown option --prefx"), await RefusalAsync("--prefx"));
        Assert.Equal((1, "error: the file absent.nupkg does not exist"), await RefusalAsync("absent.nupkg", "--prefix", Path.Combine(_folder, "new")));
        Assert.Equal((1, $"error: git cannot fetch the latest commit of {_folder}"), await RefusalAsync(_folder, "--prefix", Path.Combine(_folder, "new")));
        Assert.Equal((1, $"error: {foreign}/bin/platform already exists and was not installed by this script"),
            await RefusalAsync("absent.nupkg", "--prefix", foreign));
        Assert.Equal((1, "error: /proc/1 is not writable by " + Environment.UserName), await RefusalAsync("absent.nupkg", "--prefix", "/proc/1"));
    }

    [Fact]
    public async Task The_debian_package_runs_a_service_whose_records_outlive_upgrade_and_removal()
    {
        await Shell.RunAsync(Path.Combine(Repository.Root, "deploy", "deb.sh"), _folder);
        var package = Directory.GetFiles(_folder, "platform_*.deb").Single();

        var said = await Shell.RunAsync("bash", Path.Combine(Repository.Root, "tests", "Install", "debian.sh"), package);

        Assert.EndsWith("all checks passed\n", said);
        await Shell.RunAsync(Script, package, "--prefix", Path.Combine(_folder, "unpacked"));
        await ServesAsync(Path.Combine(_folder, "unpacked", "bin", "platform"));
    }

    // The first sentence of the error, since git has its own words before it.
    private static async Task<(int, string)> RefusalAsync(params string[] arguments)
    {
        var (exitCode, _, errors) = await Shell.TryAsync(null, Script, arguments);
        return (exitCode, errors.Split('\n').Single(line => line.StartsWith("error: ", StringComparison.Ordinal)).Split([';', ','])[0]);
    }

    private async Task<string> PackAsync(params string[] projects)
    {
        var packages = Path.Combine(_folder, "packages");
        foreach (var project in projects)
            await Shell.RunAsync("dotnet", "pack", Path.Combine(Repository.Root, "src", project), "-c", Artifacts.Configuration, "-o", packages);
        return packages;
    }

    // In an empty folder, as PlatformProcess starts it.
    private static async Task ServesAsync(string command)
    {
        await using var platform = await PlatformProcess.StartAsync(new TestCommand(command));
        await Shell.TryAsync("hello\n", "kcat", "-P", "-b", platform.BootstrapServers, "-t", "greetings");
        Assert.Equal("hello\n", await Shell.RunAsync("kcat", "-C", "-b", platform.BootstrapServers, "-t", "greetings", "-e", "-q"));
        await HasItsFilesAsync(platform.Dashboard);
    }

    // Scripts, styles and fonts that the page names, which lie in no folder beside the program.
    private static async Task HasItsFilesAsync(Uri dashboard)
    {
        using var http = new HttpClient { BaseAddress = dashboard };
        var page = await http.GetStringAsync("/");
        var files = page.Split('"').Where(text => text.Contains(".js") || text.Contains(".css")).Select(text => text.Split('?')[0]).Distinct().ToList();
        Assert.Contains(files, file => file.EndsWith("blazor.web.js", StringComparison.Ordinal));
        foreach (var file in files)
            Assert.True((await http.GetByteArrayAsync(file)).Length > 100, file);
    }
}
