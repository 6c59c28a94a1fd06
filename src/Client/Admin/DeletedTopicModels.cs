namespace Platform.Client.Admin;

/// <summary>A deleted topic that can be undeleted.</summary>
/// <param name="Name">Name of the topic when it was deleted. Several deleted topics can have the same name.</param>
/// <param name="Id">Id of the topic.</param>
/// <param name="DeletedAt">When the topic was deleted.</param>
/// <param name="ExpiresAt">When the cluster purges the topic, unless a disk runs low earlier.</param>
/// <param name="DeletedBy">Principal that deleted the topic.</param>
/// <param name="Partitions">Number of partitions.</param>
/// <param name="ReplicationFactor">Replication factor.</param>
/// <param name="SizeBytes">Size of one replica without tiered segments; null while a partition has no available replica.</param>
/// <param name="Records">Offsets between the log start and the log end, summed over the partitions; null like the size.</param>
public sealed record DeletedTopicListing(
    string Name, Uuid Id, DateTimeOffset DeletedAt, DateTimeOffset ExpiresAt, string DeletedBy, int Partitions, int ReplicationFactor,
    long? SizeBytes, long? Records);

/// <summary>The deleted topics of a cluster.</summary>
/// <param name="Topics">The topics, the most recently deleted first.</param>
/// <param name="DisabledReason">Why deletions are permanent at present; null when they can be undone.</param>
public sealed record DeletedTopicList(IReadOnlyList<DeletedTopicListing> Topics, string? DisabledReason);

/// <summary>Options of <see cref="AdminClient.UndeleteTopicAsync"/>.</summary>
public sealed record UndeleteOptions
{
    /// <summary>Delete the topic that has the name now. That deletion can be undone too.</summary>
    public bool Replace { get; init; }

    /// <summary>Use the available replicas even if they may lack records, and abort the transactions that are still open in the topic.</summary>
    public bool Force { get; init; }
}
