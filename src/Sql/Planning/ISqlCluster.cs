using Platform.Serialization.Registry;

namespace Platform.Sql.Planning;

/// <summary>A topic that exists, or one to create. A null replication factor or retention stands for the cluster's default.</summary>
internal sealed record SqlTopic(string Name, int Partitions, short? Replicas, long? RetentionMs)
{
    /// <summary>The <c>cleanup.policy</c> of a topic to create.</summary>
    public string CleanupPolicy { get; init; } = "delete";
}

/// <summary>The read-only view of a cluster that planning needs.</summary>
internal interface ISqlCluster
{
    /// <summary>Null if no schema registry is configured.</summary>
    SchemaRegistryClient? Registry { get; }

    /// <summary>Returns null if the topic does not exist.</summary>
    Task<SqlTopic?> DescribeTopicAsync(string name, CancellationToken cancellation);
}
