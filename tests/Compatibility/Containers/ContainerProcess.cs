using System.Collections.Concurrent;

namespace Platform.Compatibility.Containers;

/// <summary>A command that runs in a <see cref="Container"/>, with everything it has printed.</summary>
public sealed class ContainerProcess : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly Process _process;
    private readonly ConcurrentQueue<string?> _log = [];

    internal ContainerProcess(Process process)
    {
        _process = process;
        _process.OutputDataReceived += (_, line) => _log.Enqueue(line.Data);
        _process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Standard output and standard error so far.</summary>
    public string Log => string.Join('\n', _log);

    /// <summary>The exit code; null while the command runs.</summary>
    public int? ExitCode => _process.HasExited ? _process.ExitCode : null;

    /// <summary>Sends SIGTERM to the command.</summary>
    public Task TerminateAsync() => ClientScript.RunAsync("kill", ["-TERM", $"{_process.Id}"], input: null);

    /// <summary>Waits until the command has exited.</summary>
    public async Task<int> ExitCodeAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(WaitTimeout);
        return _process.ExitCode;
    }

    /// <summary>Waits until a line starts with "ready", as it does when a service of the product has started.</summary>
    public Task UntilReadyAsync() =>
        UntilAsync("the line 'ready'", () => Task.FromResult(_log.Any(line => line?.StartsWith("ready", StringComparison.Ordinal) == true)));

    /// <summary>Waits for a condition, and fails with the log if the command exits first.</summary>
    public async Task UntilAsync(string description, Func<Task<bool>> condition)
    {
        var elapsed = Stopwatch.StartNew();
        using var poll = new PeriodicTimer(PollInterval);
        while (!await condition())
        {
            Assert.False(_process.HasExited, $"the process exited while the test waited for {description}:\n{Log}");
            Assert.True(elapsed.Elapsed < WaitTimeout, $"timed out waiting for {description}:\n{Log}");
            await poll.WaitForNextTickAsync();
        }
    }

    /// <summary>Sends SIGKILL to the command and its children.</summary>
    public async Task KillAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            await KillAsync();
        _process.Dispose();
    }
}
