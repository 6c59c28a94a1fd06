using Platform.Cluster.Groups;
using Platform.Cluster.Tests.Coordination;

namespace Platform.Cluster.Tests.Groups;

/// <summary>A coordinator of groups whose log, timers and answers a test holds.</summary>
internal sealed class GroupTester : CoordinatorTester<GroupCoordinatorShard>
{
    private long _nextUuid;

    /// <summary>The topics that there are.</summary>
    public TestTopics Topics { get; }

    public GroupTester(
        GroupCoordinatorOptions? options = null, IEnumerable<CoordinatorRecord>? log = null, long nowMs = 1_000_000,
        TestTopics? topics = null)
        : base(nowMs)
    {
        Topics = topics ?? new TestTopics();
        Load(new GroupCoordinatorShard(options ?? new GroupCoordinatorOptions(), () => new Uuid(0, ++_nextUuid), Topics), log);
    }

    public void DeleteTopics(params string[] topics) =>
        LocateTopics((name, id) => topics.Contains(name) ? null : new TopicLocation(name, id));

    /// <summary>Topics were deleted, undeleted or purged.</summary>
    public void LocateTopics(LocateTopic locate) => Run(Shard.OnTopicsDeleted(locate, NowMs));

    /// <summary>A topic is deleted, and made anew with another id.</summary>
    public void ReplaceTopic(string topic, Uuid newId) =>
        LocateTopics((name, id) => name == topic && id != Uuid.Zero && id != newId ? null : new TopicLocation(name, id));

    /// <summary>A new coordinator that reads the log of this one.</summary>
    public GroupTester Failover() => new(null, Log, NowMs, Topics) { _nextUuid = _nextUuid };

    /// <summary>A new coordinator that reads the log after compaction: the last record of each key, tombstones included.</summary>
    public GroupTester FailoverAfterCompaction()
    {
        var compacted = Enumerable.Reverse(Log).DistinctBy(record => Convert.ToHexString(CoordinatorRecordCodec.EncodeKey(record))).Reverse();
        return new(null, [.. compacted], NowMs, Topics) { _nextUuid = _nextUuid };
    }
}
