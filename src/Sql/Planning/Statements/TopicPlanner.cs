using Platform.Sql.Catalog;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Planning.Statements;

/// <summary>Checks the topics of a statement, and describes the one to create.</summary>
internal static class TopicPlanner
{
    /// <summary>Returns the topic to create, or null if it exists.</summary>
    public static async Task<SqlTopic?> PlanSourceAsync(SourceDefinition source, WithClause with, PlanningContext context)
    {
        if (await ExistsAsync(source, with, context))
            return null;
        if (source.IsReadOnly)
            throw new SqlException($"The topic '{source.Topic}' does not exist, and a read-only {source.Kind.ToString().ToLowerInvariant()} cannot create it.");
        var partitions = Partitions(with) ?? throw new SqlException(
            $"The topic '{source.Topic}' does not exist. Check its name, or add PARTITIONS to the WITH clause to create it.", with.PositionOf("KAFKA_TOPIC"));
        return new(source.Topic, partitions, Replicas(with), Retention(with)) { CleanupPolicy = CleanupPolicyOf(source, with) };
    }

    /// <summary>Returns the topic to create, or null if it exists. The topic takes its defaults from the first input.</summary>
    public static async Task<SqlTopic?> PlanSinkAsync(SourceDefinition sink, WithClause with, SqlTopic input, long? windowRetention, PlanningContext context)
    {
        if (await ExistsAsync(sink, with, context))
            return null;
        var retention = Retention(with) ?? input.RetentionMs;
        if (windowRetention is { } kept && retention != -1)
            retention = Math.Max(kept, retention ?? 0);
        return new(sink.Topic, Partitions(with) ?? input.Partitions, Replicas(with) ?? input.Replicas, retention)
        {
            CleanupPolicy = CleanupPolicyOf(sink, with),
        };
    }

    /// <summary>Checks the inputs of a query, and returns the topic of the first.</summary>
    public static async Task<SqlTopic> DescribeInputsAsync(QueryPlan query, ISqlCluster cluster, CancellationToken cancellation)
    {
        SqlTopic? first = null;
        SqlTopic? joined = null;
        foreach (var source in query.Sources)
        {
            var topic = await DescribeAsync(source, cluster, cancellation);
            first ??= topic;
            if (!query.MustBeCopartitioned(source))
                continue;
            joined ??= topic;
            if (topic.Partitions == joined.Partitions)
                continue;
            var remedy = source is { Kind: SourceKind.Stream, Window: null }
                ? $"To repartition the {source}, put its key column into COALESCE() in the ON clause."
                : $"Copy the {source} with CREATE ... WITH (PARTITIONS={joined.Partitions}) AS SELECT, "
                    + "and join the copy.";
            throw new SqlException($"Joined topics need the same number of partitions, but '{joined.Name}' has "
                + $"{joined.Partitions} and '{topic.Name}' has {topic.Partitions}. {remedy}");
        }
        return first!;
    }

    public static async Task<SqlTopic> DescribeAsync(SourceDefinition source, ISqlCluster cluster, CancellationToken cancellation) =>
        await cluster.DescribeTopicAsync(source.Topic, cancellation)
        ?? throw new SqlException($"The topic '{source.Topic}' of the {source} no longer exists. Create the topic again.");

    private static async Task<bool> ExistsAsync(SourceDefinition source, WithClause with, PlanningContext context)
    {
        if (source is { Kind: SourceKind.Table, Window: null } && Retention(with) is not null)
            throw new SqlException("A table without a window keeps its rows forever. Remove RETENTION_MS.", with.PositionOf("RETENTION_MS"));
        if (await context.Cluster.DescribeTopicAsync(source.Topic, context.Cancellation) is not { } topic)
            return false;
        RequireEqual("PARTITIONS", Partitions(with), topic.Partitions);
        RequireEqual("REPLICAS", Replicas(with), topic.Replicas);
        RequireEqual("RETENTION_MS", Retention(with), topic.RetentionMs);
        return true;

        void RequireEqual(string name, long? wanted, long? actual)
        {
            if (wanted is not null && actual is not null && wanted != actual)
                throw new SqlException($"The topic '{topic.Name}' already has {name}={actual}. Remove {name}, or use that value.", with.PositionOf(name));
        }
    }

    private static string CleanupPolicyOf(SourceDefinition source, WithClause with)
    {
        var tablePolicy = source.Window is null ? "compact" : "compact,delete";
        return with.Choice("CLEANUP_POLICY", "delete", "compact", "compact,delete") ?? (source.Kind == SourceKind.Table ? tablePolicy : "delete");
    }

    private static int? Partitions(WithClause with) => (int?)with.Number("PARTITIONS", 1, int.MaxValue);

    private static short? Replicas(WithClause with) => (short?)with.Number("REPLICAS", 1, short.MaxValue);

    private static long? Retention(WithClause with) => with.Number("RETENTION_MS", -1, long.MaxValue);
}
