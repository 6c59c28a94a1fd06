using Platform.Cluster.Replication;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Replication;

/// <content>The end of a leadership. It happens in memory, and overtakes role changes that wait for the disk.</content>
internal sealed partial class Partition
{
    // The metadata has ended this broker's leadership in all lower epochs. Changed under the partition's lock.
    private volatile int _minLeaderEpoch = int.MinValue;

    /// <summary>True if the metadata has taken the replica from this broker.</summary>
    public bool IsRemoved => _minLeaderEpoch == int.MaxValue;

    /// <summary>True if it is too late to lead in an epoch.</summary>
    public bool HasResigned(int leaderEpoch) => leaderEpoch < _minLeaderEpoch;

    /// <summary>Stops leading in all epochs before that of another leader.</summary>
    public void Resign(int leaderId, int leaderEpoch) => Resign(leaderId, leaderEpoch, minLeaderEpoch: leaderEpoch);

    /// <summary>Stops leading a replica that is being removed.</summary>
    public void ResignPermanently() => Resign(leaderId: -1, LeaderEpoch, minLeaderEpoch: int.MaxValue);

    private void Resign(int leaderId, int leaderEpoch, int minLeaderEpoch)
    {
        lock (_lock)
        {
            _minLeaderEpoch = Math.Max(_minLeaderEpoch, minLeaderEpoch);
            if (!IsLeader)
                return;
            Follow(MetadataOfThePast.Is(leaderEpoch, Log.LatestEpoch) ? -1 : leaderId, leaderEpoch);
        }
        OnLeadershipEnded();
    }

    private void OnLeadershipEnded()
    {
        if (NodeWideScope.IsActive)
        {
            Background.Queue(context.Time, OnLeadershipEnded);
            return;
        }
        NotifyWatchers();
        if (Io.Directory.HasStalled && !IsLeader)
            Io.DrainAppends();
    }
}
