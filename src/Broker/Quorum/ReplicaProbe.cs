using Platform.Client.Network;
using Platform.Cluster.Raft;

namespace Platform.Broker.Quorum;

/// <summary>Asks a controller who it is.</summary>
internal static class ReplicaProbe
{
    /// <summary>The voter id of a request that any controller accepts.</summary>
    public const int AnyVoter = -1;

    /// <summary>True when the replica answers: that node, and that directory unless the key has none.</summary>
    /// <exception cref="KafkaException">Nobody answers, or no controller.</exception>
    public static async Task<bool> IsAsync(BrokerConnection connection, string clusterId, ReplicaKey key, CancellationToken cancellation) =>
        await AskAsync(connection, clusterId, key, cancellation) is { ErrorCode: not ErrorCode.InvalidVoterKey };

    /// <summary>The controller's response, which names its leader; null if it belongs to another cluster or denies the request.</summary>
    // Epoch 0 is over in every quorum: the request changes nothing, and tells all the same whether it reached the right one.
    public static async Task<BeginQuorumEpochResponse.PartitionData?> AskAsync(
        BrokerConnection connection, string clusterId, ReplicaKey key, CancellationToken cancellation)
    {
        var partition = new BeginQuorumEpochRequest.PartitionData { VoterDirectoryId = key.DirectoryId, LeaderId = key.Id };
        var request = new BeginQuorumEpochRequest
        {
            ClusterId = clusterId,
            VoterId = key.Id,
            Topics = [new() { TopicName = MetadataPartition.TopicName, Partitions = [partition] }],
        };
        var response = await connection.SendAsync(request, default, cancellation);
        return response.Topics is [{ Partitions: [var state] }] ? state : null;
    }
}
