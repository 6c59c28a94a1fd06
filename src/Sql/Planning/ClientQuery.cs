using Platform.Serialization.Registry;
using Platform.Sql.Catalog;
using Platform.Sql.Planning.Topologies;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Streams;

namespace Platform.Sql.Planning;

/// <summary>A row for a client. In a tombstone, only the key columns and window bounds have values.</summary>
internal readonly record struct ResultRow(Value[] Columns, bool IsTombstone);

/// <summary>A SELECT whose rows go to a client.</summary>
internal abstract class ClientQuery(QueryPlan plan)
{
    public QueryPlan Plan => plan;

    public virtual IReadOnlyList<Column> Columns => plan.Columns;

    /// <summary>The caller stops the query after this many rows, including tombstones.</summary>
    public int? Limit => plan.Syntax.Limit;
}

/// <summary>A push query, or a pull query over a stream.</summary>
internal sealed class StreamingQuery(QueryPlan plan, SqlSettings settings) : ClientQuery(plan)
{
    /// <summary>Whether the caller must read from the earliest offsets, and stop at the current end offsets.</summary>
    public bool IsPull => Plan.Syntax.Emit == EmitMode.None;

    public bool UsesStreamTime => Plan.Syntax.Window is not null || Plan.Joins.Any(join => join.Window is not null);

    public Topology BuildTopology(string applicationId, SchemaRegistryClient? registry, Action<ResultRow> onRow) =>
        QueryTopology.ForClient(Plan, settings, applicationId, registry, onRow);
}
