using Platform.Sql.Catalog;
using Platform.Sql.Formats;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Planning.Statements;

/// <summary>Plans the statements that need only the catalog: DROP, custom types, TERMINATE, PAUSE, RESUME and REBUILD.</summary>
internal static class CatalogStatements
{
    public static StatementPlan Plan(DropSource drop, SqlCatalog catalog)
    {
        if (drop.IfExists && !catalog.Sources.ContainsKey(drop.Name))
            return new($"No stream or table is named {Identifiers.Quote(drop.Name)}, so nothing was dropped.");
        var source = catalog.GetSource(drop.Name, drop.Position);
        RequireKind(source, drop.Kind, "DROP");
        if (drop.DeletesTopic)
            CheckTopicDeletion(source, catalog);

        var creator = catalog.CreatorOf(source.Name);
        var users = catalog.Queries.Values.Where(query => query != creator && (query.Reads(source.Name) || query.Sink.Name == source.Name)).ToList();
        if (users.Count > 0)
            throw new SqlException($"The {source} is used by these queries: {string.Join(", ", users.Select(query => query.Id))}. Terminate them first.");

        return new($"Dropped the {source}" + (drop.DeletesTopic ? $" and its topic '{source.Topic}'." : "."))
        {
            Change = new() { DroppedSource = source.Name, TerminatedQueries = creator is null ? null : [creator.Id] },
            TopicsToDelete = drop.DeletesTopic ? [source.Topic] : [],
            SubjectsToDelete = drop.DeletesTopic ? [.. SubjectsOf(source)] : [],
            TopicsRead = source.IsDerived ? [] : [source.Topic],
            TopicsWritten = source.IsDerived ? [source.Topic] : [],
        };
    }

    public static StatementPlan Plan(CreateType create, SqlCatalog catalog)
    {
        var name = Identifiers.Quote(create.Name);
        if (!catalog.Types.TryGetValue(create.Name, out var existing))
            return new($"Created the type {name} as {create.Type}.") { Change = new() { Type = new(create.Name, create.Type) } };
        if (create.IfNotExists)
            return new($"The type {name} already exists as {existing}, so nothing was created.");
        throw new SqlException($"The type {name} already exists as {existing}. Drop it first, or use CREATE TYPE IF NOT EXISTS.");
    }

    public static StatementPlan Plan(DropType drop, SqlCatalog catalog)
    {
        var name = Identifiers.Quote(drop.Name);
        if (catalog.Types.ContainsKey(drop.Name))
            return new($"Dropped the type {name}.") { Change = new() { DroppedType = drop.Name } };
        if (drop.IfExists)
            return new($"No type is named {name}, so nothing was dropped.");
        throw new SqlException($"No type is named {name}. SHOW TYPES lists the types.");
    }

    public static StatementPlan Plan(ControlQuery control, SqlCatalog catalog)
    {
        List<QueryDefinition> queries = control.QueryId is null
            ? [.. catalog.Queries.Values.Where(query => query.Kind != QueryKind.SourceTable)]
            : [FindQuery(control.QueryId, catalog)];
        if (control.Action == QueryAction.Terminate && queries is [{ Kind: QueryKind.SourceTable } only])
            throw new SqlException($"The query {only.Id} belongs to the read-only {only.Sink}. Drop the table to terminate the query.");

        string[] ids = [.. queries.Select(query => query.Id)];
        var subject = ids.Length == 0 ? "no queries" : string.Join(", ", ids);
        StatementPlan plan = control.Action switch
        {
            QueryAction.Terminate => new($"Terminated {subject}.") { Change = new() { TerminatedQueries = ids } },
            QueryAction.Pause => new($"Paused {subject}.") { Change = new() { PausedQueries = ids } },
            QueryAction.Rebuild => Rebuild(queries.Single(), catalog),
            _ => new($"Resumed {subject}.") { Change = new() { ResumedQueries = ids } },
        };
        return plan with
        {
            TopicsRead = [.. queries.SelectMany(query => query.Sources).Select(source => source.Topic).Distinct()],
            TopicsWritten = [.. queries.Where(query => query.Kind != QueryKind.SourceTable).Select(query => query.Sink.Topic).Distinct()],
        };
    }

    public static void RequireKind(SourceDefinition source, SourceKind kind, string verb)
    {
        if (source.Kind != kind)
            throw new SqlException($"The {source} is not a {kind.ToString().ToLowerInvariant()}. Use {verb} {source.Kind.ToString().ToUpperInvariant()}.");
    }

    private static StatementPlan Rebuild(QueryDefinition query, SqlCatalog catalog)
    {
        bool IsSinkAsStream(SourceDefinition source) =>
            source.Kind == SourceKind.Stream && source.Topic == query.Sink.Topic;

        var readers = catalog.Queries.Values.Where(other => other.Sources.Any(IsSinkAsStream)).ToList();
        if (readers.Count > 0 && query.Kind != QueryKind.SourceTable)
        {
            throw new SqlException($"The query {query.Id} cannot be rebuilt, because these queries would process its "
                + $"results twice: {string.Join(", ", readers.Select(reader => reader.Id))}. To skip the input "
                + $"up to now and continue with empty state, terminate {query.Id} and repeat its statement after "
                + "SET 'auto.offset.reset'='latest', with OR REPLACE if it is a CREATE. To compute all results again, "
                + $"drop those queries and the {query.Sink} with DELETE TOPIC, and create them again after "
                + "SET 'auto.offset.reset'='earliest'.");
        }
        var repeats = IsSinkAsStream(query.Sink) ? $" The {query.Sink} then has its earlier records twice." : "";
        var effect = $"The query {query.Id} reads its input again with empty state, and writes its results again.";
        return new(effect + repeats)
        {
            Change = new()
            {
                TerminatedQueries = [query.Id],
                Query = query with { IsPaused = false, PlanVersion = QueryDefinition.CurrentPlanVersion },
            },
        };
    }

    private static QueryDefinition FindQuery(string id, SqlCatalog catalog) =>
        catalog.Queries.Values.FirstOrDefault(query => query.Id.Equals(id, StringComparison.OrdinalIgnoreCase))
        ?? throw new SqlException($"No query has the id {id}. SHOW QUERIES lists the ids.");

    private static void CheckTopicDeletion(SourceDefinition source, SqlCatalog catalog)
    {
        if (source.IsReadOnly)
            throw new SqlException($"The {source} is read-only, so its topic cannot be deleted. Remove DELETE TOPIC.");
        if (catalog.Sources.Values.FirstOrDefault(other => other.Name != source.Name && other.Topic == source.Topic) is { } sharer)
            throw new SqlException($"The {sharer} also uses the topic '{source.Topic}'. Drop it first, or remove DELETE TOPIC.");
    }

    private static IEnumerable<string> SubjectsOf(SourceDefinition source)
    {
        if (RowFormats.UsesRegistry(source.KeyFormat.Name))
            yield return RowFormats.SubjectOf(source.Topic, isKey: true);
        if (RowFormats.UsesRegistry(source.ValueFormat.Name))
            yield return RowFormats.SubjectOf(source.Topic, isKey: false);
    }
}
