using Platform.Client.Network;

namespace Platform.Client.Producing;

/// <summary>Tracks whether one of the sends of a batch can still add it to the committed log.</summary>
internal sealed class SendHistory(KafkaCluster cluster, TopicPartition partition)
{
    /// <summary>The leader epoch of each send without a final response, oldest first.</summary>
    private readonly List<int> _openEpochs = [];

    public bool WasSent { get; private set; }

    /// <summary>False once each send has a final response, or went to a leader that has been replaced.</summary>
    public bool IsInFlight => _openEpochs.Exists(epoch => epoch < 0 || epoch >= LeaderEpoch);

    private int LeaderEpoch => cluster.Metadata.Partition(partition)?.LeaderEpoch ?? -1;

    public void OnSend()
    {
        WasSent = true;
        _openEpochs.Add(LeaderEpoch);
    }

    /// <summary>Records the response to the last send.</summary>
    public void OnResponse(ErrorCode error)
    {
        // With these errors, the leader has appended the batch, and its followers can still replicate it.
        if (error is not (ErrorCode.RequestTimedOut or ErrorCode.NotEnoughReplicasAfterAppend))
            _openEpochs.RemoveAt(_openEpochs.Count - 1);
    }
}
