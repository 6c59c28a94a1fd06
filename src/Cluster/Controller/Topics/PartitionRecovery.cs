using Platform.Cluster.Metadata;
using Replica = Platform.Protocol.Messages.DescribeDeletedReplicasResponse.Replica;

namespace Platform.Cluster.Controller;

/// <summary>
/// Chooses the leader and the ISR for each partition of a topic that is undeleted. The controller does not maintain the ISR of a deleted
/// topic, and brokers may have crashed or lost disks since, so it decides by the logs that the brokers report (ADR 32).
/// </summary>
internal sealed class PartitionRecovery
{
    private readonly ClusterImage _cluster;
    private readonly DeletedTopic _deleted;
    private readonly bool _isRenamed;
    private readonly bool _isForced;
    // Only reports of brokers that are active, in the epoch in which they reported, about this deletion.
    private readonly Dictionary<(int Broker, int Partition), Replica> _reported = [];
    private readonly List<PartitionRegistration> _partitions = [];
    private readonly List<MissedMarker> _markers = [];

    public PartitionRecovery(ClusterImage cluster, DeletedTopic deleted, List<UndeleteTopicRequest.ReplicaReport> reports, bool isRenamed, bool isForced)
    {
        _cluster = cluster;
        _deleted = deleted;
        _isRenamed = isRenamed;
        _isForced = isForced;
        reports.ForEach(Add);
    }

    /// <summary>The partitions after a successful <see cref="Run"/>.</summary>
    public IReadOnlyList<PartitionRegistration> Partitions => _partitions;

    /// <summary>The markers that the leaders must append.</summary>
    public IReadOnlyList<MissedMarker> MissedMarkers => _markers;

    /// <summary>Returns why the topic cannot be undeleted now, or null.</summary>
    public ApiError? Run()
    {
        foreach (var (number, before) in _deleted.Topic.Partitions.Index())
        {
            if (Recover(number, before) is { } error)
                return error;
        }
        return null;
    }

    private void Add(UndeleteTopicRequest.ReplicaReport report)
    {
        var response = new DescribeDeletedReplicasResponse();
        var reader = new ProtocolReader(report.Response);
        response.Read(ref reader, 0);
        if (_cluster.Broker(response.BrokerId) is not { IsActive: true } broker || broker.Epoch != response.BrokerEpoch)
            return;
        foreach (var topic in response.Topics.Where(topic => topic.TopicId == _deleted.Topic.Id && topic.DeletionOffset == _deleted.DeletionOffset))
        {
            foreach (var replica in topic.Replicas)
                _reported[(broker.Id, replica.PartitionIndex)] = replica;
        }
    }

    private ApiError? Recover(int number, PartitionRegistration before)
    {
        var available = before.Replicas.Where(broker => _reported.ContainsKey((broker, number)))
            .Select(broker => new ReportedReplica(broker, _reported[(broker, number)])).ToList();
        var candidates = LeaderCandidates(before);
        // The ISR and the eligible leader replicas had every committed record. A complete log still has them.
        var safe = available.FindAll(replica => replica.Log.IsComplete
            && (before.Isr.Contains(replica.Broker) || before.EligibleLeaderReplicas.Contains(replica.Broker)));
        if (safe.Count == 0 && CheckWithoutSafeReplica(number, candidates, available) is { } unavailable)
            return unavailable;

        var leader = safe.Count > 0
            ? safe.MaxBy(replica => (replica.Broker == before.Leader, replica.Log.LogEndOffset))
            : available.MaxBy(static replica => (replica.Log.HasLog, replica.Log.LastEpoch, replica.Log.LogEndOffset));
        // A reassignment completes when the leader adds the last new replica to the ISR, so new replicas start outside of it.
        var inSync = available.Where(replica => replica == leader
            || (!before.AddingReplicas.Contains(replica.Broker) && (safe.Contains(replica) || HaveSameRecords(replica.Log, leader.Log)))).ToList();
        if (EndOpenTransactions(number, inSync) is { } open)
            return open;

        _partitions.Add(new PartitionRegistration
        {
            Replicas = before.Replicas,
            Directories = [.. before.Replicas.Select(broker => DirectoryOf(broker, number, before))],
            AddingReplicas = before.AddingReplicas,
            RemovingReplicas = before.RemovingReplicas,
            Isr = [.. inSync.Select(static replica => replica.Broker)],
            Leader = leader.Broker,
            // The epochs continue, so that replicas with divergent records truncate them as after any election.
            LeaderEpoch = before.LeaderEpoch + 1,
            PartitionEpoch = before.PartitionEpoch + 1,
        });
        return null;
    }

    // The replicas that could have been elected at the deletion.
    private static List<int> LeaderCandidates(PartitionRegistration before)
    {
        var candidates = before.Isr.Union(before.EligibleLeaderReplicas).Union(before.LastKnownElr).ToList();
        return candidates.Count > 0 ? candidates : [.. before.Replicas];
    }

    // Each candidate that has reported may have lost records in a crash. The longest log is the best one once all have reported.
    private ApiError? CheckWithoutSafeReplica(int number, List<int> candidates, List<ReportedReplica> available)
    {
        var partition = new TopicPartition(_deleted.Topic.Name, number);
        var missing = candidates.FindAll(broker => _cluster.Broker(broker) is not null && !_reported.ContainsKey((broker, number)));
        if (available.Count == 0)
        {
            var brokers = string.Join(", ", _deleted.Topic.Partitions[number].Replicas);
            return new ApiError(ErrorCode.BrokerNotAvailable, $"no replica of {partition} is available; start a broker that has one ({brokers}) and retry");
        }
        if (_isForced)
            return null;
        if (missing.Count > 0)
            return new ApiError(ErrorCode.EligibleLeadersNotAvailable,
                $"broker {missing[0]} may have records of {partition} that the available replicas lack; start it and retry, or force the undelete");
        if (!available.Exists(replica => replica.Log.HasLog && candidates.Contains(replica.Broker)))
            return new ApiError(ErrorCode.EligibleLeadersNotAvailable,
                $"the in-sync replicas of {partition} have lost their logs; force the undelete to continue with the remaining records");
        return null;
    }

    private static bool HaveSameRecords(Replica one, Replica other) =>
        one.HasLog && other.HasLog && one.LastEpoch == other.LastEpoch && one.LogEndOffset == other.LogEndOffset;

    private Uuid DirectoryOf(int broker, int number, PartitionRegistration before)
    {
        if (!_reported.TryGetValue((broker, number), out var replica))
            return before.DirectoryOf(broker);
        return replica.DirectoryId == Uuid.Zero ? NewPartition.DirectoryOf(_cluster, broker) : replica.DirectoryId;
    }

    // A follower may lack a marker that the leader has, and may be elected before it has fetched that marker.
    private ApiError? EndOpenTransactions(int number, List<ReportedReplica> inSync)
    {
        foreach (var open in inSync.SelectMany(static replica => replica.Log.OpenTransactions).DistinctBy(static open => (open.ProducerId, open.FirstOffset)))
        {
            var isCommitted = ResultOf(number, open) ?? (_isForced ? false : null);
            if (isCommitted is not null)
                _markers.Add(new MissedMarker(number, open.ProducerId, open.FirstOffset, isCommitted.Value));
            // The coordinator sends the markers of an ongoing transaction to the old name.
            else if (_isRenamed)
                return new ApiError(ErrorCode.ConcurrentTransactions,
                    $"producer {open.ProducerId} has an open transaction in {new TopicPartition(_deleted.Topic.Name, number)}; retry after it has ended or "
                    + "timed out, or force the undelete to abort its records in this topic");
        }
        return null;
    }

    // True for a commit, false for an abort, null for a transaction that has not ended.
    private bool? ResultOf(int number, DescribeDeletedReplicasResponse.OpenTransaction open)
    {
        // The topic may have been deleted again before a leader appended the markers of its previous undelete.
        foreach (var marker in _deleted.Topic.MissedMarkers)
        {
            if (marker.Partition == number && marker.ProducerId == open.ProducerId && marker.FirstOffset == open.FirstOffset)
                return marker.IsCommitted;
        }
        if (!_deleted.TransactionResults.TryGetValue((number, open.ProducerId), out var result))
            return null;
        // Markers have the epoch of their transaction or the next one (KIP-890). A higher epoch belongs to a later transaction.
        return result.IsCommitted && result.ProducerEpoch <= open.ProducerEpoch + 1;
    }

    private readonly record struct ReportedReplica(int Broker, Replica Log);
}
