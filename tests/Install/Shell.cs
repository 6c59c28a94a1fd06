namespace Platform.Install;

/// <summary>Commands as a user types them.</summary>
public static class Shell
{
    // A command may include a whole build that gets only idle CPU time. On two cores there is none until the other tests have ended.
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(55);

    /// <summary>Runs a command to its end.</summary>
    public static async Task<(int ExitCode, string Output, string Errors)> TryAsync(string? input, string command, params string[] arguments)
    {
        var start = new ProcessStartInfo(command, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Path.GetTempPath(),
        };
        using var process = Process.Start(start)!;
        using var limit = new CancellationTokenSource(Limit);
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(limit.Token), process.StandardError.ReadToEndAsync(limit.Token));
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        try
        {
            await process.WaitForExitAsync(limit.Token);
            return (process.ExitCode, await output, await errors);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"{command} {string.Join(' ', arguments)} took more than {Limit}");
        }
    }

    /// <summary>Runs a command that builds the product, at the lowest priority so that it does not starve tests that run at the same time.</summary>
    public static Task<string> BuildAsync(string command, params string[] arguments) =>
        // The variables keep the build from handing its work to a compiler server or MSBuild node of normal priority.
        RunAsync("nice", ["-n", "19", "env", "SharedCompilationId=platform-install-tests", "MSBUILDDISABLENODEREUSE=1", command, .. arguments]);

    /// <summary>Runs a command that has to succeed; returns what it printed.</summary>
    public static async Task<string> RunAsync(string command, params string[] arguments)
    {
        var (exitCode, output, errors) = await TryAsync(null, command, arguments);
        Assert.True(exitCode == 0, $"{command} {string.Join(' ', arguments)} exited with {exitCode}:\n{output}\n{errors}");
        return output;
    }
}
