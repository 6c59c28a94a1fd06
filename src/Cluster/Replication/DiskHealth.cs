namespace Platform.Cluster.Replication;

/// <summary>The states of a log directory that has not failed, from the best to the worst.</summary>
public enum DiskHealth
{
    /// <summary>Calls complete.</summary>
    Healthy,
    /// <summary>A call has been in flight for a quarter of the stall timeout. The directory receives no leaderships.</summary>
    Unresponsive,
    /// <summary>Calls complete again after a stall, but not for long enough to trust the directory.</summary>
    Recovering,
    /// <summary>A call has been in flight for the stall timeout. Healthy replicas take over.</summary>
    Stalled,
}
