namespace Platform.Testing;

/// <summary>A program to run, with its arguments and environment.</summary>
public sealed record TestCommand(string Program, params string[] Arguments)
{
    /// <summary>The standard input for <see cref="RunAsync"/>.</summary>
    public string? Input { get; init; }

    public string? WorkingDirectory { get; init; }

    /// <summary>The account to use if the tests run as root, which some servers reject.</summary>
    public string? UserInsteadOfRoot { get; init; }

    /// <summary>Additional environment variables, as NAME=VALUE.</summary>
    public IReadOnlyList<string> Variables { get; init; } = [];

    /// <summary>The limit for each wait on the process.</summary>
    public TimeSpan Timeout { get; init; } = Eventually.Timeout;

    /// <summary>A command of the binary under test.</summary>
    public static TestCommand Platform(params string[] arguments) => new(Tools.Dotnet, [Artifacts.Binary, .. arguments]);

    /// <summary>A script that stops at the first error. Its command <c>platform</c> is the binary under test.</summary>
    public static TestCommand Bash(string script) =>
        new("bash", "-ec", $"platform() {{ '{Tools.Dotnet}' '{Artifacts.Binary}' \"$@\"; }}\n{script}");

    public TestCommand WithVariables(IEnumerable<KeyValuePair<string, string>> variables) =>
        this with { Variables = [.. Variables, .. variables.Select(variable => $"{variable.Key}={variable.Value}")] };

    public TestProcess Start() => new(this);

    /// <summary>Starts a server, and waits until it prints <c>ready</c>.</summary>
    public async Task<TestProcess> StartServerAsync()
    {
        var server = Start();
        await server.UntilReadyAsync();
        return server;
    }

    /// <summary>Runs the program to its end.</summary>
    public async Task<CommandResult> RunAsync()
    {
        await using var process = Start();
        await process.EndInputAsync(Input);
        return await process.UntilExitAsync();
    }

    /// <summary>Runs the program, asserts that it exits with 0, and returns its standard output.</summary>
    public async Task<string> SucceedAsync()
    {
        var result = await RunAsync();
        Assert.True(result.ExitCode == 0, $"{this} exited with {result.ExitCode}:\n{result.Output}\n{result.Errors}");
        return result.Output;
    }

    public override string ToString() => string.Join(' ', [Program, .. Arguments]);
}

public sealed record CommandResult(int ExitCode, string Output, string Errors)
{
    /// <summary>Gives standard output followed by standard error.</summary>
    public void Deconstruct(out int exitCode, out string text)
    {
        exitCode = ExitCode;
        text = Output + Errors;
    }
}
