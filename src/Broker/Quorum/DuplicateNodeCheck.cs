using Platform.Client.Network;
using Platform.Cluster.Raft;

namespace Platform.Broker.Quorum;

/// <summary>
/// Asks who answers where this node's entry among the voters points to. Fixed voters have no directory ids (KIP-853), so that the
/// leader takes a second process with the id of a voter for that voter: a majority could then hold records that the real
/// one never had. Where another process answers to this node's id, this one must not take part.
/// </summary>
/// <param name="self">This replica.</param>
/// <param name="clusterId">Id of the cluster.</param>
/// <param name="find">This node's entry among the voters, as it is known now; null while it has none.</param>
/// <param name="options">Settings of the connections.</param>
internal sealed class DuplicateNodeCheck(ReplicaKey self, string clusterId, Func<Voter?> find, ClientOptions options)
{
    /// <summary>How long to wait before asking again when nobody answered.</summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private enum Answer
    {
        Nobody,
        This,
        Another,
    }

    /// <summary>Asks once.</summary>
    /// <returns>What is wrong and what to do, or null when no other process answered to this node's id.</returns>
    public async Task<string?> FindOtherAsync(CancellationToken cancellation) =>
        find() is { Port: > 0 } entry && await AskAsync(entry, cancellation) == Answer.Another ? Explain(entry) : null;

    /// <summary>Asks until somebody answers: whose place this node took by mistake may start later.</summary>
    /// <returns>What is wrong and what to do, or null when the entry leads to this very process.</returns>
    public async Task<string?> WatchAsync(CancellationToken cancellation)
    {
        while (true)
        {
            var entry = find();
            var answer = entry is { Port: > 0 } ? await AskAsync(entry, cancellation) : Answer.Nobody;
            if (answer != Answer.Nobody)
                return answer == Answer.Another ? Explain(entry!) : null;
            await Task.Delay(Interval, options.TimeProvider, cancellation);
        }
    }

    private async Task<Answer> AskAsync(Voter entry, CancellationToken cancellation)
    {
        try
        {
            using var connection =
                await BrokerConnection.ConnectAsync(new BrokerEndpoint(entry.Host, entry.Port), options, cancellation);
            if (await ReplicaProbe.IsAsync(connection, clusterId, self, cancellation))
                return Answer.This;
            // A node with another id, where an address was given away or the name is old, takes nobody's place.
            return await ReplicaProbe.IsAsync(connection, clusterId, ReplicaKey.Of(self.Id), cancellation)
                ? Answer.Another : Answer.Nobody;
        }
        catch (KafkaException)
        {
            return Answer.Nobody;
        }
    }

    private string Explain(Voter entry) =>
        $"node.id {self.Id} is already in use: another live process with this id responds at {new HostAndPort(entry.Host, entry.Port)}, the address of voter "
        + $"{self.Id}. Nothing was changed. Set node.id to this process's own entry in controller.quorum.voters. To replace the other process, stop it first";
}
