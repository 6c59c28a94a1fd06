using Platform.Sql.Types;

namespace Platform.Sql.Syntax;

internal abstract record Statement
{
    /// <summary>The text of the statement with its semicolon, after variables were replaced.</summary>
    public string Text { get; init; } = "";

    public TextPosition Position { get; init; }
}

internal enum SourceKind
{
    Stream,
    Table,
}

/// <summary>An entry of a WITH clause. An unquoted name is in upper case, and the value is the text of the literal.</summary>
internal sealed record Property(string Name, string Value, TextPosition Position);

internal sealed record ColumnDefinition(Column Column, bool IsPrimaryKey, TextPosition Position);

internal sealed record CreateOptions(bool OrReplace, bool IfNotExists, bool IsReadOnlySource);

internal sealed record CreateSource(
    SourceKind Kind, string Name, CreateOptions Options, IReadOnlyList<ColumnDefinition> Columns, IReadOnlyList<Property> Properties) : Statement;

internal sealed record CreateAsSelect(SourceKind Kind, string Name, CreateOptions Options, IReadOnlyList<Property> Properties, Query Query) : Statement;

internal sealed record InsertInto(string Target, IReadOnlyList<Property> Properties, Query Query) : Statement;

internal sealed record InsertValues(string Target, IReadOnlyList<string> Columns, IReadOnlyList<Expression> Values) : Statement;

internal sealed record DropSource(SourceKind Kind, string Name, bool IfExists, bool DeletesTopic) : Statement;

internal sealed record AlterSource(SourceKind Kind, string Name, IReadOnlyList<ColumnDefinition> AddedColumns) : Statement;

internal sealed record CreateType(string Name, SqlType Type, bool IfNotExists) : Statement;

internal sealed record DropType(string Name, bool IfExists) : Statement;

internal sealed record CreateConnector(string Name, bool IsSource, bool IfNotExists, IReadOnlyList<Property> Properties) : Statement;

internal sealed record DropConnector(string Name, bool IfExists) : Statement;

internal enum ShowTarget
{
    Properties,
    Topics,
    AllTopics,
    Streams,
    Tables,
    Queries,
    Functions,
    Types,
    Variables,
    Connectors,
    SourceConnectors,
    SinkConnectors,
    ConnectorPlugins,
}

internal sealed record Show(ShowTarget Target, bool IsExtended) : Statement;

internal enum DescribeTarget
{
    Source,
    Streams,
    Tables,
    Function,
    Connector,
}

/// <summary>The name is empty for <c>DESCRIBE STREAMS</c> and <c>DESCRIBE TABLES</c>.</summary>
internal sealed record Describe(DescribeTarget Target, string Name, bool IsExtended) : Statement;

/// <summary>Exactly one of the two is set.</summary>
internal sealed record Explain(string? QueryId, Statement? Statement) : Statement;

internal enum QueryAction
{
    Terminate,
    Pause,
    Resume,
    Rebuild,
}

/// <summary>A null id stands for ALL.</summary>
internal sealed record ControlQuery(QueryAction Action, string? QueryId) : Statement;

/// <summary>The topic's name keeps its case.</summary>
internal sealed record PrintTopic(string Topic, bool FromBeginning, int Interval, int? Limit) : Statement;

/// <summary>SET, or UNSET if the value is null.</summary>
internal sealed record SetProperty(string Name, string? Value) : Statement;

/// <summary>DEFINE, or UNDEFINE if the value is null.</summary>
internal sealed record DefineVariable(string Name, string? Value) : Statement;

internal sealed record AssertTopic(string Topic, bool Exists, IReadOnlyList<Property> Properties, long? TimeoutMs) : Statement;

internal sealed record AssertSchema(string? Subject, int? Id, bool Exists, long? TimeoutMs) : Statement;

/// <summary>A pull query, or a push query if it has EMIT.</summary>
internal sealed record SelectStatement(Query Query) : Statement;
