using Platform.Cluster.Configuration;

namespace Platform.Operations.Balancing;

/// <summary>
/// The value of <c>platform.balancer.current.requests</c>. It is in the metadata, so the work outlives the process that
/// asked for it. The controller has validated the entries.
/// </summary>
internal sealed record BalancerRequests(string Value)
{
    public const string Rebalance = "rebalance";

    public static readonly BalancerRequests None = new("");

    public bool IsEmpty => Entries.Count == 0;

    public bool HasRebalance => Entries.Contains(Rebalance);

    public IEnumerable<(string Entry, int Broker)> Drains =>
        from entry in Entries
        let parts = entry.Split(':')
        where parts[0] == "drain"
        select (entry, Number(parts[1]));

    public IEnumerable<(string Entry, TopicPartition Partition, int[] Replicas)> Reassignments =>
        from entry in Entries
        let parts = entry.Split(':')
        where parts[0] == "reassign"
        select (entry, new TopicPartition(parts[1], Number(parts[2])), Array.ConvertAll(parts[3].Split('.'), Number));

    private IReadOnlyList<string> Entries =>
        Value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    public static string DrainOf(int broker) => $"drain:{broker}";

    public static string ReassignmentOf(TopicPartition partition, IEnumerable<int> replicas) =>
        $"reassign:{partition.Topic}:{partition.Partition}:{string.Join('.', replicas)}";

    /// <summary>The controller changes the list, so concurrent callers do not overwrite each other.</summary>
    public static Task AlterAsync(
        AdminClient admin, AlterConfigOperation operation, IEnumerable<string> entries, CancellationToken cancellation)
    {
        var changes = new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ConfigResource.BrokerDefaults] = [new(BrokerConfigs.BalancerRequests.Name, operation, string.Join(',', entries))],
        };
        return admin.IncrementalAlterConfigsAsync(changes, cancellation: cancellation).ThrowIfAnyFailed();
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
