using System.ComponentModel;
using System.Diagnostics;

namespace Platform.Hosting.Server;

/// <summary>Runs a server command of this binary with a heap limit, and restarts it whenever it exits.</summary>
internal sealed partial class ChildProcess : IAsyncDisposable
{
    private const int InvalidConfigExitCode = 2;

    /// <summary>The kernel then ends the child before the broker when the host runs out of memory.</summary>
    private const string OomScoreAdjustment = "500";

    private static readonly TimeSpan MinBackoff = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(30);

    /// <summary>A Connect worker waits up to 30 seconds for the requests of its sinks, and then commits.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(40);

    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stopping = new();
    private readonly string _command;
    private readonly ProcessStartInfo _start;
    private readonly ILogger _logger;
    private readonly Task _supervising;

    public ChildProcess(string command, string configFile, int heapPercent, ILogger logger)
    {
        _command = command;
        _logger = logger;
        _start = OwnProgram.StartInfo([command, configFile, .. ConsoleLogging.Settings.ToArguments()]);
        _start.Environment[Supervision.Variable] = "1";
        _start.Environment["DOTNET_GCHeapHardLimitPercent"] = $"{heapPercent:X}";
        _supervising = SuperviseAsync(_stopping.Token);
    }

    /// <summary>Completes when the child is ready for the first time. Fails if it rejects its configs before that.</summary>
    public Task Ready => _ready.Task;

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _supervising.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
    }

    private static void PreferForOomKiller(Process process)
    {
        try
        {
            if (OperatingSystem.IsLinux())
                File.WriteAllText($"/proc/{process.Id}/oom_score_adj", OomScoreAdjustment);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The child has exited, or a sandbox denies it. The heap limit still applies.
        }
    }

    private static async Task StopAsync(Process process)
    {
        try
        {
            await process.StandardInput.WriteLineAsync();
            await process.WaitForExitAsync().WaitAsync(StopTimeout);
        }
        catch (Exception error) when (error is IOException or TimeoutException)
        {
            process.Kill();
            await process.WaitForExitAsync();
        }
    }

    private async Task SuperviseAsync(CancellationToken stopping)
    {
        var backoff = MinBackoff;
        while (true)
        {
            var started = Stopwatch.GetTimestamp();
            var outcome = await RunAsync(stopping);
            if (Stopwatch.GetElapsedTime(started) > MaxBackoff)
                backoff = MinBackoff;
            // Ctrl-C reaches the child and this process at the same time, which is not worth a warning.
            await Task.Delay(MinBackoff, stopping);
            if (_ready.Task.IsFaulted)
                return;
            LogRestart(_logger, _command, outcome, (backoff - MinBackoff).TotalSeconds);
            await Task.Delay(backoff - MinBackoff, stopping);
            backoff = backoff * 2 < MaxBackoff ? backoff * 2 : MaxBackoff;
        }
    }

    private async Task<string> RunAsync(CancellationToken stopping)
    {
        using var process = new Process { StartInfo = _start };
        process.OutputDataReceived += (_, line) => OnOutput(line.Data);
        try
        {
            process.Start();
        }
        catch (Win32Exception error)
        {
            return $"could not be started: {error.Message}";
        }
        PreferForOomKiller(process);
        process.BeginOutputReadLine();
        await process.WaitForExitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!process.HasExited)
            await StopAsync(process);
        if (process.ExitCode == InvalidConfigExitCode)
            _ready.TrySetException(new FormatException($"'platform {_command}' rejected its configs. Its error is above"));
        return $"exited with code {process.ExitCode}";
    }

    private void OnOutput(string? line)
    {
        if (line?.StartsWith("ready", StringComparison.Ordinal) == true)
            _ready.TrySetResult();
    }

    [LoggerMessage(LogLevel.Warning, "The child process 'platform {Command}' {Outcome}. It restarts in {Seconds} s")]
    private static partial void LogRestart(ILogger logger, string command, string outcome, double seconds);
}
