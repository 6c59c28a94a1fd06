namespace Platform.Install;

/// <summary>Commands as a user types them.</summary>
public static class Shell
{
    // A command may include a whole build.
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(30);

    /// <summary>Runs a command to its end.</summary>
    public static Task<CommandResult> TryAsync(string? input, string command, params string[] arguments) =>
        (CommandOf(command, arguments) with { Input = input }).RunAsync();

    /// <summary>Runs a command that has to succeed; returns what it printed.</summary>
    public static Task<string> RunAsync(string command, params string[] arguments) =>
        CommandOf(command, arguments).SucceedAsync();

    // A build server that outlived the command would keep its output open.
    private static TestCommand CommandOf(string command, string[] arguments) => new(command, arguments)
    {
        WorkingDirectory = Path.GetTempPath(),
        Variables = ["MSBUILDDISABLENODEREUSE=1"],
        Timeout = Limit,
    };
}
