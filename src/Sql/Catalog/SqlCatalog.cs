using System.Collections.Immutable;
using Platform.Sql.Types;

namespace Platform.Sql.Catalog;

/// <summary>The streams, tables, custom types and persistent queries of a service. It is immutable.</summary>
internal sealed record SqlCatalog
{
    public static SqlCatalog Empty { get; } = new();

    public ImmutableSortedDictionary<string, SourceDefinition> Sources { get; private init; } = Sorted<SourceDefinition>();

    public ImmutableSortedDictionary<string, SqlType> Types { get; private init; } = Sorted<SqlType>();

    public ImmutableSortedDictionary<string, QueryDefinition> Queries { get; private init; } = Sorted<QueryDefinition>();

    /// <summary>The number of changes so far. The id of the next query ends with it, so no generated id is used twice.</summary>
    public long Sequence { get; private init; }

    public SqlCatalog Apply(CatalogChange change)
    {
        var sources = change.DroppedSource is null ? Sources : Sources.Remove(change.DroppedSource);
        if (change.Source is { } source)
            sources = sources.SetItem(source.Name, source);

        var types = change.DroppedType is null ? Types : Types.Remove(change.DroppedType);
        if (change.Type is { } type)
            types = types.SetItem(type.Name, type.Type);

        var queries = Queries.RemoveRange(change.TerminatedQueries ?? []);
        if (change.Query is { } query)
            queries = queries.SetItem(query.Id, query);
        queries = SetPaused(queries, change.PausedQueries, isPaused: true);
        queries = SetPaused(queries, change.ResumedQueries, isPaused: false);
        return new SqlCatalog { Sources = sources, Types = types, Queries = queries, Sequence = Sequence + 1 };
    }

    /// <summary>Finds a stream or table, or throws an error that suggests a similar name.</summary>
    public SourceDefinition GetSource(string name, TextPosition position)
    {
        if (Sources.TryGetValue(name, out var source))
            return source;
        var similar = Sources.Keys.FirstOrDefault(known => known.Equals(name, StringComparison.OrdinalIgnoreCase)) ?? Spelling.Nearest(name, Sources.Keys);
        var hint = similar is null ? "SHOW STREAMS and SHOW TABLES list the names." : $"Did you mean {Identifiers.Quote(similar)}?";
        throw new SqlException($"No stream or table is named {Identifiers.Quote(name)}. {hint}", position);
    }

    /// <summary>The query that was created together with a stream or table, unless it was terminated.</summary>
    public QueryDefinition? CreatorOf(string source) => Queries.Values.FirstOrDefault(query => query.Kind != QueryKind.InsertInto && query.Sink.Name == source);

    private static ImmutableSortedDictionary<string, T> Sorted<T>() => ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal);

    private static ImmutableSortedDictionary<string, QueryDefinition> SetPaused(
        ImmutableSortedDictionary<string, QueryDefinition> queries, IReadOnlyList<string>? ids, bool isPaused)
    {
        foreach (var id in ids ?? [])
        {
            if (queries.TryGetValue(id, out var query))
                queries = queries.SetItem(id, query with { IsPaused = isPaused });
        }
        return queries;
    }
}
