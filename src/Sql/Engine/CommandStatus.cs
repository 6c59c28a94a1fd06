using System.Text.Json.Nodes;
using Platform.Sql.Planning;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Engine;

/// <summary>The outcome of a command. A statement that fails is never written to the command topic, so every command has succeeded.</summary>
/// <param name="Id">The kind of object, its name and the action, such as <c>stream/`ORDERS`/create</c>.</param>
/// <param name="Message">What the command did.</param>
/// <param name="QueryId">The query that it created or replaced.</param>
internal sealed record CommandStatus(string Id, string Message, string? QueryId)
{
    public const string Success = "SUCCESS";

    public static CommandStatus Of(Statement statement, StatementPlan plan)
    {
        var id = CommandIdOf(statement);
        return new(char.ToLowerInvariant(id[0]) + id[1..], plan.Message, plan.Change?.Query?.Id);
    }

    public JsonObject ToEntity() => new() { ["status"] = Success, ["message"] = Message, ["queryId"] = QueryId };

    private static string CommandIdOf(Statement statement) => statement switch
    {
        CreateSource create => $"{create.Kind}/{Identifiers.Quote(create.Name)}/create",
        CreateAsSelect create => $"{create.Kind}/{Identifiers.Quote(create.Name)}/create",
        AlterSource alter => $"{alter.Kind}/{Identifiers.Quote(alter.Name)}/alter",
        DropSource drop => $"{drop.Kind}/{Identifiers.Quote(drop.Name)}/drop",
        InsertInto insert => $"Stream/{Identifiers.Quote(insert.Target)}/create",
        CreateType type => $"Type/{type.Name}/create",
        DropType type => $"Type/{type.Name}/drop",
        _ => $"{((ControlQuery)statement).Action}/{((ControlQuery)statement).QueryId ?? "ALL"}/execute",
    };
}
