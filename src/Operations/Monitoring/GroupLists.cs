using Platform.Client.Metadata;
using Platform.Client.Network;
using Platform.Protocol.Messages;

namespace Platform.Operations.Monitoring;

/// <summary>
/// The groups of a cluster. Each broker lists those that it coordinates, so that all are asked, which tells as well who
/// does not answer: such a broker keeps its old list. Not thread-safe.
/// </summary>
internal sealed class GroupLists(KafkaCluster cluster, LimitedQuestions questions)
{
    private readonly HashSet<int> _listed = [];
    private Dictionary<int, IReadOnlyList<GroupListing>> _byBroker = [];

    /// <summary>Whether a broker has never responded with its groups.</summary>
    public bool IsIncomplete => !_listed.IsSupersetOf(_byBroker.Keys);

    /// <summary>Brokers that the cluster lists as alive and that did not answer.</summary>
    public IReadOnlySet<int> Silent { get; private set; } = new HashSet<int>();

    /// <summary>Those of <see cref="Silent"/> that did not respond the time before either. One timeout can be a pause of the dashboard itself.</summary>
    public IReadOnlySet<int> Unresponsive { get; private set; } = new HashSet<int>();

    /// <summary>Whether a broker has failed only once, so that the next request decides.</summary>
    public bool IsInDoubt => Silent.Count > Unresponsive.Count;

    /// <summary>All groups, ordered by id. What a broker says that answers counts more than what another said once.</summary>
    public IReadOnlyList<GroupListing> All { get; private set; } = [];

    /// <summary>Groups whose coordinator answers, ordered by id.</summary>
    public IReadOnlyList<GroupListing> Answering { get; private set; } = [];

    public async Task RefreshAsync(IReadOnlyList<BrokerInfo> brokers, CancellationToken cancellation)
    {
        var answers = await Task.WhenAll(brokers.Select(async broker => (broker.Id, List: await ListAsync(broker.Id, cancellation))));
        var silent = answers.Where(answer => answer.List is null).Select(answer => answer.Id).ToHashSet();
        var byBroker = answers.ToDictionary(answer => answer.Id, answer => Newest(_byBroker.GetValueOrDefault(answer.Id, []), answer.List));
        _listed.UnionWith(answers.Where(one => one.List is { ErrorCode: ErrorCode.None }).Select(one => one.Id));
        Unresponsive = silent.Intersect(Silent).ToHashSet();
        if (silent.SetEquals(Silent) && byBroker.SequenceEqual(_byBroker))
            return;
        (Silent, _byBroker) = (silent, byBroker);
        All = Ordered(_byBroker.OrderBy(broker => Silent.Contains(broker.Key)));
        Answering = Silent.Count == 0 ? All : Ordered(_byBroker.Where(broker => !Silent.Contains(broker.Key)));
    }

    // A list that says the same stays the same object: thousands of groups need not be ordered and kept again with every round.
    private static IReadOnlyList<GroupListing> Newest(IReadOnlyList<GroupListing> known, ListGroupsResponse? answer)
    {
        if (answer is not { ErrorCode: ErrorCode.None })
            return known;
        var told = answer.Groups.Select(static group => new GroupListing(group.GroupId, group.ProtocolType, group.GroupState, group.GroupType));
        return told.SequenceEqual(known) ? known : [.. told];
    }

    private Task<ListGroupsResponse?> ListAsync(int broker, CancellationToken cancellation) => questions.TryAsync(
        limited => cluster.SendAsync(new ListGroupsRequest(), Destination.Node(broker), default, limited).AsTask(), cancellation);

    private static IReadOnlyList<GroupListing> Ordered(IEnumerable<KeyValuePair<int, IReadOnlyList<GroupListing>>> lists) =>
        [.. lists.SelectMany(list => list.Value).DistinctBy(group => group.GroupId).OrderBy(group => group.GroupId, StringComparer.Ordinal)];
}
