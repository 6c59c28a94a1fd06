namespace Platform.Broker.Lifecycle;

/// <summary>A replica that the metadata has taken from this broker.</summary>
internal sealed class RemovedReplica(TopicIdPartition id, ReplicaKey[] keys)
{
    public TopicIdPartition Id => id;

    public ReplicaKey[] Keys => keys;

    /// <summary>True if the broker hosted it until its removal. Only a task with its keys may read this.</summary>
    public bool WasHosted { get; set; }
}
