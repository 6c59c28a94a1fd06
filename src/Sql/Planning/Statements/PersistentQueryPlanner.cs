using Platform.Sql.Catalog;
using Platform.Sql.Formats;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Planning.Statements;

/// <summary>Plans the statements that start a persistent query: CREATE with AS SELECT, and INSERT INTO.</summary>
internal static class PersistentQueryPlanner
{
    private const int MaxQueryIdLength = 100;

    public static async Task<StatementPlan> PlanAsync(CreateAsSelect create, PlanningContext context)
    {
        if (SourceRules.SkipIfExists(create.Name, create.Options, context.Catalog) is { } skipped)
            return skipped;
        var with = WithClause.Of(create);
        var query = QueryPlan.ForSink(create.Query, context.Catalog.GetSource, context.Settings, target: null);
        if (query.ResultKind != create.Kind)
        {
            var kind = query.ResultKind.ToString();
            throw new SqlException($"The result of this query is a {kind.ToLowerInvariant()}. Use CREATE {kind.ToUpperInvariant()}.");
        }

        var sink = DefineSink(create, query, with, context);
        SourceRules.Check(sink);
        CheckNoCycle(query, sink);
        var replaced = FindReplacedQuery(sink, query, context.Catalog);
        var input = await TopicPlanner.DescribeInputsAsync(query, context.Cluster, context.Cancellation);
        var topic = await TopicPlanner.PlanSinkAsync(sink, with, input, create.Query.Window?.Retention, context);
        var id = replaced?.Id ?? context.NextQueryId(create.Kind == SourceKind.Stream ? "CSAS" : "CTAS", sink.Name);
        var definition = Define(new(id, QueryKind.CreateAsSelect, create.Text, sink, query.Sources) { IsPaused = replaced?.IsPaused ?? false }, context);
        return new($"{(replaced is null ? "Created" : "Replaced")} the query {id}.")
        {
            Change = new() { Source = sink, Query = definition },
            TopicsToCreate = topic is null ? [] : [topic],
            SchemasToRegister = await SchemaPlanner.PlanSinkAsync(sink, context),
            TopicsRead = query.Topics,
            TopicsWritten = [sink.Topic],
        };
    }

    public static async Task<StatementPlan> PlanAsync(InsertInto insert, PlanningContext context)
    {
        var sink = context.Catalog.GetSource(insert.Target, insert.Position);
        if (sink.Kind != SourceKind.Stream)
            throw new SqlException($"INSERT INTO with a query writes only to streams, not to the {sink}. Use CREATE TABLE with AS SELECT.");
        if (sink.IsReadOnly)
            throw new SqlException($"The {sink} is read-only. Create it without SOURCE to insert into it.");
        if (sink.HeaderColumns.Count > 0)
            throw new SqlException($"The {sink} has header columns, which a query cannot write. Insert into a stream without them.");

        var query = QueryPlan.ForSink(insert.Query, context.Catalog.GetSource, context.Settings, sink);
        CheckResultFits(query, sink);
        CheckNoCycle(query, sink);
        await TopicPlanner.DescribeInputsAsync(query, context.Cluster, context.Cancellation);
        await TopicPlanner.DescribeAsync(sink, context.Cluster, context.Cancellation);
        var id = RequestedId(WithClause.Of(insert), context.Catalog) ?? context.NextQueryId("INSERTQUERY");
        return new($"Created the query {id}.")
        {
            Change = new() { Query = Define(new(id, QueryKind.InsertInto, insert.Text, sink, query.Sources), context) },
            SchemasToRegister = await SchemaPlanner.PlanSourceAsync(sink, context),
            TopicsRead = query.Topics,
            TopicsWritten = [sink.Topic],
        };
    }

    private static QueryDefinition Define(QueryDefinition query, PlanningContext context) => query with
    {
        // A type that the text does not mention cannot affect the query.
        Types = context.Catalog.Types.Where(type => query.StatementText.Contains(type.Key, StringComparison.OrdinalIgnoreCase)).ToDictionary(),
        Settings = context.Settings.Overrides,
        PlanVersion = context.Catalog.Queries.GetValueOrDefault(query.Id)?.PlanVersion
            ?? QueryDefinition.CurrentPlanVersion,
    };

    private static SourceDefinition DefineSink(CreateAsSelect create, QueryPlan query, WithClause with, PlanningContext context)
    {
        var existing = context.Catalog.Sources.GetValueOrDefault(create.Name);
        var first = query.Sources[0];
        var formats = new FormatPlanner(with, context.Settings);
        var hasKey = query.Columns.Any(column => column.Role == ColumnRole.Key);
        var keyFormat = formats.Key(hasKey && first.KeyFormat.Name == "NONE" ? null : first.KeyFormat);
        if (!hasKey && create.Query.PartitionBy.Count > 0)
        {
            if (formats.NamesKeyFormat && keyFormat.Name != "NONE")
                throw new SqlException("PARTITION BY NULL removes the key, so the key format must be NONE. Set only VALUE_FORMAT.");
            keyFormat = new FormatSpec("NONE");
        }

        var valueFormat = formats.Wrap(formats.Value(first.ValueFormat), query.Columns.Count(column => column.Role == ColumnRole.Value));
        var topic = with.Topic(existing?.Topic ?? context.Settings[SqlSettings.OutputTopicPrefix] + create.Name);
        return new(create.Name, create.Kind, query.Columns, topic, keyFormat, valueFormat)
        {
            Window = query.ResultWindow,
            Timestamp = with.Timestamp(),
            IsDerived = true,
            StatementText = create.Text,
        };
    }

    private static void CheckNoCycle(QueryPlan query, SourceDefinition sink)
    {
        if (query.Topics.Contains(sink.Topic))
            throw new SqlException($"The query would read its own results from the topic '{sink.Topic}' without end. Write to another topic.");
    }

    private static void CheckResultFits(QueryPlan query, SourceDefinition sink)
    {
        if (query.ResultKind != SourceKind.Stream)
            throw new SqlException($"The result of this query is a table, which cannot be inserted into the {sink}. Use CREATE TABLE with AS SELECT.");
        if (query.ResultWindow != sink.Window)
            throw new SqlException($"The keys of this query and of the {sink} have different windows. Insert into a stream with the same window.");
        Column[] expected = [.. sink.KeyColumns, .. sink.ValueColumns];
        if (!query.Columns.SequenceEqual(expected))
        {
            throw new SqlException(
                $"The query selects {ColumnText.Of(query.Columns)}, but the {sink} has {ColumnText.Of(expected)}. Use AS and CAST to match its columns.");
        }
    }

    /// <summary>A replacement keeps the id, and so the offsets and the state, of the query that it replaces.</summary>
    private static QueryDefinition? FindReplacedQuery(SourceDefinition sink, QueryPlan replacement, SqlCatalog catalog)
    {
        if (!catalog.Sources.TryGetValue(sink.Name, out var existing))
            return null;
        SourceRules.CheckReplacement(existing, sink);
        if (catalog.CreatorOf(sink.Name) is not { } running)
            return null;
        if (replacement.ObstacleToReplacing(QueryPlan.Of(running)) is { } obstacle)
            throw new SqlException($"The query {running.Id} cannot be replaced, because {obstacle}. Drop the {existing} and create it again.");
        return running;
    }

    private static string? RequestedId(WithClause with, SqlCatalog catalog)
    {
        if (with["QUERY_ID"]?.ToUpperInvariant() is not { } id)
            return null;
        string[] generated = ["CSAS_", "CTAS_", "CST_", "INSERTQUERY_", "TRANSIENT_"];
        if (id.Length is 0 or > MaxQueryIdLength || id == "ALL" || !id.All(character => char.IsAsciiLetterOrDigit(character) || character == '_'))
            throw with.Invalid("QUERY_ID", $"at most {MaxQueryIdLength} ASCII letters, digits and underscores, and not ALL");
        if (generated.Any(prefix => id.StartsWith(prefix, StringComparison.Ordinal)))
            throw with.Invalid("QUERY_ID", $"an id that does not start with {string.Join(", ", generated)}");
        if (catalog.Queries.ContainsKey(id))
            throw new SqlException($"A query with the id {id} already exists. Choose another QUERY_ID.", with.PositionOf("QUERY_ID"));
        return id;
    }
}
