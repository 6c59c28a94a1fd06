using Platform.Client.Network;
using Platform.Cluster.Raft;

namespace Platform.Broker.Quorum;

/// <summary>
/// AddRaftVoter: raft decides who gets a vote. Before that the node must answer where the others will look for it. Whoever is
/// not found there never votes, and counts for the majority all the same, so that the quorum may not survive the next
/// restart.
/// </summary>
/// <param name="controller">The quorum of this node.</param>
/// <param name="clusterId">Id of the cluster.</param>
/// <param name="limit">How long the node may take to answer. One that asks for its own vote does not fetch meanwhile.</param>
/// <param name="options">Settings of the connections.</param>
internal sealed class VoterAddition(ControllerLoop controller, string clusterId, TimeSpan limit, ClientOptions options)
{
    /// <summary>Answers the request.</summary>
    /// <exception cref="KafkaException">The node is stopping, or its queue is full.</exception>
    public async Task<AddRaftVoterResponse> RunAsync(AddRaftVoterRequest request) =>
        await controller.FindNewcomerAsync(request) is { } newcomer && await FindProblemAsync(newcomer) is { } problem
            ? problem : (AddRaftVoterResponse)await controller.HandleRequest(request);

    private async Task<AddRaftVoterResponse?> FindProblemAsync(Voter newcomer)
    {
        var place = new HostAndPort(newcomer.Host, newcomer.Port).ToString();
        using var late = new CancellationTokenSource(limit, options.TimeProvider);
        try
        {
            using var connection =
                await BrokerConnection.ConnectAsync(new BrokerEndpoint(newcomer.Host, newcomer.Port), options, late.Token);
            return await ReplicaProbe.IsAsync(connection, clusterId, newcomer.Key, late.Token) ? null
                : Refuse(ErrorCode.InvalidRequest,
                    $"the process at {place} is not node {newcomer.Id} with directory {newcomer.Key.DirectoryId}; specify that node's controller listener");
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnsupportedVersion)
        {
            return Refuse(ErrorCode.InvalidRequest,
                $"{place} is not a controller listener. A voter needs controller in its process.roles, and must be added with its controller listener");
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException)
        {
            var cause = error is KafkaException ? error.Message : $"no response within {limit.TotalMilliseconds:0} ms";
            return Refuse(ErrorCode.RequestTimedOut,
                $"node {newcomer.Id} is unreachable at {place}, and an unreachable voter could stall the quorum ({cause})");
        }
    }

    private static AddRaftVoterResponse Refuse(ErrorCode error, string message) => new() { ErrorCode = error, ErrorMessage = message };
}
