using System.Collections.Concurrent;
using System.Diagnostics;

namespace Platform.Sql.Tests.Server;

/// <summary>A server command of the binary, in a process of its own.</summary>
internal sealed class PlatformProcess : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private readonly ConcurrentQueue<string> _lines = new();
    private readonly Process _process;

    private PlatformProcess(string[] arguments) => _process = Start("dotnet", [Artifacts.Binary, .. arguments]);

    public string Log => string.Join('\n', _lines);

    public static async Task<PlatformProcess> StartAsync(params string[] arguments)
    {
        var server = new PlatformProcess(arguments);
        var ready = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        server._process.ErrorDataReceived += (_, line) => server._lines.Enqueue(line.Data ?? "");
        server._process.OutputDataReceived += (_, line) =>
        {
            server._lines.Enqueue(line.Data ?? "");
            if (line.Data is null || line.Data.StartsWith("ready", StringComparison.Ordinal))
                ready.TrySetResult();
        };
        server._process.BeginOutputReadLine();
        server._process.BeginErrorReadLine();
        await ready.Task.WaitAsync(Timeout);
        Assert.Contains("ready", server.Log);
        return server;
    }

    /// <summary>Runs a program to its end. The output is standard output followed by standard error.</summary>
    public static async Task<(int ExitCode, string Output)> RunAsync(string program, params string[] arguments)
    {
        using var process = Start(program, arguments);
        var output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync()).WaitAsync(Timeout);
        await process.WaitForExitAsync();
        return (process.ExitCode, string.Concat(output));
    }

    public static Task<(int ExitCode, string Output)> RunCommandAsync(params string[] arguments) => RunAsync("dotnet", [Artifacts.Binary, .. arguments]);

    /// <summary>The address on a line of the greeting, such as the one that starts with <c>kafka</c>.</summary>
    public string AddressOf(string service) => _lines.First(line => line.StartsWith(service, StringComparison.Ordinal)).Split(' ')[^1].TrimEnd('/');

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    private static Process Start(string program, string[] arguments) =>
        Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
}
