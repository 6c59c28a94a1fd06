using System.Text.Json;

namespace Platform.Testing;

/// <summary>Runs the CLI, kcat and the scripts in <c>tests/Compatibility/clients</c>.</summary>
public static class ClientScript
{
    public static string PathOf(params string[] parts) => Repository.PathOf(["tests/Compatibility/clients", .. parts]);

    public static TestCommand Python(string script, params string[] arguments) =>
        new(Tools.Python, ["-u", PathOf("python", script), .. arguments]);

    public static TestCommand Node(string script, params string[] arguments) =>
        new("node", [PathOf("node", script), .. arguments]);

    /// <summary>Runs a script whose last line is JSON.</summary>
    public static Task<JsonElement> PythonAsync(string script, params string[] arguments) =>
        JsonAsync(Python(script, arguments));

    /// <inheritdoc cref="PythonAsync"/>
    public static Task<JsonElement> NodeAsync(string script, params string[] arguments) =>
        JsonAsync(Node(script, arguments));

    public static Task<string> KcatAsync(string? input, params string[] arguments) => RunAsync("kcat", arguments, input);

    public static Task<CommandResult> PlatformAsync(params string[] arguments) =>
        TestCommand.Platform(arguments).RunAsync();

    /// <summary>Starts the CLI so that it handles SIGINT, which the children of a background job would ignore.</summary>
    public static TestProcess StartInterruptible(params string[] arguments) =>
        new TestCommand("env", ["--default-signal=INT", Tools.Dotnet, Artifacts.Binary, .. arguments]).Start();

    /// <summary>Runs a program that must succeed, and returns its output.</summary>
    public static Task<string> RunAsync(string program, string[] arguments, string? input, TimeSpan? limit = null) =>
        new TestCommand(program, arguments) { Input = input, Timeout = limit ?? Eventually.Timeout }.SucceedAsync();

    private static async Task<JsonElement> JsonAsync(TestCommand script) =>
        JsonElement.Parse((await script.SucceedAsync()).TrimEnd().Split('\n')[^1]);
}
