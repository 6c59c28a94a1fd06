using Platform.Sql.Catalog;
using Platform.Sql.Formats;
using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Planning.Statements;

/// <summary>Plans CREATE STREAM and CREATE TABLE over a topic, and ALTER.</summary>
internal static class CreateSourcePlanner
{
    public static async Task<StatementPlan> PlanAsync(CreateSource create, PlanningContext context)
    {
        if (SourceRules.SkipIfExists(create.Name, create.Options, context.Catalog) is { } skipped)
            return skipped;
        var with = WithClause.Of(create);
        var source = await DefineAsync(create, with, context);
        SourceRules.Check(source);
        if (context.Catalog.Sources.TryGetValue(source.Name, out var existing))
        {
            if (context.Catalog.CreatorOf(source.Name) is { } creator)
                throw new SqlException($"The query {creator.Id} writes the {existing}. Replace it with AS SELECT, or terminate the query first.");
            SourceRules.CheckReplacement(existing, source);
        }

        var topic = await TopicPlanner.PlanSourceAsync(source, with, context);
        var query = source is { IsReadOnly: true, Kind: SourceKind.Table }
            ? new QueryDefinition(context.NextQueryId("CST", source.Name), QueryKind.SourceTable, create.Text, source, [source])
            {
                Settings = context.Settings.With(SqlSettings.AutoOffsetReset, "earliest").Overrides,
            }
            : null;
        return new($"{(existing is null ? "Created" : "Replaced")} the {source}.")
        {
            Change = new() { Source = source, Query = query },
            TopicsToCreate = topic is null ? [] : [topic],
            SchemasToRegister = await SchemaPlanner.PlanSourceAsync(source, context),
            TopicsRead = [source.Topic],
        };
    }

    public static async Task<StatementPlan> PlanAsync(AlterSource alter, PlanningContext context)
    {
        var existing = context.Catalog.GetSource(alter.Name, alter.Position);
        CatalogStatements.RequireKind(existing, alter.Kind, "ALTER");
        if (existing.IsReadOnly)
            throw new SqlException($"The {existing} is read-only and cannot be altered. Drop it and create it again.");
        if (existing.IsDerived)
            throw new SqlException($"A query defines the columns of the {existing}. Use CREATE OR REPLACE with AS SELECT to add a column.");
        if (alter.AddedColumns.FirstOrDefault(added => added.Column.Role != ColumnRole.Value) is { } other)
            throw new SqlException("ALTER can add only value columns. Drop the stream or table and create it again.", other.Position);
        if (!existing.ValueFormat.IsWrapped)
            throw new SqlException($"The values of the {existing} are not wrapped, so they cannot hold another column. Drop it and create it again.");

        var source = existing with { Columns = [.. existing.Columns, .. alter.AddedColumns.Select(added => added.Column)] };
        SourceRules.Check(source);
        return new($"Altered the {source}.")
        {
            Change = new() { Source = source },
            SchemasToRegister = await SchemaPlanner.PlanSourceAsync(source, context),
            TopicsRead = [source.Topic],
        };
    }

    private static async Task<SourceDefinition> DefineAsync(CreateSource create, WithClause with, PlanningContext context)
    {
        CheckDeclarations(create);
        var formats = new FormatPlanner(with, context.Settings);
        var keyFormat = formats.Key(inherited: null);
        var valueFormat = formats.Value(inherited: null);
        var topic = with.Topic(fallback: null);
        List<Column> declared = [.. create.Columns.Select(definition => definition.Column)];
        var keys = await InferAsync(declared, ColumnRole.Key, keyFormat, topic, context);
        var values = await InferAsync(declared, ColumnRole.Value, valueFormat, topic, context);
        List<Column> columns = [.. keys, .. declared, .. values];
        if (columns.Count == 0)
            throw new SqlException($"The statement declares no columns, and the format {valueFormat.Name} has no schema to infer them from. List the columns.");

        // Columns that were inferred from a record stay wrapped, whatever the default is.
        if (values.Count == 0 || with["WRAP_SINGLE_VALUE"] is not null)
            valueFormat = formats.Wrap(valueFormat, columns.Count(column => column.Role == ColumnRole.Value));
        return new(create.Name, create.Kind, columns, topic, keyFormat, valueFormat)
        {
            Window = with.Window(),
            Timestamp = with.Timestamp(),
            IsReadOnly = create.Options.IsReadOnlySource,
            StatementText = create.Text,
        };
    }

    /// <summary>Returns the key or value columns from the registry, or none if the statement declares them or the format has no schemas.</summary>
    private static async Task<IReadOnlyList<Column>> InferAsync(
        List<Column> declared, ColumnRole role, FormatSpec format, string topic, PlanningContext context)
    {
        var isKey = role == ColumnRole.Key;
        var part = isKey ? "key" : "value";
        if (declared.Any(column => column.Role == role))
        {
            if (format.SchemaId is not null)
                throw new SqlException($"{part.ToUpperInvariant()}_SCHEMA_ID defines the {part} columns, so the statement cannot declare them. Remove one.");
            return [];
        }
        if (!RowFormats.UsesRegistry(format.Name))
            return [];
        var columns = await RowFormats.InferColumnsAsync(format, topic, isKey, context.RegistryFor(format), context.Cancellation)
            ?? throw new SqlException(
                $"The registry has no subject '{RowFormats.SubjectOf(topic, isKey)}' to infer the {part} columns from. "
                + $"Declare the {part} columns, register a schema, or choose another {part} format.");
        return [.. columns.Select(column => column with { Role = role })];
    }

    private static void CheckDeclarations(CreateSource create)
    {
        var headerKeys = new HashSet<string?>();
        foreach (var (column, isPrimaryKey, position) in create.Columns)
        {
            var name = Identifiers.Quote(column.Name);
            if (column.Role == ColumnRole.Key && isPrimaryKey != (create.Kind == SourceKind.Table))
                throw new SqlException($"A stream has KEY columns, and a table has PRIMARY KEY columns. Change the declaration of {name}.", position);
            if (column.Role != ColumnRole.Headers)
                continue;
            var expected = column.HeaderKey is null ? HeaderColumns.AllHeadersType : SqlType.Bytes;
            if (column.Type != expected)
                throw new SqlException($"The header column {name} has the type {column.Type}. Declare it as {expected}.", position);
            if (!headerKeys.Add(column.HeaderKey) || (headerKeys.Count > 1 && headerKeys.Contains(null)))
                throw new SqlException($"The column {name} reads a header that another column already reads. Remove one of them.", position);
        }
    }
}
