using System.Runtime.ExceptionServices;
using Platform.Client.Admin;
using Platform.Cluster.Metadata;

namespace Platform.Simulation.Nodes;

/// <summary>Three real nodes, from the disk to the frames, on simulated machines, with real clients; all from one
/// seed.</summary>
internal sealed class NodeCluster : IDisposable
{
    public const string ClusterId = "simulated-cluster-0001";
    public const string Orders = "orders", Transfers = "transfers", Accounts = "accounts", Wide = "wide";
    public const int Partitions = 2;
    private const string ShareState = "__share_group_state";
    private static readonly string[] InternalTopics = ["__consumer_offsets", "__transaction_state", ShareState];

    /// <summary>Topics that clients write to.</summary>
    public static readonly string[] Topics = [Orders, Transfers, Accounts];

    public static readonly int[] Ids = [1, 2, 3];
    private readonly List<SimMachine> _machines;
    private readonly SimClient _admin;
    private Exception? _failure;
    private int _clients = 100;

    public NodeCluster(
        ulong seed, NodeBug bug = NodeBug.None, int widePartitions = 0, bool hasDefaultTimeouts = false, Dictionary<string, string>? moreSettings = null)
    {
        Settings = Settings.Concat(moreSettings ?? []).ToDictionary();
        if (hasDefaultTimeouts)
            Settings = Settings.Where(static config => !config.Key.StartsWith("controller.") && !config.Key.StartsWith("broker.")).ToDictionary();
        (Seed, Bug, WidePartitions) = (seed, bug, widePartitions);
        PowerFails = bug != NodeBug.None || SimRandom.Stream(seed, "power").Chance(0.5);
        Scheduler = new SimScheduler(seed);
        Wire = new SimWire(Scheduler, seed);
        ClientClock = new SimClock(Scheduler, seed, "clients");
        Invariants = new NodeInvariants(this);
        _admin = NewClient();
        _machines = [.. Ids.Select(id => new SimMachine(this, id))];
        _machines.ForEach(static machine => machine.Start());
    }

    public ulong Seed { get; }

    /// <summary>A mistake made on purpose.</summary>
    public NodeBug Bug { get; }

    /// <summary>Partitions of <see cref="Wide"/>, most of which are quiet at any moment; 0 when there is no such topic.</summary>
    public int WidePartitions { get; }

    /// <summary>True when machines lose their power, too. Then topics have platform.flush.on.ack, since else a power cut may
    /// take what was acknowledged, as in Kafka; and a process that is killed loses nothing in either case.</summary>
    public bool PowerFails { get; }

    public SimScheduler Scheduler { get; }

    public SimWire Wire { get; }

    /// <summary>The clock of the machine that all clients run on.</summary>
    public SimClock ClientClock { get; }

    /// <summary>How often each kind of harm was done.</summary>
    public SortedDictionary<NodeHarm, int> Harms { get; } = [];

    public NodeInvariants Invariants { get; }

    /// <summary>Offset of the metadata when a disk was last lost.</summary>
    public long LastDiskLossOffset { get; set; } = -1;

    public IReadOnlyList<SimMachine> Machines => _machines;

    /// <summary>Settings of every node.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; } = new Dictionary<string, string>
    {
        ["controller.quorum.election.timeout.ms"] = "300",
        ["controller.quorum.election.backoff.max.ms"] = "100",
        ["controller.quorum.fetch.timeout.ms"] = "600",
        ["controller.quorum.request.timeout.ms"] = "500",
        ["controller.socket.timeout.ms"] = "3000",
        ["broker.heartbeat.interval.ms"] = "200",
        ["broker.session.timeout.ms"] = "1500",
        ["replica.lag.time.max.ms"] = "2000",
        ["replica.socket.timeout.ms"] = "2000",
        ["replica.fetch.backoff.ms"] = "100",
        ["group.initial.rebalance.delay.ms"] = "0",
        ["offsets.topic.num.partitions"] = "1",
        ["transaction.state.log.num.partitions"] = "1",
        ["share.coordinator.state.topic.num.partitions"] = "1",
        ["group.consumer.min.heartbeat.interval.ms"] = "200",
        ["group.consumer.heartbeat.interval.ms"] = "200",
        ["group.consumer.min.session.timeout.ms"] = "3000",
        ["group.consumer.session.timeout.ms"] = "3000",
        ["group.share.heartbeat.interval.ms"] = "200",
        ["group.share.session.timeout.ms"] = "3000",
        ["group.share.record.lock.duration.ms"] = "2000",
        ["group.streams.heartbeat.interval.ms"] = "200",
        ["group.streams.session.timeout.ms"] = "3000",
        ["group.streams.initial.rebalance.delay.ms"] = "500",
        ["group.streams.num.standby.replicas"] = "1",
        // Members die often, and no record may be given up for that.
        ["group.share.delivery.count.limit"] = "10",
        // More would be threads.
        ["num.recovery.threads.per.data.dir"] = "1",
        ["platform.log.dir.recovery.bytes"] = "20000",
        ["log.cleaner.backoff.ms"] = "500",
        ["log.retention.check.interval.ms"] = "1000",
    };

    private bool IsFlushedOnAck(string topic) => PowerFails && Bug != NodeBug.PageCacheIsTrusted
        && !(Bug == NodeBug.GroupStateIsNotFlushed && InternalTopics.Contains(topic));

    private bool IsElectedUncleanly(string topic) => Bug == NodeBug.ElectionIsUnclean
        || (Bug == NodeBug.CoordinatorIsElectedUncleanly && InternalTopics.Contains(topic));

    private bool IsShortened(string topic) => Bug == NodeBug.OffsetsAreDeleted && InternalTopics.Contains(topic);

    /// <summary>Every partition that there is, those of the brokers' own topics included.</summary>
    public IReadOnlyList<TopicPartition> AllPartitions =>
        [.. Topics.SelectMany(PartitionsOf), .. InternalTopics.SelectMany(static name => Numbered(name, 1)), .. Numbered(Wide, WidePartitions)];

    public static IEnumerable<TopicPartition> PartitionsOf(string topic) => Numbered(topic, Partitions);

    public static IEnumerable<TopicPartition> Numbered(string topic, int count) =>
        Enumerable.Range(0, count).Select(partition => new TopicPartition(topic, partition));

    /// <summary>The newest metadata that a node has.</summary>
    public MetadataImage Image => _machines.Select(static machine => machine.Node?.Image ?? MetadataImage.Empty)
        .MaxBy(static image => image.Offset)!;

    /// <summary>The node that leads a partition in the newest epoch.</summary>
    public SimMachine? LeaderOf(TopicPartition partition) => _machines
        .Where(machine => machine.Node?.Replicas?.Find(partition)?.IsLeader == true)
        .MaxBy(machine => machine.Node!.Replicas!.Find(partition)!.LeaderEpoch);

    public void Count(NodeHarm harm) => Harms[harm] = Harms.GetValueOrDefault(harm) + 1;

    /// <summary>Ends the nodes' meters, which would keep the whole run in memory. What the nodes hold can still be looked at.</summary>
    public void Dispose()
    {
        Scheduler.HasEnded = true;
        _machines.ForEach(static machine => machine.Node?.Forget());
    }

    public SimClient NewClient() => new(this, ++_clients);

    /// <summary>Makes the topics; returns when all nodes serve and have them.</summary>
    public void Found()
    {
        RunUntil(() => _machines.All(machine => machine.Node!.IsServing), 30_000, "all nodes serve");
        // Those of the brokers, too: made by the first client that needs them, they would be less safe.
        Await(async admin => await admin.CreateTopicsAsync(
            [.. Topics.Select(name => new NewTopic(name, Partitions, 3) { Configs = SettingsOf(name) }),
                .. InternalTopics.Select(name => new NewTopic(name, 1, 3) { Configs = SettingsOf(name) })]));
        if (WidePartitions > 0)
            Await(async admin => await admin.CreateTopicsAsync([new NewTopic(Wide, WidePartitions, 3) { Configs = SettingsOf(Wide) }]));
    }

    /// <summary>Settings of a group.</summary>
    public void Configure(string group, string setting, string value) => Await(async admin => await admin.IncrementalAlterConfigsAsync(
        new Dictionary<Client.Admin.ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [new(Client.Admin.ConfigResourceType.Group, group)] = [AlterConfig.Set(setting, value)],
        }));

    /// <summary>True for topics of which only the newest record of each key stays.</summary>
    public static bool IsCompacted(string topic) => topic == Accounts || (InternalTopics.Contains(topic) && topic != ShareState);

    /// <summary>True for topics of which neither retention nor compaction may take anything.</summary>
    public static bool IsKeptWhole(string topic) => topic is Orders or Transfers or Wide;

    // Segments are so small that many are closed, merged and deleted in a run.
    public Dictionary<string, string?> SettingsOf(string topic) => new()
    {
        ["min.insync.replicas"] = "2",
        ["platform.flush.on.ack"] = $"{IsFlushedOnAck(topic)}",
        ["unclean.leader.election.enable"] = $"{IsElectedUncleanly(topic)}",
        ["segment.bytes"] = "4000",
        ["file.delete.delay.ms"] = "500",
        ["retention.bytes"] = IsShortened(topic) ? "4000" : "-1",
        ["cleanup.policy"] = IsCompacted(topic) && !IsShortened(topic) ? "compact" : "delete",
        ["min.cleanable.dirty.ratio"] = "0.1",
    };

    public void RunFor(int ms)
    {
        for (var end = Scheduler.NowMs + ms; Scheduler.NowMs < end;)
            Step();
    }

    public void RunUntil(Func<bool> condition, int withinMs, string what)
    {
        for (var end = Scheduler.NowMs + withinMs; !condition(); Step())
            if (Scheduler.NowMs >= end)
                Fail($"not within {withinMs} virtual ms: {what}\n{Describe()}");
    }

    /// <summary>True when no partition moves any more, and all replicas are in sync and hold the same.</summary>
    public bool IsSettled() => _machines.TrueForAll(static machine => machine.Node is { IsServing: true, Replicas: not null })
        && Image.Topics.AllPartitions().All(partition => IsSettled(partition.Id.TopicPartition, partition.Registration));

    private bool IsSettled(TopicPartition id, PartitionRegistration registration) =>
        registration is { AddingReplicas.Count: 0, RemovingReplicas.Count: 0 } && registration.Isr.Count == registration.Replicas.Count
        && _machines.TrueForAll(machine => machine.Node!.Replicas!.Find(id) is { Log: var log } hosted
            ? registration.Replicas.Contains(machine.Id) && log.LastStableOffset == log.LogEndOffset && log.LogEndOffset == Invariants.Of(hosted).End
            : !registration.Replicas.Contains(machine.Id));

    private string Describe() => string.Join('\n', _machines.Select(machine => $"node {machine.Id}: "
        + $"{(machine.Process is null ? "down" : "up")}, {(machine.Node?.IsServing == true ? "serves" : "does not serve")}, "
        + $"{(machine.Node?.IsActiveController == true ? "active controller, " : "")}metadata {machine.Node?.Image.Offset}"))
        + '\n' + string.Join('\n',
        from machine in _machines
        from partition in machine.Node?.Replicas?.Partitions ?? []
        let log = partition.Log
        orderby partition.Id.TopicPartition.ToString(), machine.Id
        select $"{partition.Id.TopicPartition} on node {machine.Id}: leader {partition.LeaderId} of epoch {partition.LeaderEpoch}, "
            + $"ISR [{string.Join(' ', partition.Isr)}], stable {log.LastStableOffset}, watermark {log.HighWatermark}, "
            + $"end {log.LogEndOffset}, committed {Invariants.Of(partition).End}");

    /// <summary>Ends the run at once; the text says how to see it again.</summary>
    internal void Fail(string what) => _failure ??= new InvalidOperationException(
        $"seed {Seed}, event {Scheduler.EventCount}, {Scheduler.NowMs - SimScheduler.StartMs} ms: {what}");

    internal void OnNodeFailed(SimMachine machine, Exception error) => Fail($"node {machine.Id} stopped: {error}");

    private void Await<T>(Func<AdminClient, Task<IReadOnlyList<ItemResult<T>>>> work)
    {
        Task<IReadOnlyList<ItemResult<T>>>? running = null;
        _admin.Process.Run(() => running = work(new AdminClient(_admin.Admin())));
        RunUntil(() => running!.IsCompleted, 30_000, "an answer for the admin client");
        foreach (var result in running!.GetAwaiter().GetResult())
            Assert.Equal(ErrorCode.None, result.Error);
    }

    private void Step()
    {
        Scheduler.RunUntil(Scheduler.NowMs + 1);
        if (SimProcess.Strays.TryDequeue(out var stray))
            Fail($"code has left its thread: {stray}");
        if (_failure is not null)
            ExceptionDispatchInfo.Throw(_failure);
    }
}
