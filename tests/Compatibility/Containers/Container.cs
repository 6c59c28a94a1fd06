namespace Platform.Compatibility.Containers;

/// <summary>One host of a <see cref="ContainerNetwork"/>. The command <c>platform</c> in it is the binary under test.</summary>
public sealed class Container : IAsyncDisposable
{
    private readonly Process _namespaces;
    private readonly List<ContainerProcess> _processes = [];

    private Container(Process namespaces, string address)
    {
        _namespaces = namespaces;
        Address = address;
    }

    /// <summary>Why this machine cannot run containers; null when it can.</summary>
    public static string? WhyUnavailable { get; } = CanCreateNamespaces() ? null : "needs root, to create network and mount namespaces";

    /// <summary>Its IP address.</summary>
    public string Address { get; }

    /// <summary>The process that holds its namespaces.</summary>
    public int ProcessId => _namespaces.Id;

    /// <summary>Environment variables of every command in the container.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    /// <summary>Starts a command that keeps running. The container kills it at the end.</summary>
    public ContainerProcess Start(IEnumerable<string> command)
    {
        var process = new ContainerProcess(ClientScript.Start("nsenter", Enter(command)));
        _processes.Add(process);
        return process;
    }

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public Task<string> RunAsync(IEnumerable<string> command, string? input = null, TimeSpan? limit = null) =>
        ClientScript.RunAsync("nsenter", Enter(command), input, limit);

    /// <summary>Runs a shell script that must succeed, and returns its output.</summary>
    public Task<string> ShellAsync(string script, string? input = null, TimeSpan? limit = null) => RunAsync(["bash", "-ec", script], input, limit);

    /// <summary>Creates a file in the container.</summary>
    public Task WriteFileAsync(string path, string content) => ShellAsync($"mkdir -p \"$(dirname '{path}')\" && cat >'{path}'", content);

    /// <summary>Repeats a command until it succeeds.</summary>
    /// <param name="command">The command.</param>
    /// <param name="service">The process that the command waits for; the wait fails with its log if it exits.</param>
    public async Task UntilSucceedsAsync(IReadOnlyList<string> command, ContainerProcess service)
    {
        await service.UntilAsync($"'{string.Join(' ', command)}' to succeed", async () =>
        {
            await using var attempt = new ContainerProcess(ClientScript.Start("nsenter", Enter(command)));
            return await attempt.ExitCodeAsync() == 0;
        });
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
            await process.DisposeAsync();
        _namespaces.StandardInput.Close();
        await _namespaces.WaitForExitAsync();
        _namespaces.Dispose();
    }

    internal static async Task<Container> CreateAsync(string hostName, string address, string root, string hostsFile, IEnumerable<string> mounts)
    {
        var script = Path.Combine(ClientScript.Folder, "Containers", "container.sh");
        var repository = Path.GetFullPath(Path.Combine(ClientScript.Folder, "..", ".."));
        var namespaces = ClientScript.Start("unshare",
            ["--mount", "--net", "--uts", "bash", script, root, hostName, hostsFile, repository, PlatformProcess.Binary, .. mounts]);
        if (await namespaces.StandardOutput.ReadLineAsync() != "ready")
            Assert.Fail($"cannot create the container {hostName}: {await namespaces.StandardError.ReadToEndAsync()}");
        return new Container(namespaces, address);
    }

    private string[] Enter(IEnumerable<string> command) =>
    [
        "--target", $"{ProcessId}", "--mount", "--net", "--uts", "--root", "--wd",
        "env", $"PATH=/product:{Environment.GetEnvironmentVariable("PATH")}", "no_proxy=*",
        .. Variables.Select(variable => $"{variable.Key}={variable.Value}"), .. command,
    ];

    private static bool CanCreateNamespaces()
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
            return false;
        using var probe = ClientScript.Start("unshare", ["--mount", "--net", "--uts", "true"]);
        probe.WaitForExit();
        return probe.ExitCode == 0;
    }
}
