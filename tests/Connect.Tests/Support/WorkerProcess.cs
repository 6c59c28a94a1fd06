using System.Collections.Concurrent;
using System.Diagnostics;

namespace Platform.Connect.Tests.Support;

/// <summary>A worker in a process of its own, which can be killed and started again on the same port.</summary>
internal sealed class WorkerProcess : WorkerApi
{
    private readonly ConcurrentQueue<string?> _log = new();
    private readonly string[] _command;
    private Process? _process;

    private WorkerProcess(int port, string[] command)
    {
        Http.BaseAddress = new Uri($"http://127.0.0.1:{port}");
        _command = command;
    }

    public string Id => Http.BaseAddress!.Authority;

    public string Log => string.Join('\n', _log);

    /// <summary>Starts <c>platform connect</c> with a properties file and, optionally, files with connectors.</summary>
    public static async Task<WorkerProcess> StartAsync(Config config, string directory, params string[] connectorFiles)
    {
        var port = Ports.Free();
        var file = Path.Combine(Directory.CreateDirectory(directory).FullName, $"worker-{port}.properties");
        await File.WriteAllLinesAsync(file, LinesOf(config.With([new("listeners", $"http://127.0.0.1:{port}")])));
        return await StartAsync(port, ["dotnet", Artifacts.Binary, "connect", file, .. connectorFiles]);
    }

    /// <summary>Starts Apache Kafka's worker, with the Java twins of the test plugins.</summary>
    public static Task<WorkerProcess> StartJavaAsync(Config config, string directory)
    {
        var port = Ports.Free();
        var shared = new Config(config.Values.Where(property => property.Key is not ("listeners" or "plugin.path")));
        var script = ConnectContract.PathOf("oracle/worker/worker");
        return StartAsync(port, [script, config.Values["bootstrap.servers"], $"{port}", Directory.CreateDirectory(directory).FullName, .. LinesOf(shared)]);
    }

    public async Task RestartAsync()
    {
        var start = new ProcessStartInfo(_command[0], _command[1..]) { RedirectStandardOutput = true, RedirectStandardError = true };
        var process = _process = Process.Start(start)!;
        process.OutputDataReceived += (_, line) => _log.Enqueue(line.Data);
        process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        await Eventually.AssertAsync(() => process.HasExited ? throw new InvalidOperationException($"The worker has ended:\n{Log}") : GetAsync("/health"));
    }

    public async Task KillAsync()
    {
        _process!.Kill();
        await _process.WaitForExitAsync();
    }

    /// <summary>Sends a signal, such as STOP.</summary>
    public async Task SignalAsync(string signal)
    {
        using var kill = Process.Start("kill", [$"-{signal}", $"{_process!.Id}"]);
        await kill.WaitForExitAsync();
    }

    /// <summary>Stops the worker cleanly, and returns its exit code.</summary>
    public async Task<int> TerminateAsync()
    {
        await SignalAsync("TERM");
        await _process!.WaitForExitAsync();
        return _process.ExitCode;
    }

    public override async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process!.Dispose();
        Http.Dispose();
    }

    private static IEnumerable<string> LinesOf(Config config) => config.Values.Select(property => $"{property.Key}={property.Value}");

    private static async Task<WorkerProcess> StartAsync(int port, string[] command)
    {
        var worker = new WorkerProcess(port, command);
        try
        {
            await worker.RestartAsync();
            return worker;
        }
        catch
        {
            await worker.DisposeAsync();
            throw;
        }
    }
}
