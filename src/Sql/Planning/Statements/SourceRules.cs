using Platform.Sql.Catalog;
using Platform.Sql.Formats;
using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Planning.Statements;

/// <summary>The rules for every stream and table, and for replacing one.</summary>
internal static class SourceRules
{
    public static void Check(SourceDefinition source)
    {
        var names = new HashSet<string>();
        foreach (var column in source.Columns)
        {
            // SELECT * with PARTITION BY ROWTIME names the key after the pseudo column.
            if (PseudoColumns.IsReserved(column.Name) && !(source.IsDerived && column.Role == ColumnRole.Key))
                throw new SqlException($"{column.Name} is the name of a pseudo column. Give the column another name.");
            if (!names.Add(column.Name))
                throw new SqlException($"The {source} has two columns named {Identifiers.Quote(column.Name)}. Give one of them another name.");
        }
        foreach (var key in source.KeyColumns)
            SqlKey.CheckType(key.Type, default);
        if (source.Kind == SourceKind.Table && source.KeyColumns.Count == 0)
            throw new SqlException($"The {source} has no primary key. Declare a column with PRIMARY KEY.");

        RowFormats.Validate(source.KeyFormat, source.KeyColumns, isKey: true);
        RowFormats.Validate(source.ValueFormat, source.ValueColumns, isKey: false);
        EventTime.Of(source);
    }

    /// <summary>Applies IF NOT EXISTS and OR REPLACE. Returns a plan if the statement has nothing to do.</summary>
    public static StatementPlan? SkipIfExists(string name, CreateOptions options, SqlCatalog catalog)
    {
        var existing = catalog.Sources.GetValueOrDefault(name);
        if (options.OrReplace && (options.IsReadOnlySource || existing is { IsReadOnly: true }))
            throw new SqlException("CREATE OR REPLACE does not apply to read-only streams and tables. Use DROP and CREATE.");
        if (existing is null || options.OrReplace)
            return null;
        if (options.IfNotExists)
            return new($"The {existing} already exists, so nothing was created.");
        throw new SqlException($"The {existing} already exists. Drop it first, or use CREATE OR REPLACE or IF NOT EXISTS.");
    }

    /// <summary>Checks that the records of the existing source are still valid for its replacement.</summary>
    public static void CheckReplacement(SourceDefinition existing, SourceDefinition replacement)
    {
        if (ChangedPart(existing, replacement) is { } part)
            throw new SqlException($"The {part} of the {existing} cannot be changed. Drop it and create it again.");
    }

    private static string? ChangedPart(SourceDefinition old, SourceDefinition replacement)
    {
        if (old.Kind != replacement.Kind)
            return "kind";
        if (old.Topic != replacement.Topic)
            return "topic";
        if (old.KeyFormat with { SchemaId = null } != replacement.KeyFormat with { SchemaId = null })
            return "key format";
        if (old.ValueFormat with { SchemaId = null } != replacement.ValueFormat with { SchemaId = null })
            return "value format";
        if (old.Window != replacement.Window)
            return "window";
        if (old.Timestamp != replacement.Timestamp)
            return "timestamp column";
        if (!old.KeyColumns.SequenceEqual(replacement.KeyColumns))
            return "key columns";
        if (!StartsWith(replacement.ValueColumns, old.ValueColumns) || !StartsWith(replacement.HeaderColumns, old.HeaderColumns))
            return "names, types and order of the existing columns";
        return null;
    }

    private static bool StartsWith(IReadOnlyList<Column> columns, IReadOnlyList<Column> prefix) => columns.Take(prefix.Count).SequenceEqual(prefix);
}
