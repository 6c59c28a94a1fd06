using System.Text.Json.Nodes;
using Platform.Sql.Parsing;
using Platform.Sql.Remote;
using Platform.Sql.Types;

namespace Platform.Dashboard.Features.Sql;

/// <summary>A column of a stream, table or result. Its type is a role: KEY, HEADER, or null for a column of the value.</summary>
public sealed record SqlColumn(string Name, JsonObject Schema, string? Type = null)
{
    internal string DataType => EntityText.TypeOf(Schema);
}

/// <summary>A stream or table, as DESCRIBE returns it. SHOW returns only the constructor's fields.</summary>
public sealed record SqlSource(string Name, string Type, string Topic, string KeyFormat, string ValueFormat)
{
    /// <summary>TUMBLING, HOPPING, SESSION, or null.</summary>
    public string? WindowType { get; init; }

    /// <summary>The statement that created it.</summary>
    public string Statement { get; init; } = "";

    /// <summary>The columns.</summary>
    public IReadOnlyList<SqlColumn> Fields { get; init; } = [];

    /// <summary>The persistent queries that read it.</summary>
    public IReadOnlyList<SqlQuery> ReadQueries { get; init; } = [];

    /// <summary>The persistent queries that write it.</summary>
    public IReadOnlyList<SqlQuery> WriteQueries { get; init; } = [];

    internal bool IsTable => Type == "TABLE";

    internal string PullQuery => $"SELECT * FROM {SqlName};";

    internal string PushQuery => $"SELECT * FROM {SqlName} EMIT CHANGES;";

    private string SqlName => Tokens.Of(Name, Tokens.Start).First() is { Type: SqlLexer.IDENTIFIER } word && word.Text.ToUpperInvariant() == Name
        ? Name
        : Identifiers.Quote(Name);
}
