namespace Platform.Compatibility.Containers;

/// <summary>One host of a <see cref="ContainerNetwork"/>. The command <c>platform</c> in it is the binary under test.</summary>
public sealed class Container : IAsyncDisposable
{
    private readonly TestProcess _namespaces;
    private readonly List<TestProcess> _processes = [];

    private Container(TestProcess namespaces, string address)
    {
        _namespaces = namespaces;
        Address = address;
    }

    /// <summary>Its IP address.</summary>
    public string Address { get; }

    /// <summary>The process that holds its namespaces.</summary>
    public int ProcessId => _namespaces.Id;

    /// <summary>Environment variables of every command in the container.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    /// <summary>Starts a command that keeps running. The container kills it at the end.</summary>
    public TestProcess Start(IEnumerable<string> command)
    {
        var process = new TestCommand("nsenter", Enter(command)).Start();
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
    public Task UntilSucceedsAsync(IReadOnlyList<string> command, TestProcess service) => service.UntilAsync(
        async () => (await new TestCommand("nsenter", Enter(command)).RunAsync()).ExitCode == 0,
        $"'{string.Join(' ', command)}' to succeed");

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
            await process.DisposeAsync();
        await _namespaces.EndInputAsync();
        await _namespaces.UntilExitAsync();
    }

    internal static async Task<Container> CreateAsync(string hostName, string address, string root, string hostsFile, IEnumerable<string> mounts)
    {
        var script = Repository.PathOf("tests/Compatibility/Containers/container.sh");
        var unshare = new TestCommand("unshare",
            ["--mount", "--net", "--uts", "bash", script, root, hostName, hostsFile, Repository.Root, Artifacts.Binary, .. mounts]);
        return new Container(await unshare.StartServerAsync(), address);
    }

    private string[] Enter(IEnumerable<string> command) =>
    [
        "--target", $"{ProcessId}", "--mount", "--net", "--uts", "--root", "--wd",
        "env", $"PATH=/product:{Environment.GetEnvironmentVariable("PATH")}", "no_proxy=*",
        .. Variables.Select(variable => $"{variable.Key}={variable.Value}"), .. command,
    ];
}
