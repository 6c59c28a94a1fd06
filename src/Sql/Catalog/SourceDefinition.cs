using System.Text.Json.Serialization;
using Platform.Sql.Formats;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Catalog;

/// <summary>The window in the keys of a topic. Sessions have no size.</summary>
internal sealed record SourceWindow(WindowType Type, long? SizeMs);

/// <summary>The column that holds the event time, with a Java pattern if it is a STRING.</summary>
internal sealed record TimestampColumn(string Name, string? Format);

/// <summary>A stream or a table: a topic with columns. The columns are in their declared order.</summary>
internal sealed record SourceDefinition(string Name, SourceKind Kind, IReadOnlyList<Column> Columns, string Topic, FormatSpec KeyFormat, FormatSpec ValueFormat)
{
    public SourceWindow? Window { get; init; }

    public TimestampColumn? Timestamp { get; init; }

    /// <summary>Whether it was created with CREATE SOURCE, so that no statement may change its topic.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Whether it was created with AS SELECT.</summary>
    public bool IsDerived { get; init; }

    public string StatementText { get; init; } = "";

    [JsonIgnore]
    public IReadOnlyList<Column> KeyColumns => ColumnsIn(ColumnRole.Key);

    [JsonIgnore]
    public IReadOnlyList<Column> ValueColumns => ColumnsIn(ColumnRole.Value);

    [JsonIgnore]
    public IReadOnlyList<Column> HeaderColumns => ColumnsIn(ColumnRole.Headers);

    /// <summary>The kind and the name for messages, such as <c>stream `ORDERS`</c>.</summary>
    public override string ToString() => $"{Kind.ToString().ToLowerInvariant()} {Identifiers.Quote(Name)}";

    private Column[] ColumnsIn(ColumnRole role) => [.. Columns.Where(column => column.Role == role)];
}
