using Platform.Serialization.Registry;
using Platform.Sql.Catalog;
using Platform.Sql.Planning.Statements;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Planning;

/// <summary>Checks the statements that change the catalog, and works out their effects without causing any.</summary>
internal static class StatementPlanner
{
    public static bool CanPlan(Statement statement) =>
        statement is CreateSource or CreateAsSelect or InsertInto or AlterSource or DropSource or CreateType or DropType or ControlQuery;

    /// <exception cref="SqlException">The statement cannot run. If the registry failed, the inner exception is a <see cref="RegistryException"/>.</exception>
    public static async Task<StatementPlan> PlanAsync(
        Statement statement, SqlCatalog catalog, SqlSettings settings, ISqlCluster cluster, CancellationToken cancellation)
    {
        var context = new PlanningContext(catalog, settings, cluster, cancellation);
        try
        {
            return statement switch
            {
                CreateSource create => await CreateSourcePlanner.PlanAsync(create, context),
                CreateAsSelect create => await PersistentQueryPlanner.PlanAsync(create, context),
                InsertInto insert => await PersistentQueryPlanner.PlanAsync(insert, context),
                AlterSource alter => await CreateSourcePlanner.PlanAsync(alter, context),
                DropSource drop => CatalogStatements.Plan(drop, catalog),
                CreateType create => CatalogStatements.Plan(create, catalog),
                DropType drop => CatalogStatements.Plan(drop, catalog),
                ControlQuery control => CatalogStatements.Plan(control, catalog),
                _ => throw new SqlException("This statement does not change streams, tables, types or queries, so it has no plan."),
            };
        }
        catch (SqlException error) when (error.Position.Line == 0)
        {
            throw new SqlException(error.Reason, statement.Position, error.InnerException);
        }
        catch (RegistryException error)
        {
            throw new SqlException($"A request to the schema registry failed: {error.Message}", statement.Position, error);
        }
    }

    /// <summary>Checks that the topics of a query exist, and that joined topics have the same number of partitions.</summary>
    public static Task CheckTopicsAsync(QueryPlan query, ISqlCluster cluster, CancellationToken cancellation) =>
        TopicPlanner.DescribeInputsAsync(query, cluster, cancellation);
}
