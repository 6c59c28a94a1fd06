using Platform.Client.Network;
using Platform.Protocol.Messages;

namespace Platform.Operations.Copying;

internal readonly record struct ListedGroup(string Id, bool IsShareGroup)
{
    public bool HasMembers { get; init; }

    public static ListedGroup Of(string id, string protocolType, string state) =>
        new(id, protocolType == GroupDescription.Share) { HasMembers = state is not ("" or "Empty" or "Dead") };
}

/// <summary>
/// Lists groups and transactions completely. A broker lists only those that it coordinates at that moment, so a list
/// is valid only if each partition of the coordinators' topic had one leader throughout.
/// </summary>
/// <remarks>The methods throw a retriable <see cref="KafkaException"/> if a coordinator stays unavailable.</remarks>
internal sealed class Coordinators(AdminClient admin, Action<string> warn)
{
    private const string GroupsTopic = "__consumer_offsets";
    private const string TransactionsTopic = "__transaction_state";

    public Task<HashSet<ListedGroup>> ListGroupsAsync(CancellationToken cancellation) =>
        ListAsync<ListedGroup>(GroupsTopic, async (connection, token) =>
        {
            var response = await connection.SendAsync(new ListGroupsRequest(), default, token);
            KafkaException.ThrowIfError(response.ErrorCode, $"groups of {connection.Endpoint}");
            return response.Groups.Select(group => ListedGroup.Of(group.GroupId, group.ProtocolType, group.GroupState));
        }, cancellation);

    /// <summary>The transactional ids whose commit is decided, but whose markers are not all written.</summary>
    public Task<HashSet<string>> ListCommittingAsync(CancellationToken cancellation) =>
        ListAsync<string>(TransactionsTopic, async (connection, token) =>
        {
            if (!connection.Versions.Supports(ApiKey.ListTransactions))
                return [];
            var request = new ListTransactionsRequest { StateFilters = ["PrepareCommit"] };
            var response = await connection.SendAsync(request, default, token);
            KafkaException.ThrowIfError(response.ErrorCode, $"transactions of {connection.Endpoint}");
            return response.TransactionStates.Select(transaction => transaction.TransactionalId);
        }, cancellation);

    private Task<HashSet<T>> ListAsync<T>(
        string topic, Func<BrokerConnection, CancellationToken, Task<IEnumerable<T>>> list,
        CancellationToken cancellation) =>
        admin.Cluster.RetryAsync(async token =>
        {
            var leaders = await ConfirmLeadersAsync(topic, token);
            var items = new HashSet<T>();
            foreach (var broker in leaders.Select(leader => leader.Broker).Distinct())
            {
                var connection = await admin.Cluster.ConnectAsync(Destination.Node(broker), cancellation: token);
                items.UnionWith(await list(connection, token));
            }
            if (!leaders.SequenceEqual(await ConfirmLeadersAsync(topic, token)))
                throw KafkaException.For(ErrorCode.NotCoordinator, $"the leaders of {topic}");
            return items;
        }, cancellation);

    private async Task<List<(int Broker, int Epoch)>> ConfirmLeadersAsync(string topic, CancellationToken cancellation)
    {
        var described = (await admin.DescribeTopicsAsync([topic], cancellation))[0];
        if (described.Error == ErrorCode.TopicAuthorizationFailed)
        {
            warn($"cannot check that all coordinators are available; allow Describe on the topic {topic}. "
                + "Any topic or group that the principal cannot describe is also left out");
        }
        if (described.Error is ErrorCode.TopicAuthorizationFailed or ErrorCode.UnknownTopicOrPartition)
            return [.. (await admin.DescribeClusterAsync(cancellation)).Brokers.Select(one => (one.Id, -1)).Order()];
        KafkaException.ThrowIfError(described.Error, $"topic {topic}");
        // The lookup below would add its own timeout to that of the caller's retries.
        if (described.Partitions.FirstOrDefault(one => one.LeaderId < 0) is { } offline)
            throw KafkaException.For(ErrorCode.LeaderNotAvailable, $"{topic}-{offline.Index}");
        // Metadata can be outdated, but only a leader responds with an offset.
        var partitions = described.Partitions.Select(one => new TopicPartition(topic, one.Index)).Order().ToList();
        await admin.OffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
        var metadata = admin.Cluster.Metadata;
        return partitions.ConvertAll(partition => metadata.Partition(partition) is { LeaderId: >= 0 } state
            ? (state.LeaderId, state.LeaderEpoch)
            : throw KafkaException.For(ErrorCode.LeaderNotAvailable, $"{partition}"));
    }
}
