using Platform.Cluster.Coordination;
using Platform.Cluster.Groups.Classic;
using Platform.Cluster.Groups.Consumer;
using Platform.Cluster.Groups.Members;
using Platform.Cluster.Groups.Modern;
using Platform.Cluster.Groups.Offsets;
using Platform.Cluster.Groups.Rebalances;

namespace Platform.Cluster.Groups;

/// <summary>Everything that one shard knows: the groups of one partition and their offsets.</summary>
internal sealed class GroupShardState(GroupCoordinatorOptions options, Func<Uuid> newId, IGroupMetadata metadata)
{
    private readonly Dictionary<string, ClassicGroup> _groups = new(StringComparer.Ordinal);

    private readonly Dictionary<string, ModernGroup> _modern = new(StringComparer.Ordinal);
    private readonly Dictionary<string, RebalanceLog> _rebalances = new(StringComparer.Ordinal);

    public GroupCoordinatorOptions Options { get; } = options;

    public IGroupMetadata Metadata => metadata;

    /// <summary>What members of consumer groups read.</summary>
    public Subscriptions Subscriptions { get; } = new(metadata);

    public OffsetStore Offsets { get; } = new();

    /// <summary>The topics as they were when the offsets last followed a deletion or an undelete; null before.</summary>
    public LocateTopic? LastLocations { get; set; }

    /// <summary>Where to note why a group is rebalanced, and how.</summary>
    public RebalanceLog RebalancesOf(string groupId) =>
        _rebalances.TryGetValue(groupId, out var known) ? known : _rebalances[groupId] = new RebalanceLog();

    /// <summary>The newest rebalances of a group, the oldest first; none of one that is not there.</summary>
    public IEnumerable<Rebalance> NewestRebalancesOf(string groupId) => _rebalances.GetValueOrDefault(groupId)?.All ?? [];

    /// <summary>Forgets the rebalances of groups that are gone. One that changes its kind is gone for a moment, and keeps them.</summary>
    public void ForgetRebalances()
    {
        foreach (var gone in _rebalances.Keys.Where(id => !_groups.ContainsKey(id) && !_modern.ContainsKey(id)).ToList())
            _rebalances.Remove(gone);
    }

    public PendingOffsets PendingOffsets { get; } = new();

    /// <summary>Number of the record that is applied: of two commits the later one counts, also when it is part of a
    /// transaction that ends later still.</summary>
    public long Applied { get; set; }

    /// <summary>All groups, in the order of their ids: with hash order, answers would differ from run to run.</summary>
    public IEnumerable<ClassicGroup> Groups => _groups.Values.OrderBy(group => group.GroupId, StringComparer.Ordinal);

    /// <summary>The groups whose members the coordinator assigns itself, in the order of their ids.</summary>
    public IEnumerable<ModernGroup> ModernGroups => _modern.Values.OrderBy(group => group.GroupId, StringComparer.Ordinal);

    /// <summary>Ids of all groups of either kind.</summary>
    public IEnumerable<string> GroupIds => _groups.Keys.Concat(_modern.Keys).Order(StringComparer.Ordinal);

    public ClassicGroup? Find(string groupId) => _groups.GetValueOrDefault(groupId);

    public ModernGroup? FindModern(string groupId) => _modern.GetValueOrDefault(groupId);

    public ConsumerGroup? FindConsumer(string groupId) => FindModern(groupId) as ConsumerGroup;

    /// <summary>Everybody in a group of any kind; nobody in one that is not there.</summary>
    public IEnumerable<IGroupMember> MembersOf(string groupId) => Find(groupId)?.Members ?? FindModern(groupId)?.Members ?? Enumerable.Empty<IGroupMember>();

    /// <summary>A member of a group of any kind, or null.</summary>
    public IGroupMember? FindMember(string groupId, string memberId) =>
        (IGroupMember?)Find(groupId)?.Member(memberId) ?? FindModern(groupId)?.Member(memberId);

    /// <summary>What a client is told that asks for a group of a type which is none, or none of that type.</summary>
    public string WhyNot(string type, string groupId) => $"Group {groupId} {(GroupIds.Contains(groupId) ? $"is not a {type} group" : "not found")}.";

    /// <summary>Says whether a member has had this very partition since its epoch, so that it may commit offsets of it.</summary>
    public bool MayCommit(string groupId, string memberId, int epoch, TopicPartition partition, Uuid topicId) =>
        FindModern(groupId)?.MayCommit(memberId, epoch, partition, topicId != Uuid.Zero ? topicId : metadata.Find(partition.Topic)?.Id ?? Uuid.Zero) != false;

    public void PutModern(ModernGroup group) => _modern[group.GroupId] = group;

    public void RemoveModern(string groupId) => _modern.Remove(groupId);

    public ClassicGroup Create(string groupId, long nowMs)
    {
        var group = new ClassicGroup(groupId) { StateTimestampMs = nowMs };
        _groups[groupId] = group;
        return group;
    }

    public void Put(ClassicGroup group) => _groups[group.GroupId] = group;

    public void Remove(string groupId) => _groups.Remove(groupId);

    /// <summary>See <see cref="ICoordinatorShard.OnClockSet"/>.</summary>
    public void OnClockSet(long byMs, long nowMs)
    {
        Offsets.OnClockSet(byMs, nowMs);
        PendingOffsets.OnClockSet(byMs, nowMs);
        foreach (var group in _groups.Values)
            group.StateTimestampMs = group.StateTimestampMs is { } sinceMs ? Stamp.Carry(sinceMs, byMs, nowMs) : null;
        foreach (var member in _groups.Keys.Concat(_modern.Keys).SelectMany(MembersOf))
            member.Activity.OnClockSet(byMs, nowMs);
    }

    /// <summary>An id for a member: its name, a dash and a random id, as Java prints one.</summary>
    public string NewMemberId(string prefix)
    {
        var id = newId();
        var hex = $"{id.MostSignificantBits:x16}{id.LeastSignificantBits:x16}";
        return $"{prefix}-{hex[..8]}-{hex[8..12]}-{hex[12..16]}-{hex[16..20]}-{hex[20..]}";
    }
}
