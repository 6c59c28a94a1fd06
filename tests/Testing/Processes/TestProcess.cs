using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Platform.Testing;

/// <summary>
/// A child process and everything that it prints. A wait that fails kills the process and reports its output.
/// Disposal kills it with its children.
/// </summary>
public partial class TestProcess : IAsyncDisposable
{
    private const int ReportedLines = 200;

    // An orphaned grandchild can keep the pipes of a killed process open.
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(1);

    private Run? _run;
    private int _linesRead;

    public TestProcess(TestCommand command) => Launch(command);

    /// <summary>For a server that calls <see cref="Launch"/> later.</summary>
    protected TestProcess()
    {
    }

    public CapturedStream Output { get; } = new();

    public CapturedStream Errors { get; } = new();

    /// <summary>The lines of standard output, followed by those of standard error.</summary>
    public string[] Lines => [.. Output.Lines, .. Errors.Lines];

    public string Log => Output.Text + Errors.Text;

    public StreamWriter Input => Current.Process.StandardInput;

    public int Id => Current.Process.Id;

    public bool IsRunning => _run is { Process.HasExited: false };

    /// <summary>Null while the process runs.</summary>
    public int? ExitCode => IsRunning ? null : Current.Process.ExitCode;

    /// <summary>The files that the process has mapped on Linux, which include its assemblies.</summary>
    public string MappedFiles => File.ReadAllText($"/proc/{Id}/maps");

    private Run Current => _run ?? throw new InvalidOperationException("The process was not started.");

    /// <summary>The address at the end of the latest output line that starts with a word, such as "kafka".</summary>
    public string AddressOf(string service) =>
        Output.Lines.Last(line => line.Split(' ', ':')[0] == service).Split(' ')[^1].TrimEnd('/');

    /// <summary>Returns the next line of standard output, or null at its end.</summary>
    public async Task<string?> ReadLineAsync()
    {
        await UntilAsync(() => Current.Ended.IsCompleted || Output.Lines.Length > _linesRead, "a line of output");
        var lines = Output.Lines;
        return lines.Length > _linesRead ? lines[_linesRead++] : null;
    }

    /// <summary>Reads standard output up to the line that starts with "ready", and returns that line.</summary>
    public async Task<string> UntilReadyAsync()
    {
        while (await ReadLineAsync() is { } line)
        {
            if (line.StartsWith("ready", StringComparison.Ordinal))
                return line;
        }
        throw await FailureAsync("the line 'ready'");
    }

    /// <summary>Returns the first line of either stream that contains a text.</summary>
    public async Task<string> UntilLineAsync(string text)
    {
        await UntilAsync(() => Lines.Any(line => line.Contains(text)), $"a line with '{text}'");
        return Lines.First(line => line.Contains(text));
    }

    public Task UntilListeningAsync(int port) => UntilAsync(() => Ports.IsListeningAsync(port), $"port {port}");

    public Task UntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        UntilAsync(() => Task.FromResult(condition()), what);

    /// <summary>Waits for a condition, and fails if the process exits first.</summary>
    public async Task UntilAsync(
        Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        var holds = false;
        await Eventually.PollAsync(Current.Command.Timeout, async () =>
        {
            // Read first, because the last output of the process may satisfy the condition.
            var hasEnded = Current.Ended.IsCompleted;
            holds = await condition();
            return holds || hasEnded;
        });
        if (!holds)
            throw await FailureAsync(what);
    }

    public async Task<CommandResult> UntilExitAsync()
    {
        await WithinTimeoutAsync(Current.Ended, "the exit");
        return new CommandResult(Current.Process.ExitCode, Output.Text, Errors.Text);
    }

    public async Task<int> ExitCodeAsync() => (await UntilExitAsync()).ExitCode;

    /// <summary>Writes the rest of standard input, and closes it.</summary>
    public async Task EndInputAsync(string? rest = null)
    {
        try
        {
            await WithinTimeoutAsync(Input.WriteAsync(rest), "the process to read its input");
            Input.Close();
        }
        catch (IOException)
        {
            // The process has exited early. Its exit code and output say why.
        }
    }

    /// <summary>Closes the reading end of standard output, as <c>head</c> does in a pipeline.</summary>
    public async Task CloseOutputAsync()
    {
        await Current.StopOutput.CancelAsync();
        await Current.OutputCopied;
    }

    /// <summary>Needs <see cref="Need.Unix"/>.</summary>
    public void Send(Signal signal) =>
        Assert.True(Kill(Id, (int)signal) == 0 || !IsRunning, $"Cannot send {signal} to {Current.Command}.");

    /// <summary>Sends SIGSTOP, and waits for its effect: threads keep running until one of them has handled it.
    /// Needs <see cref="Need.Linux"/>.</summary>
    public Task FreezeAsync()
    {
        Send(Signal.Stop);
        return UntilAsync(() => Directory.GetDirectories($"/proc/{Id}/task").All(IsStopped), "all threads to stop");
    }

    /// <summary>Sends SIGTERM, and returns the exit code.</summary>
    public Task<int> TerminateAsync()
    {
        Send(Signal.Terminate);
        return ExitCodeAsync();
    }

    public async Task KillAsync()
    {
        if (_run is null)
            return;
        if (IsRunning)
            _run.Process.Kill(entireProcessTree: true);
        await _run.Process.WaitForExitAsync();
        await _run.Ended.WaitAsync(DrainTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public virtual async ValueTask DisposeAsync()
    {
        await KillAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>Starts the process, or starts it again. The output of earlier runs is kept.</summary>
    protected void Launch(TestCommand command)
    {
        Assert.False(IsRunning, $"{command} is still running.");
        // This fails on every machine, and not only on one that lacks the program.
        Assert.True(command.Program == Tools.Dotnet || TestSelection.Current.Tiers != Tier.Sdk,
            $"The test runs {command.Program}, so it needs a [Requires] attribute.");
        _linesRead = Output.Lines.Length;
        var process = Process.Start(StartInfoOf(command))!;
        var stopOutput = new CancellationTokenSource();
        var output = Output.CopyFromAsync(process.StandardOutput.BaseStream, stopOutput.Token);
        var errors = Errors.CopyFromAsync(process.StandardError.BaseStream, CancellationToken.None);
        _run = new Run(command, process, stopOutput, output, Task.WhenAll(output, errors, process.WaitForExitAsync()));
    }

    private static bool IsStopped(string thread)
    {
        try
        {
            return File.ReadAllText($"{thread}/status").Contains("State:\tT");
        }
        catch (IOException)
        {
            // The thread has exited since it was listed.
            return true;
        }
    }

    private static ProcessStartInfo StartInfoOf(TestCommand command)
    {
        var start = new ProcessStartInfo(command.Program, command.Arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardInputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false),
            WorkingDirectory = command.WorkingDirectory,
            UserName = Environment.IsPrivilegedProcess ? command.UserInsteadOfRoot : null,
        };
        // A developer's own collector must not receive the telemetry of tests.
        foreach (var name in start.Environment.Keys.Where(name => name.StartsWith("OTEL_")).ToList())
            start.Environment.Remove(name);
        foreach (var variable in command.Variables.Select(variable => variable.Split('=', 2)))
            start.Environment[variable[0]] = variable[1];
        return start;
    }

    private async Task WithinTimeoutAsync(Task task, string what)
    {
        try
        {
            await task.WaitAsync(Current.Command.Timeout);
        }
        catch (TimeoutException)
        {
            throw await FailureAsync(what);
        }
    }

    private async Task<InvalidOperationException> FailureAsync(string what)
    {
        var cause = ExitCode is { } code ? $"exited with {code}" : $"timed out after {Current.Command.Timeout}";
        await KillAsync();
        var log = string.Join('\n', Log.Split('\n').TakeLast(ReportedLines));
        return new InvalidOperationException($"{Current.Command} {cause} while the test waited for {what}:\n{log}");
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int processId, int signal);

    // Ended completes when the process has exited and all of its output is captured.
    private sealed record Run(
        TestCommand Command, Process Process, CancellationTokenSource StopOutput, Task OutputCopied, Task Ended);
}

/// <summary>Linux's signal numbers. macOS has others for Continue and Stop.</summary>
public enum Signal { Interrupt = 2, Kill = 9, Terminate = 15, Continue = 18, Stop = 19 }
