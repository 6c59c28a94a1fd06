using System.Text;
using Platform.Client.Configuration;
using Platform.Client.Network;
using Platform.Commands.Producing;
using Platform.Hosting;
using Platform.Sql.Remote;

namespace Platform.Commands.Sql;

/// <summary>`platform sql`: a prompt for a SQL server, which also runs files.</summary>
internal static class SqlCommand
{
    private const string Prefix = SqlHttpClient.Prefix;
    private const string DefaultUrl = SqlHttpClient.DefaultUrl;

    private static readonly Argument<string?> Url = new("url")
    {
        Description = $"URL of the SQL server. Default: sql.url of --command-config, or {DefaultUrl}.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string?> Execute = new("--execute", "-e") { Description = "Run these statements and exit." };
    private static readonly Option<string?> ScriptFile = new("--file", "-f") { Description = "Run the statements of this file and exit." };
    private static readonly Option<string[]> Define = new("--define", "-d") { Description = "Variable to define, as name=value; may be repeated." };

    private static readonly Option<string?> ConfigFile = new("--command-config")
    {
        Description = "Properties file with sql.url, sql.basic.auth.user.info and sql.ssl.* configs.",
    };

    public static Command Create() =>
        ClientCommand.Local(
            "sql", "Run SQL statements at a prompt, from a file, or from standard input.", RunAsync, Url, Execute, ScriptFile, Define, ConfigFile);

    /// <summary>Whether the command line opens the prompt.</summary>
    public static bool IsInteractive(ParseResult parsed) =>
        parsed.GetResult(Execute) is null && parsed.GetResult(ScriptFile) is null && !Console.IsInputRedirected && !Console.IsOutputRedirected;

    private static async Task RunAsync(ParseResult parsed, Output output, CancellationToken cancellation)
    {
        if (parsed.GetValue(Execute) is not null && parsed.GetValue(ScriptFile) is not null)
            throw new CommandException($"specify either {Execute.Name} or {ScriptFile.Name}");
        var properties = parsed.GetValue(ConfigFile) is { } file ? ClientProperties.Load(file) : [];
        properties[Prefix + "url"] = parsed.GetValue(Url) ?? properties.GetValueOrDefault(Prefix + "url", DefaultUrl);
        using var connection = new ServiceConnection(SqlHttpClient.Service, ConfigProviders.Resolve(properties));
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
