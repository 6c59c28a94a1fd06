using System.Net;
using Platform.Client.Consuming;
using Platform.Client.Network;
using Platform.Client.Producing;
using Platform.Streams.Runtime;
using Platform.Streams.Storage;
using Platform.Streams.Topologies;

namespace Platform.Streams;

/// <summary>What a failure can do to the results.</summary>
public enum ProcessingGuarantee
{
    /// <summary>The records since the last commit can be processed twice.</summary>
    AtLeastOnce,

    /// <summary>Results, state and input offsets are committed in one transaction. Consumers of the results must use <c>read_committed</c>.</summary>
    ExactlyOnce,
}

/// <summary>How tasks are assigned to the instances of an application.</summary>
public enum StreamsGroupProtocol
{
    /// <summary>A streams group if the cluster supports it, and otherwise a classic group.</summary>
    Automatic,

    /// <summary>A streams group (KIP-1071), in which the broker assigns active, standby and warm-up tasks.</summary>
    Streams,

    /// <summary>A classic consumer group, without standby tasks.</summary>
    Classic,
}

/// <summary>The facts that were recorded when an application was created.</summary>
/// <param name="Offsets">Where the partitions of its streams start.</param>
/// <param name="PositionTopicId">The id of its position topic, or null if it had none.</param>
internal sealed record AppOrigin(IReadOnlyDictionary<TopicPartition, long> Offsets, string? PositionTopicId);

/// <summary>The configuration of a <see cref="StreamApp"/>.</summary>
public sealed record StreamsOptions
{
    /// <summary>The bootstrap servers, security settings and logger of all clients.</summary>
    public ClientOptions Client { get; init; } = new();

    /// <summary><c>processing.guarantee</c>.</summary>
    public ProcessingGuarantee ProcessingGuarantee { get; init; }

    /// <summary><c>state.dir</c>: holds the local copies of the stores. Instances on one machine may share it.</summary>
    public string StateDirectory { get; init; } = Path.Combine(
        Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify), "platform-streams");

    /// <summary><c>commit.interval.ms</c>. Null means 1 second, or 100 ms with exactly-once processing.</summary>
    public TimeSpan? CommitInterval { get; init; }

    /// <summary><c>statestore.cache.max.bytes</c>: the estimated memory for cached rows. With 0, tables send every update instead of the last one
    /// of each key before a commit.</summary>
    public long CacheBytes { get; init; } = 64 << 20;

    /// <summary><c>num.stream.threads</c>: how many tasks can process records at the same time.</summary>
    public int Threads { get; init; } = 1;

    /// <summary><c>num.standby.replicas</c>. It is a config of the group, so setting it requires the ALTER_CONFIGS permission. Null leaves
    /// it unchanged.</summary>
    public int? StandbyReplicas { get; init; }

    /// <summary><c>auto.offset.reset</c> for streams without a committed offset. Tables always start at the earliest offset.</summary>
    public AutoOffsetReset AutoOffsetReset { get; init; } = AutoOffsetReset.Earliest;

    /// <summary><c>replication.factor</c> of the internal topics. -1 is the broker's default.</summary>
    public short ReplicationFactor { get; init; } = -1;

    /// <summary><c>group.protocol</c>.</summary>
    public StreamsGroupProtocol GroupProtocol { get; init; }

    /// <summary><c>application.server</c>: the address that <see cref="StreamApp.FindOwner"/> returns to other instances.</summary>
    public DnsEndPoint? ApplicationServer { get; init; }

    /// <summary>Windowed steps skip records that are further ahead of the wall clock, because one of them would close all windows.</summary>
    public TimeSpan MaxTimestampAhead { get; init; } = TimeSpan.FromDays(1);

    /// <summary><c>max.task.idle.ms</c>: how long a join or merge waits for records of an input at its end.</summary>
    /// <remarks>With a negative value, a stream does not wait for a repartitioned table either.</remarks>
    public TimeSpan MaxTaskIdle { get; init; }

    /// <summary>Called for each input record that is skipped. An exception stops the application before the record is committed.</summary>
    public Action<SkippedRecord>? OnSkippedRecord { get; init; }

    /// <summary>Changes the options of the consumers, for example the fetch sizes or the session timeout of a classic group.</summary>
    public Func<ConsumerOptions, ConsumerOptions>? ConfigureConsumer { get; init; }

    /// <summary>Changes the options of the producers, for example the compression.</summary>
    public Func<ProducerOptions, ProducerOptions>? ConfigureProducer { get; init; }

    /// <summary>A directory that several applications share. It replaces <see cref="StateDirectory"/>.</summary>
    internal StateDirectory? SharedState { get; init; }

    /// <summary>The memory that several applications share. It lowers the sizes of fetches and caches.</summary>
    internal MemoryShares? SharedMemory { get; init; }

    /// <summary>Replaces <see cref="AutoOffsetReset"/>. With it, lost input stops a stateless topology too.</summary>
    internal AppOrigin? Origin { get; init; }

    /// <summary>
    /// Whether the first task of each subtopology reads all partitions, merged by timestamp. A key may then be in any
    /// partition. It needs an <see cref="Origin"/>.
    /// </summary>
    internal bool HasSingleTask { get; init; }

    /// <summary>The topics whose partitions a single task merges by record timestamp, not by event time.</summary>
    internal IReadOnlyCollection<string> TopicsInWriteOrder { get; init; } = [];

    /// <summary>The applications that write the sources. Windows and joins wait for their backlogs.</summary>
    internal UpstreamApps Upstream { get; init; } = UpstreamApps.None;

    /// <summary>Whether the stream-table join of another application reads the results.</summary>
    internal bool WritesLookupTable { get; init; }

    /// <summary>Further configs of the internal topics.</summary>
    internal IReadOnlyDictionary<string, string?> TopicConfigs { get; init; } = new Dictionary<string, string?>();

    /// <summary>A task yields to the next one after this many records, so that their event times stay close.</summary>
    internal int RecordsPerTurn { get; init; } = 1_000;

    /// <summary>Receives warnings about the input position, such as offsets that an operator has reset.</summary>
    internal Action<string>? OnWarning { get; init; }

    /// <summary>Further configs to set on the streams group before joining it.</summary>
    internal IReadOnlyDictionary<string, string> GroupConfigs { get; init; } = new Dictionary<string, string>();

    /// <summary>If set, a result that its topic would reject is skipped and reported here. Otherwise it stops the application.</summary>
    internal Action<SkippedRecord>? OnRejectedResult { get; init; }

    /// <summary>Creates an observer for an input partition on whose partitioning a stateful step relies. It gets the topic's partition count.</summary>
    internal Func<TopicPartition, int, RecordObserver>? WatchPartitioning { get; init; }

    /// <summary>Called on a worker's thread after each round of processing.</summary>
    internal Action<Operators.ProcessingCounters>? OnRound { get; init; }

    internal ErrorAdvice Advice { get; init; } = ErrorAdvice.ForApplications;

    internal bool IsExactlyOnce => ProcessingGuarantee == ProcessingGuarantee.ExactlyOnce;

    internal int CommitIntervalMs => (int?)CommitInterval?.TotalMilliseconds ?? (IsExactlyOnce ? 100 : 1_000);

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Threads, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(CacheBytes);
        ArgumentOutOfRangeException.ThrowIfNegative(StandbyReplicas ?? 0, nameof(StandbyReplicas));
        ArgumentOutOfRangeException.ThrowIfLessThan(CommitInterval ?? TimeSpan.Zero, TimeSpan.Zero, nameof(CommitInterval));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(CommitInterval ?? TimeSpan.Zero, TimeSpan.FromDays(1), nameof(CommitInterval));
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxTimestampAhead, TimeSpan.Zero);
    }

    /// <summary>The options of a consumer whose partitions and positions are set explicitly.</summary>
    internal ConsumerOptions ConsumerOptionsFor(string clientId)
    {
        var options = ConsumerOptions.From(Client) with
        {
            ClientId = clientId,
            IsolationLevel = IsolationLevel.ReadCommitted,
            // With its headers, a response still fits a pooled buffer of 8 MiB.
            FetchMaxBytes = (8 << 20) - (64 << 10),
            AllowAutoCreateTopics = false,
        };
        options = ConfigureConsumer?.Invoke(options) ?? options;
        return options with
        {
            GroupId = null,
            EnableAutoCommit = false,
            MaxPollRecords = int.MaxValue,
            MaxPollBytes = Math.Max(1, options.FetchMaxBytes),
            AutoOffsetReset = AutoOffsetReset.Earliest,
        };
    }
}
