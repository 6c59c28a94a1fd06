using Platform.Serialization.Registry;
using Platform.Sql.Catalog;
using Platform.Sql.Formats;
using Platform.Sql.Types;

namespace Platform.Sql.Planning.Statements;

internal sealed record PlanningContext(SqlCatalog Catalog, SqlSettings Settings, ISqlCluster Cluster, CancellationToken Cancellation)
{
    private const int MaxNameInQueryId = 100;

    public SchemaRegistryClient RegistryFor(FormatSpec format) => Cluster.Registry
        ?? throw new SqlException($"The format {format.Name} needs a schema registry, but none is configured. Configure one, or use a format such as JSON.");

    /// <summary>Builds an id such as CSAS_ORDERS_7. It becomes a part of the names of internal topics.</summary>
    public string NextQueryId(string prefix, string? name = null)
    {
        if (name is not null)
            prefix += "_" + string.Concat(name.ToUpperInvariant().Take(MaxNameInQueryId).Select(c => SqlSetting.IsTopicCharacter(c) ? c : '_'));
        for (var number = Catalog.Sequence; ; number++)
        {
            var id = string.Create(CultureInfo.InvariantCulture, $"{prefix}_{number}");
            if (!Catalog.Queries.ContainsKey(id))
                return id;
        }
    }
}
