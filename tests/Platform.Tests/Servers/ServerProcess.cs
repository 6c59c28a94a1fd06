using System.Collections.Concurrent;
using System.Diagnostics;
using Platform.Cluster.Configuration;
using Platform.Protocol;
using Platform.Testing;

namespace Platform.Tests.Servers;

/// <summary>A server command as a process with its own environment, in a temporary directory.</summary>
internal sealed class ServerProcess : IAsyncDisposable
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(120);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("platform-server-");
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Process _process;

    /// <param name="arguments">The command line, separated by spaces.</param>
    /// <param name="variables">Environment variables, as NAME=VALUE.</param>
    public ServerProcess(string arguments, params string[] variables)
    {
        var start = new ProcessStartInfo("dotnet", [Artifacts.Binary, .. arguments.Split(' ')])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = _directory.FullName,
        };
        foreach (var inherited in start.Environment.Keys.Where(name => name.StartsWith("OTEL_", StringComparison.Ordinal)).ToList())
            start.Environment.Remove(inherited);
        foreach (var variable in variables.Select(variable => variable.Split('=', 2)))
            start.Environment[variable[0]] = variable[1];
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => Add(Output, line.Data);
        _process.ErrorDataReceived += (_, line) => Add(Errors, line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public ConcurrentQueue<string> Output { get; } = new();

    public ConcurrentQueue<string> Errors { get; } = new();

    /// <summary>The files that the process has mapped, which include its assemblies.</summary>
    public string MappedFiles => File.ReadAllText($"/proc/{_process.Id}/maps");

    /// <summary>The command line of `platform dev` on free ports.</summary>
    public static string Dev(int kafkaPort = 0) =>
        $"dev --kafka-port {kafkaPort} --registry-port 0 --rest-port 0 --dashboard-port 0 --connect-port 0 --sql-port 0";

    /// <summary>The command line of a single node.</summary>
    public static string Broker(int port)
    {
        var controller = Ports.Free();
        string[] configs =
        [
            "process.roles=broker,controller", "node.id=1", $"{BrokerConfigs.ClusterId.Name}={Uuid.Random()}", "log.dirs=data",
            "controller.listener.names=CONTROLLER",
            $"listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller}", $"controller.quorum.voters=1@127.0.0.1:{controller}",
        ];
        return "broker" + string.Concat(configs.Select(config => $" --override {config}"));
    }

    public static async Task UntilAsync(Func<bool> condition)
    {
        using var limit = new CancellationTokenSource(Limit);
        while (!condition())
            await Task.Delay(20, limit.Token);
    }

    /// <summary>An address from the greeting of `platform dev`.</summary>
    public string AddressOf(string service) => Output.First(line => line.StartsWith(service + " ", StringComparison.Ordinal)).Split(' ')[^1];

    public async Task ReadyAsync()
    {
        await Task.WhenAny(_ready.Task, _process.WaitForExitAsync()).WaitAsync(Limit);
        Assert.True(_ready.Task.IsCompleted, string.Join('\n', Errors));
    }

    public async Task<int> ExitCodeAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(Limit);
        return _process.ExitCode;
    }

    /// <summary>Sends SIGTERM and returns the exit code.</summary>
    public async Task<int> StopAsync()
    {
        using var kill = Process.Start("kill", ["-TERM", $"{_process.Id}"]);
        return await ExitCodeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        _directory.Delete(recursive: true);
    }

    private void Add(ConcurrentQueue<string> lines, string? line)
    {
        if (line is null)
            return;
        lines.Enqueue(line);
        if (line.StartsWith("ready", StringComparison.Ordinal))
            _ready.TrySetResult();
    }
}
