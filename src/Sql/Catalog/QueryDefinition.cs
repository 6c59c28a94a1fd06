using Platform.Sql.Types;

namespace Platform.Sql.Catalog;

internal enum QueryKind
{
    /// <summary>CREATE STREAM or CREATE TABLE with AS SELECT.</summary>
    CreateAsSelect,

    InsertInto,

    /// <summary>The query of CREATE SOURCE TABLE. It keeps the table's rows for pull queries and writes no topic.</summary>
    SourceTable,
}

/// <summary>
/// A persistent query. It holds the sources and types as they were when it was created, so later statements cannot change how it compiles.
/// The sink of a <see cref="QueryKind.SourceTable"/> query is the table that it reads.
/// </summary>
internal sealed record QueryDefinition(string Id, QueryKind Kind, string StatementText, SourceDefinition Sink, IReadOnlyList<SourceDefinition> Sources)
{
    /// <summary>Version 1 removes the quotes from the string values of JSON_RECORDS.</summary>
    public const int CurrentPlanVersion = 1;

    /// <summary>
    /// The rules by which the text is planned and its state is stored. A release that changes them raises the current
    /// version, and keeps the old rules for existing queries until they are rebuilt.
    /// </summary>
    public int PlanVersion { get; init; }

    public IReadOnlyDictionary<string, SqlType> Types { get; init; } = new Dictionary<string, SqlType>();

    /// <summary>The <see cref="SqlSettings.Overrides"/> of the request that created the query.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();

    public bool IsPaused { get; init; }

    public bool Reads(string source) => Sources.Any(input => input.Name == source);
}
