using Platform.Client.Network;
using Platform.Cluster.Raft;

namespace Platform.Broker.Quorum;

/// <summary>An active controller other than this node.</summary>
/// <param name="Server">The controller that named it.</param>
/// <param name="LeaderId">Its node id.</param>
/// <param name="Epoch">Its quorum epoch.</param>
internal sealed record OtherLeader(HostAndPort Server, int LeaderId, int Epoch);

/// <summary>Asks the controllers in a node's config for their leader. A recovered node is the only voter and contacts no other controller,
/// so it would not notice that the cluster already has a quorum (ADR 34).</summary>
internal sealed class OtherQuorumCheck(int nodeId, string clusterId, IReadOnlyList<HostAndPort> servers, ClientOptions options)
{
    /// <summary>The leaders that the reachable controllers of this cluster know.</summary>
    public async Task<List<OtherLeader>> FindAsync(CancellationToken cancellation)
    {
        var leaders = await Task.WhenAll(servers.Where(static server => server.Port > 0).Select(server => AskAsync(server, cancellation)));
        return [.. leaders.OfType<OtherLeader>()];
    }

    private async Task<OtherLeader?> AskAsync(HostAndPort server, CancellationToken cancellation)
    {
        try
        {
            using var connection = await BrokerConnection.ConnectAsync(new BrokerEndpoint(server.Host, server.Port), options, cancellation);
            if (await ReplicaProbe.AskAsync(connection, clusterId, ReplicaKey.Of(ReplicaProbe.AnyVoter), cancellation) is not { } state)
                return null;
            return state.LeaderId < 0 || state.LeaderId == nodeId ? null : new OtherLeader(server, state.LeaderId, state.LeaderEpoch);
        }
        catch (KafkaException)
        {
            return null;
        }
    }
}
