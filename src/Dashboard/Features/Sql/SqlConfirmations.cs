using Platform.Dashboard.Actions;
using Platform.Dashboard.Shared;
using Platform.Sql.Syntax;

namespace Platform.Dashboard.Features.Sql;

/// <summary>Says what an irreversible SQL statement deletes.</summary>
internal static class SqlConfirmations
{
    public const string TerminateWarning =
        "Its stream or table and that topic stay, but get no further rows. To stop the query for a while, pause it instead.";

    // The statement runs after the dialog, so that its result appears with the others.
    private static readonly Func<Task<string?>> Later = static () => Task.FromResult<string?>(null);

    public static string LossOf(string queryId) => $"The offsets, the state and the internal topics of {queryId} will be deleted.";

    /// <summary>Returns null for a statement that deletes neither records nor the state of a query.</summary>
    public static async Task<Confirmation?> ForStatementAsync(Statement statement, SqlCommands commands, CancellationToken cancellation) => statement switch
    {
        DropSource drop => await ForDropAsync(drop, commands, cancellation),
        ControlQuery { Action: QueryAction.Terminate } terminate => await ForTerminateAsync(terminate.QueryId, commands, cancellation),
        ControlQuery { Action: QueryAction.Rebuild, QueryId: { } id } => new Confirmation("Rebuild query", id, Later)
        {
            Losses = _ => [LossOf(id)],
            Warning = "The query writes its results again, from only those records that its input still has.",
        },
        _ => null,
    };

    private static async Task<Confirmation?> ForDropAsync(DropSource drop, SqlCommands commands, CancellationToken cancellation)
    {
        var writers = (await commands.PersistentQueriesAsync(cancellation)).Where(query => query.Sinks.Contains(drop.Name));
        string[] losses = [.. writers.Select(static query => LossOf(query.Id))];
        if (drop.DeletesTopic && await commands.TopicOfAsync(drop.Name, cancellation) is { } topic)
        {
            return new Confirmation("Delete topic", topic, Later)
            {
                Losses = cluster =>
                [
                    $"The topic's {Fmt.Count(cluster?.Topic(topic)?.Partitions.Sum(static partition => partition.Messages))} records and its schemas "
                        + "will be deleted.",
                    .. losses,
                ],
                Warning = "The statement cannot be undone. If undelete is on, you can restore the topic itself on the Recently deleted page.",
            };
        }
        return losses.Length == 0 ? null : new Confirmation($"Drop {drop.Kind.ToString().ToLowerInvariant()}", drop.Name, Later) { Losses = _ => losses };
    }

    private static async Task<Confirmation?> ForTerminateAsync(string? queryId, SqlCommands commands, CancellationToken cancellation)
    {
        var queries = (await commands.PersistentQueriesAsync(cancellation)).Where(query => queryId is null || query.Id == queryId);
        string[] losses = [.. queries.Select(static query => LossOf(query.Id))];
        if (losses.Length == 0)
            return null;
        return queryId is null
            ? new Confirmation("Terminate all queries", "ALL", Later) { Losses = _ => losses }
            : new Confirmation("Terminate query", queryId, Later) { Losses = _ => losses, Warning = TerminateWarning };
    }
}
