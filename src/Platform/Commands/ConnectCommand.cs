using System.Net;
using Platform.Cluster.Configuration;
using Platform.Connect.Rest;
using Platform.Connect.Server;
using Platform.Connect.Workers;
using Platform.Hosting;

namespace Platform.Commands;

/// <summary>`platform connect`: a Kafka Connect worker for any Kafka cluster.</summary>
internal static class ConnectCommand
{
    /// <summary>The name of the command.</summary>
    public const string Name = "connect";

    private const string VariablePrefix = "CONNECT_";

    private static readonly Argument<string?> WorkerFile = new("worker.properties")
    {
        Description = "The worker's configs (docs/guides/connect.md). CONNECT_* environment variables and --override take precedence.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Argument<string[]> ConnectorFiles = new("connector")
    {
        Description = "Properties or JSON files with connectors to create or update at startup.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<string[]> Override = new("--override") { Description = "Config to set, as key=value; may be repeated." };

    public static Command Create()
    {
        var command = new Command(Name, "Run a Kafka Connect worker, distributed or standalone.") { WorkerFile, ConnectorFiles, Override };
        command.SetServer(ServeAsync);
        return command;
    }

    private static async Task ServeAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var settings = ReadSettings(parsed);
        var connectors = (parsed.GetValue(ConnectorFiles) ?? []).Select(path => (Path: path, Definition: ConnectorFile.Read(path))).ToList();
        if (settings.IsOpenToNetwork)
            ConsoleLogging.Warn("anyone who can reach this machine can create connectors; set authentication.method or listeners");

        using var logging = ConsoleLogging.CreateUnfiltered();
        try
        {
            await using var server = await settings.StartAsync(logging, isEmbedded: false, cancellation);
            await server.Worker.Started.WaitAsync(cancellation);
            foreach (var (path, definition) in connectors)
                await ApplyAsync(server, path, definition, cancellation);
            await Console.Out.WriteLineAsync($"ready: connect {string.Join(", ", server.Addresses)}");
            await await Task.WhenAny(RoleCommand.UntilStopped(cancellation), server.Worker.Failed);
        }
        catch (Connect.ConnectException error)
        {
            throw error is Connect.ConfigException ? new CommandException(error.Message) : new IOException(error.Message, error);
        }
    }

    private static ConnectSettings ReadSettings(ParseResult parsed) => ConnectSettings.Parse(
        [
            .. parsed.GetValue(WorkerFile) is { } file ? ClientProperties.Load(file) : [],
            .. EnvironmentSettings.WithPrefix(ServerProperties.Variables, VariablePrefix),
            .. KeyValues.ParseAll(parsed.GetValue(Override)),
        ],
        ServerProperties.Variables);

    private static async Task ApplyAsync(ConnectServer server, string path, ConnectorDefinition connector, CancellationToken cancellation)
    {
        try
        {
            if ((await server.Worker.ReadConfigAsync(cancellation)).Connectors.ContainsKey(connector.Name))
                await server.Operations.PutAsync(connector.Name, connector.Config, cancellation);
            else
                await server.Operations.CreateAsync(connector.Name, connector.Config, connector.InitialState, cancellation);
        }
        catch (RequestException error) when (error.Status != HttpStatusCode.Conflict)
        {
            throw new CommandException($"{path}: {error.Message}");
        }
        catch (RequestException)
        {
            // Another worker has started with the same file.
        }
    }
}
