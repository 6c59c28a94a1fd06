using System.Net.Sockets;
using System.Text;
using Platform.Api.Queues;
using Platform.Client;
using Platform.Connect.Rest;
using Platform.Hosting;
using Platform.Serialization.Registry;

namespace Platform.Commands;

/// <summary>What the client commands share: the connection options, --json, and how errors are reported.</summary>
internal static class ClientCommand
{
    private const int AdminTimeoutMs = 15_000;

    private static readonly Option<bool> Json = new("--json") { Description = "Print JSON for scripts." };

    /// <summary>A verb that needs the admin client.</summary>
    public static Command ForAdmin(
        string name, string description, Func<AdminClient, ParseResult, Output, CancellationToken, Task> run, params Symbol[] symbols) =>
        For(name, description, AdminTimeoutMs, async (options, parsed, output, cancellation) =>
        {
            await using var admin = new AdminClient(options);
            await run(admin, parsed, output, cancellation);
        }, symbols);

    /// <summary>A verb that makes its own client from the options.</summary>
    public static Command For(
        string name, string description, Func<ClientOptions, ParseResult, Output, CancellationToken, Task> run, params Symbol[] symbols) =>
        For(name, description, apiTimeoutMs: null, run, symbols);

    private static Command For(
        string name, string description, int? apiTimeoutMs,
        Func<ClientOptions, ParseResult, Output, CancellationToken, Task> run, Symbol[] symbols)
    {
        return Local(name, description, (parsed, output, cancellation) =>
        {
            var connection = new Connection(parsed);
            output.ErrorContext = connection.ToString();
            return run(connection.ClientOptions(apiTimeoutMs), parsed, output, cancellation);
        }, [Connection.BootstrapServer, Connection.CommandConfig, Connection.Profile, .. symbols]);
    }

    /// <summary>A command that needs only the schema registry.</summary>
    public static Command ForRegistry(
        string name, string description, Func<SchemaRegistryClient, ParseResult, Output, CancellationToken, Task> run, params Symbol[] symbols)
    {
        return Local(name, description, async (parsed, output, cancellation) =>
        {
            using var registry = new Connection(parsed).OpenRegistry();
            await run(registry, parsed, output, cancellation);
        }, [Connection.SchemaRegistry, Connection.CommandConfig, Connection.Profile, .. symbols]);
    }

    /// <summary>A command that needs a Kafka Connect worker.</summary>
    public static Command ForConnect(
        string name, string description, Func<ConnectClient, ParseResult, Output, CancellationToken, Task> run, params Symbol[] symbols)
    {
        return Local(name, description, async (parsed, output, cancellation) =>
        {
            using var connect = new Connection(parsed).OpenConnect();
            await run(connect, parsed, output, cancellation);
        }, [Connection.ConnectUrl, Connection.CommandConfig, Connection.Profile, .. symbols]);
    }

    /// <summary>A command that needs the queue API of a REST proxy.</summary>
    public static Command ForQueues(
        string name, string description, Func<QueueClient, ParseResult, Output, CancellationToken, Task> run,
        params Symbol[] symbols)
    {
        return Local(name, description, async (parsed, output, cancellation) =>
        {
            using var proxy = new Connection(parsed).OpenRestProxy();
            await run(new QueueClient(proxy), parsed, output, cancellation);
        }, [Connection.RestProxy, Connection.CommandConfig, Connection.Profile, .. symbols]);
    }

    /// <summary>A command without connection options.</summary>
    public static Command Local(string name, string description, Func<ParseResult, Output, CancellationToken, Task> run, params Symbol[] symbols)
    {
        var command = new Command(name, description);
        foreach (var symbol in symbols.Append(Json))
        {
            if (symbol is Option option)
                command.Options.Add(option);
            else if (symbol is Argument argument)
                command.Arguments.Add(argument);
        }
        command.SetAction((parsed, cancellation) => RunAsync(parsed, run, cancellation));
        return command;
    }

    /// <summary>An admin client; a person waits for its answers.</summary>
    public static AdminClient Admin(ClientOptions client) =>
        new(client with { DefaultApiTimeoutMs = Math.Min(client.DefaultApiTimeoutMs, AdminTimeoutMs) });

    private static async Task<int> RunAsync(ParseResult parsed, Func<ParseResult, Output, CancellationToken, Task> run, CancellationToken cancellation)
    {
        var output = new Output(parsed.GetValue(Json));
        try
        {
            await run(parsed, output, cancellation);
            return ExitCodes.Clean;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return output.IsEndless ? ExitCodes.Clean : ExitCodes.Stopped;
        }
        catch (Exception error) when (error is KafkaException or SocketException or TimeoutException or IOException or UnauthorizedAccessException
            or RegistryException or CommandException or UnfinishedException or FormatException or ArgumentException
            or OperationException)
        {
            var context = output.ErrorContext is null ? "" : $" ({output.ErrorContext})";
            await Console.Error.WriteLineAsync(Printable.Lines(Encoding.UTF8.GetBytes($"error: {error.Message}{Hint(error)}{context}")));
            return error is CommandException or FormatException or OperationException ? ExitCodes.WrongUse : ExitCodes.Failed;
        }
    }

    // Kafka's sentences say what is wrong; what to do next differs from tool to tool.
    private static string Hint(Exception error) => error is not KafkaException kafka ? "" : kafka.Code switch
    {
        ErrorCode.UnknownTopicOrPartition => "; 'platform topics list' shows the existing topics",
        ErrorCode.GroupIdNotFound => "; 'platform groups list' shows the existing groups",
        ErrorCode.TransactionalIdNotFound => "; 'platform transactions list' shows the existing transactional ids",
        ErrorCode.TopicAlreadyExists => "; use 'platform topics alter' to change it",
        ErrorCode.NonEmptyGroup => "; stop its members first. 'platform groups describe' lists them",
        _ => "",
    };
}

/// <summary>A verb was used in a way that cannot work; the message says what to change.</summary>
internal sealed class CommandException(string message) : Exception(message);

/// <summary>A verb could not do all that it was asked for; the message says what is left, and why.</summary>
internal sealed class UnfinishedException(string message) : Exception(message);

/// <summary>How the process ends.</summary>
internal static class ExitCodes
{
    /// <summary>Done.</summary>
    public const int Clean = 0;
    /// <summary>Something failed.</summary>
    public const int Failed = 1;
    /// <summary>Wrong configuration or arguments.</summary>
    public const int WrongUse = 2;
    /// <summary>Ctrl-C came before the verb was done; shells say it by this number.</summary>
    public const int Stopped = 130;
}
