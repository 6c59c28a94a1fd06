using Platform.Client.Consuming.Assignors;

namespace Platform.Client.Consuming;

/// <summary>Where to begin when a partition has no committed offset, or the offset is gone.</summary>
public enum AutoOffsetReset
{
    /// <summary>At the end.</summary>
    Latest,
    /// <summary>At the start.</summary>
    Earliest,
    /// <summary>Nowhere: polling throws.</summary>
    None,
}

/// <summary>Which records of transactions are seen, with Kafka's numbers.</summary>
public enum IsolationLevel : sbyte
{
    /// <summary>All.</summary>
    ReadUncommitted = 0,
    /// <summary>Only those of committed transactions.</summary>
    ReadCommitted = 1,
}

/// <summary>Who hands out the partitions of a group.</summary>
public enum GroupProtocol
{
    /// <summary>One of its members, while all others wait.</summary>
    Classic,
    /// <summary>The broker, one partition after the other (KIP-848; Kafka 4.0 or later).</summary>
    Consumer,
}

/// <summary>Settings of a consumer, under Kafka's names. Times are in milliseconds, sizes in bytes.</summary>
public sealed record ConsumerOptions : ClientOptions
{
    /// <summary>Everything as Kafka has it.</summary>
    public ConsumerOptions()
    {
    }

    private ConsumerOptions(ClientOptions client)
        : base(client)
    {
    }

    /// <summary>What all clients share, as another one has it: the cluster, the way to it, who it is and its patience.</summary>
    public static ConsumerOptions From(ClientOptions client) => new(client);

    /// <summary><c>group.id</c>; needed to subscribe and to commit.</summary>
    public string? GroupId { get; init; }

    /// <summary><c>group.instance.id</c>: makes the member static, so that a restart moves no partitions
    /// (KIP-345).</summary>
    public string? GroupInstanceId { get; init; }

    /// <summary><c>group.protocol</c>.</summary>
    public GroupProtocol GroupProtocol { get; init; }

    /// <summary><c>group.remote.assignor</c>: how the broker hands partitions out; null leaves it to the group.</summary>
    public string? GroupRemoteAssignor { get; init; }

    /// <summary><c>partition.assignment.strategy</c>, the preferred one first. Cooperative only when all of them
    /// are.</summary>
    public IReadOnlyList<IPartitionAssignor> PartitionAssignmentStrategy { get; init; } =
        [PartitionAssignors.Range, PartitionAssignors.CooperativeSticky];

    /// <summary><c>session.timeout.ms</c>: silence after which the coordinator drops the member.</summary>
    public int SessionTimeoutMs { get; init; } = 45_000;

    /// <summary><c>heartbeat.interval.ms</c>.</summary>
    public int HeartbeatIntervalMs { get; init; } = 3_000;

    /// <summary><c>max.poll.interval.ms</c>: a member that does not poll for longer leaves its group.</summary>
    public int MaxPollIntervalMs { get; init; } = 300_000;

    /// <summary><c>enable.auto.commit</c>. Unlike in other clients it is off unless asked for.</summary>
    public bool EnableAutoCommit { get; init; }

    /// <summary><c>auto.commit.interval.ms</c>.</summary>
    public int AutoCommitIntervalMs { get; init; } = 5_000;

    /// <summary><c>auto.offset.reset</c>.</summary>
    public AutoOffsetReset AutoOffsetReset { get; init; } = AutoOffsetReset.Latest;

    /// <summary><c>isolation.level</c>.</summary>
    public IsolationLevel IsolationLevel { get; init; }

    /// <summary><c>max.poll.records</c>.</summary>
    public int MaxPollRecords { get; init; } = 500;

    /// <summary><c>fetch.min.bytes</c>.</summary>
    public int FetchMinBytes { get; init; } = 1;

    /// <summary><c>fetch.max.bytes</c>.</summary>
    public int FetchMaxBytes { get; init; } = 50 << 20;

    /// <summary><c>fetch.max.wait.ms</c>.</summary>
    public int FetchMaxWaitMs { get; init; } = 500;

    /// <summary><c>max.partition.fetch.bytes</c>.</summary>
    public int MaxPartitionFetchBytes { get; init; } = 1 << 20;

    /// <summary><c>check.crcs</c>.</summary>
    public bool CheckCrcs { get; init; } = true;

    /// <summary><c>client.rack</c>: lets brokers name a nearer replica to read from (KIP-392).</summary>
    public string ClientRack { get; init; } = "";

    /// <summary><c>allow.auto.create.topics</c>.</summary>
    public bool AllowAutoCreateTopics { get; init; } = true;

    /// <summary><c>exclude.internal.topics</c>: whether a pattern subscription leaves out topics such as <c>__consumer_offsets</c>.</summary>
    public bool ExcludeInternalTopics { get; init; } = true;

    /// <summary>Id of the static member whose place this one takes in a group of the consumer protocol. Its process may have gone without a word, and would
    /// hold the place until its session ends. Null for none.</summary>
    internal string? FormerMemberId { get; init; }

    /// <summary>A poll decompresses no further batch once its records occupy this much memory.</summary>
    internal long MaxPollBytes { get; init; } = long.MaxValue;

    /// <summary>Whether an offset that is out of range is an error, whatever <c>auto.offset.reset</c> says.</summary>
    internal bool FailsOutOfRange { get; init; }

    internal bool IsReadCommitted => IsolationLevel == IsolationLevel.ReadCommitted;

    internal bool IsCooperative => PartitionAssignmentStrategy.All(assignor => assignor.IsCooperative);
}
