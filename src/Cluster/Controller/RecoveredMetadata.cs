using Platform.Cluster.Metadata;
using Platform.Cluster.Raft;

namespace Platform.Cluster.Controller;

/// <summary>The snapshot that a recovered quorum starts from (ADR 34). The lost controllers may have issued offsets, epochs and producer ids
/// that the surviving metadata does not show, so every counter skips a range that they cannot have reached.</summary>
/// <param name="image">The surviving metadata.</param>
/// <param name="highestEpoch">The highest quorum epoch that the surviving node has seen.</param>
/// <param name="now">The time of the recovery.</param>
public sealed class RecoveredMetadata(MetadataImage image, int highestEpoch, DateTimeOffset now)
{
    /// <summary>The least that quorum epochs, leader epochs and partition epochs advance.</summary>
    public const int EpochGap = 100_000;

    /// <summary>The least that offsets and producer ids advance. A broker epoch is an offset.</summary>
    public const long IdGap = 1_000_000_000;

    private const long IdsPerSecond = 100_000;

    // A clock that is decades ahead must not use up the epochs.
    private const int MaxClockSeconds = int.MaxValue / 2;

    private static readonly DateTimeOffset ClockOrigin = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    // The counters also rise with the clock. A second recovery from the same old metadata therefore supersedes the first one.
    private readonly int _clockSeconds = (int)Math.Clamp((now - ClockOrigin).TotalSeconds, 0, MaxClockSeconds);

    /// <summary>The id of the snapshot. It is beyond the log of every other node, so each of them replaces its log with the snapshot.</summary>
    public OffsetAndEpoch SnapshotId => new(AdvanceId(image.Offset + 1), AdvanceEpoch(Math.Max(highestEpoch, image.Epoch)));

    /// <summary>True if a recovery lies between two quorum epochs. No node misses that many elections.</summary>
    public static bool IsRecoveryBetween(int earlierEpoch, int laterEpoch) => laterEpoch - earlierEpoch >= EpochGap / 2;

    /// <summary>The records of the snapshot. Controllers are left out, because each one registers again when it starts.</summary>
    public IEnumerable<IMetadataRecord> Records()
    {
        var recovered = image with { ProducerIds = new ProducerIdsImage(AdvanceId(image.ProducerIds.NextProducerId)) };
        foreach (var record in recovered.ToRecords().Where(static record => record is not RegisterControllerRecord))
        {
            if (record is RegisterBrokerRecord broker)
                broker.Fenced = true;
            // The partitions of deleted topics advance too: the lost controllers may have undeleted them.
            var unwrapped = HiddenRecords.Unwrap(record);
            if (unwrapped is PartitionRecord partition)
                TakeOffline(partition);
            yield return unwrapped == record ? record : HiddenRecords.Wrap(unwrapped);
        }
    }

    private void TakeOffline(PartitionRecord partition)
    {
        // With eligible leader replicas, the first ISR member that returns after a clean shutdown is elected. If the brokers were fenced
        // one by one instead, the partition would wait for the last one, which may be among the lost nodes.
        if (image.Features.LevelOf(EligibleLeaderReplicasVersion.FeatureName) > 0 && partition.Isr.Count > 0)
        {
            partition.EligibleLeaderReplicas = [.. partition.Isr.Union(partition.EligibleLeaderReplicas ?? [])];
            partition.LastKnownElr = [partition.Leader == PartitionRegistration.NoLeader ? partition.Isr[0] : partition.Leader];
            partition.Isr = [];
        }
        partition.Leader = PartitionRegistration.NoLeader;
        partition.LeaderEpoch = AdvanceEpoch(partition.LeaderEpoch);
        partition.PartitionEpoch = AdvanceEpoch(partition.PartitionEpoch);
    }

    private int AdvanceEpoch(int epoch) => Math.Max(checked(epoch + EpochGap), _clockSeconds);

    private long AdvanceId(long id) => Math.Max(checked(id + IdGap), _clockSeconds * IdsPerSecond);
}
