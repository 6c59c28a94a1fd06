using System.Text;
using Platform.Commands.Producing;
using Platform.Sql.Remote;

namespace Platform.Commands.Sql;

/// <summary>`platform sql`: a prompt for a SQL server, which also runs files.</summary>
internal static class SqlCommand
{
    private static readonly Argument<string?> Url = new("url")
    {
        Description = "URL of the SQL server. Default: sql.url of the profile or --command-config; "
            + $"{SqlHttpClient.DefaultUrl} if no cluster is given.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string?> Execute = new("--execute", "-e") { Description = "Run these statements and exit." };
    private static readonly Option<string?> ScriptFile = new("--file", "-f") { Description = "Run the statements of this file and exit." };
    private static readonly Option<string[]> Define = new("--define", "-d") { Description = "Variable to define, as name=value; may be repeated." };

    public static Command Create() =>
        ClientCommand.Local(
            "sql", "Run SQL statements at a prompt, from a file, or from standard input.",
            RunAsync, Url, Execute, ScriptFile, Define, Connection.CommandConfig, Connection.Profile);

    /// <summary>Whether the command line opens the prompt.</summary>
    public static bool IsInteractive(ParseResult parsed) =>
        parsed.GetResult(Execute) is null && parsed.GetResult(ScriptFile) is null && !Console.IsInputRedirected && !Console.IsOutputRedirected;

    private static async Task RunAsync(ParseResult parsed, Output output, CancellationToken cancellation)
    {
        if (parsed.GetValue(Execute) is not null && parsed.GetValue(ScriptFile) is not null)
            throw new CommandException($"specify either {Execute.Name} or {ScriptFile.Name}");
        var url = parsed.GetValue(Url);
        using var connection = new Connection(parsed, hasUrlArgument: url is not null).Open(SqlHttpClient.Service, "the server's", url);
        var shell = new SqlShell(connection, output, KeyValues.ParseAll(parsed.GetValue(Define)));
        output.IsEndless = true;
        if (parsed.GetValue(Execute) is { } statements)
            await shell.RunAsync(statements, cancellation);
        else if (parsed.GetValue(ScriptFile) is { } path)
            await shell.RunAsync(await ReadAsync(File.OpenRead(path), cancellation), cancellation);
        else if (!IsInteractive(parsed))
            await shell.RunAsync(await ReadAsync(Console.OpenStandardInput(), cancellation), cancellation);
        else
            await new SqlPrompt(shell).RunAsync(connection.Url);
    }

    public static async Task<string> ReadAsync(Stream input, CancellationToken cancellation)
    {
        using var reader = new StreamReader(await InputText.OpenAsync(input, encoding: null, isJson: false, cancellation), new UTF8Encoding(false, true));
        try
        {
            return await reader.ReadToEndAsync(cancellation);
        }
        catch (DecoderFallbackException)
        {
            throw new CommandException("the statements are not valid UTF-8; save the file as UTF-8");
        }
    }
}
