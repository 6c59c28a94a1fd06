using Platform.Sql.Catalog;
using Platform.Sql.Planning.Queries;
using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Streams;

namespace Platform.Sql.Planning;

/// <summary>A pull query that reads the store of the persistent query that maintains a table.</summary>
internal sealed class TablePullQuery : ClientQuery
{
    private TablePullQuery(QueryPlan plan, QueryDefinition owner)
        : base(plan)
    {
        QueryId = owner.Id;

        // The store of a read-only table has the window inside its keys, so the key columns alone find nothing.
        if (owner is not { Kind: QueryKind.SourceTable, Sink.Window: not null })
            Keys = new KeyLookups(plan.Scope).Find(plan.Syntax.Where);
        var keyNames = owner.Sink.KeyColumns.Select(column => column.Name).ToHashSet();
        Columns = [.. plan.Columns.Select(column => keyNames.Contains(column.Name) || PseudoColumns.IsWindowBound(column.Name)
            ? column with { Role = ColumnRole.Key }
            : column)];
    }

    /// <summary>The persistent query whose store has the rows.</summary>
    public string QueryId { get; }

    /// <summary>The keys to look up, or null to scan all rows.</summary>
    public IReadOnlyList<SqlKey>? Keys { get; }

    public override IReadOnlyList<Column> Columns { get; }

    public static TablePullQuery Of(Query query, SourceDefinition table, SqlCatalog catalog, SqlSettings settings, ProcessingLog log)
    {
        var owner = catalog.CreatorOf(table.Name) ?? throw new SqlException(
            $"No query keeps the rows of the {table}, so a pull query cannot read them. "
            + $"Add EMIT CHANGES, use CREATE SOURCE TABLE, or query a copy from CREATE TABLE ... AS SELECT * FROM {Identifiers.Quote(table.Name)}.",
            query.From.Position);

        // A stored row holds the header columns among its values.
        var stored = table with { Columns = [.. table.Columns.Select(column => column.Role == ColumnRole.Headers ? new(column.Name, column.Type) : column)] };
        var pull = new TablePullQuery(QueryPlan.ForClient(query, (_, _) => stored, settings, log), owner);
        var mayScan = settings.IsEnabled(SqlSettings.TableScanEnabled)
            || (settings.IsEnabled(SqlSettings.RangeScanEnabled) && new KeyLookups(pull.Plan.Scope).IsRange(query.Where));
        if (pull.Keys is null && !mayScan)
        {
            throw new SqlException(
                $"This query needs a table scan. Compare each key column once with = or IN, or set '{SqlSettings.TableScanEnabled.Name}' to true.",
                query.Where?.Position ?? query.Position);
        }
        return pull;
    }

    /// <summary>Whether the rows of one key must be compared across partitions before they are filtered.</summary>
    public bool ComparesPartitions => Keys is not null && Plan.Sources[0].Window is null;

    /// <summary>Returns the result for a record of the store, or null if WHERE rejects it.</summary>
    public Value[]? RowOf(in StreamRecord<SqlKey, Value[]> record)
    {
        var row = Plan.Scope.Sources[0].RowOf(record.Key, record.Value, new(record.Timestamp));
        return Plan.Where?.Invoke(row) == false ? null : Plan.Projection.Evaluate(row);
    }
}
