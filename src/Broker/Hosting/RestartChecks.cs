using Platform.Broker.Quorum;
using Platform.Cluster.Replication;

namespace Platform.Broker.Hosting;

/// <summary>The two checks of a rolling restart: whether this node can stop, and whether it has caught up after its start.</summary>
internal sealed class RestartChecks(NodeParts node) : IDisposable
{
    private static readonly TimeSpan QuorumTimeout = TimeSpan.FromSeconds(3);

    // A connection of its own, so that probes never delay heartbeats. Most nodes are never probed.
    private readonly Lazy<ControllerChannel> _controller = new(() => QuorumSetup.Channel(node));

    /// <summary>Checks whether this node can stop.</summary>
    /// <exception cref="KafkaException">The active controller did not respond.</exception>
    public async Task<StopCheck> CanStopAsync()
    {
        var quorum = await DescribeQuorumAsync();
        return StopCheck.Of(node.NodeId, Partitions(node.Metadata.Image), quorum);
    }

    /// <summary>Names the replicas of this node that are not in sync; null if there are none.</summary>
    /// <exception cref="KafkaException">The active controller did not respond.</exception>
    public async Task<string?> WhyNotInSyncAsync()
    {
        if (node.Config.Node.IsBroker && WhyNotInSync(node.Metadata.Image, node.NodeId) is { } reason)
            return reason;
        if (!node.Config.Node.IsController)
            return null;
        var quorum = await DescribeQuorumAsync();
        var isLagging = quorum.Voters.Contains(node.NodeId) && !quorum.CaughtUp.Contains(node.NodeId);
        return isLagging ? "the controller has not caught up with the metadata log" : null;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_controller.IsValueCreated)
            _controller.Value.Dispose();
    }

    /// <summary>
    /// Skips offline partitions: their leader may be a node that starts only after this one is ready.
    /// Also skips replicas that a reassignment adds, because no partition depends on them yet.
    /// </summary>
    private static string? WhyNotInSync(MetadataImage image, int brokerId)
    {
        // Until the image shows the broker as active, its ISRs may date from before the restart.
        if (!image.Cluster.IsActive(brokerId))
            return "the broker is starting or fenced";
        var lagging = (
            from entry in image.Topics.AllPartitions()
            let partition = entry.Registration
            where partition.HasLeader && partition.Replicas.Contains(brokerId)
            where !partition.Isr.Contains(brokerId) && !partition.AddingReplicas.Contains(brokerId)
            select entry.Id.TopicPartition).ToList();
        return lagging.Count == 0 ? null : $"replicas outside the ISR: {lagging.Count}, such as {lagging[0]}";
    }

    private IEnumerable<PartitionIsr> Partitions(MetadataImage image)
    {
        var key = TopicConfigs.MinInSyncReplicas;
        var clusterDefault = node.EffectiveConfig()[BrokerConfigs.MinInSyncReplicas];
        foreach (var topic in image.Topics.ByName.Values)
        {
            var own = image.Configurations.OfTopic(topic.Name).GetValueOrDefault(key.Name);
            var minIsr = own is not null && key.Validate(own, out _) ? key.Parse(own) : clusterDefault;
            foreach (var (index, partition) in topic.Partitions.Index())
                yield return new PartitionIsr(topic.Name, index, partition.Replicas, partition.Isr, minIsr);
        }
    }

    private async Task<QuorumHealth> DescribeQuorumAsync()
    {
        using var timeout = new CancellationTokenSource(QuorumTimeout, node.Options.Time);
        DescribeQuorumResponse response;
        try
        {
            response = await _controller.Value.SendAsync(QuorumRequests.Describe(), cancellation: timeout.Token);
        }
        catch (OperationCanceledException error)
        {
            throw new KafkaException(ErrorCode.RequestTimedOut, $"the active controller did not respond within {QuorumTimeout.TotalSeconds} s", error);
        }
        if (response is not { ErrorCode: ErrorCode.None, Topics: [{ Partitions: [var quorum] }] })
            throw new KafkaException(response.ErrorCode);
        if (quorum.ErrorCode != ErrorCode.None)
            throw new KafkaException(quorum.ErrorCode);
        return QuorumHealth.Of(quorum.CurrentVoters.ConvertAll(voter => (voter.ReplicaId, voter.LastCaughtUpTimestamp)));
    }
}
