using Platform.Client;
using Platform.Client.Admin;

namespace Platform.Simulation.Nodes;

/// <summary>An operator who moves partitions to other nodes, two or three of them, whatever goes on.</summary>
internal sealed class SimMover
{
    private const int MinReplicas = 2;
    private readonly NodeCluster _cluster;
    private readonly SimClient _client;
    private readonly Random _random;
    private AdminClient? _admin;

    public SimMover(NodeCluster cluster)
    {
        (_cluster, _client) = (cluster, cluster.NewClient());
        _random = SimRandom.Stream(cluster.Seed, "mover");
        _client.Process.Run(() => _admin = new AdminClient(_client.Admin()));
    }

    /// <summary>Asks for one move; whether it is granted, and when it ends, is open.</summary>
    public void Move()
    {
        var partition = _cluster.AllPartitions[_random.Next(_cluster.AllPartitions.Count)];
        var replicas = NodeCluster.Ids.ToArray();
        _random.Shuffle(replicas);
        var count = _random.Next(MinReplicas, replicas.Length + 1);
        _client.Process.Run(() => _ = MoveAsync(partition, replicas[..count]));
    }

    private async Task MoveAsync(TopicPartition partition, IReadOnlyList<int> replicas)
    {
        try
        {
            var answers = await _admin!.AlterPartitionReassignmentsAsync(
                new Dictionary<TopicPartition, IReadOnlyList<int>?> { [partition] = replicas });
            if (answers is [{ Error: ErrorCode.None }])
                _cluster.Count(NodeHarm.Move);
        }
        catch (KafkaException)
        {
            // Nobody had time for it.
        }
    }
}
