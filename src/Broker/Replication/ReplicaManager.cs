using System.Collections.Concurrent;
using Platform.Cluster.FetchSessions;
using Platform.Cluster.Replication;
using Platform.Storage;
using Platform.Storage.Logs;
using Platform.Storage.Manager;

namespace Platform.Broker.Replication;

/// <summary>All partitions that this broker hosts: finds them for handlers, changes their roles as the metadata says,
/// and parks requests that must wait.</summary>
internal sealed class ReplicaManager(LogManager logs, TimingWheel timers, PartitionContext context)
{
    private readonly ConcurrentDictionary<TopicPartition, Partition> _byName = new();
    private readonly ConcurrentDictionary<Key, Partition> _byId = new();

    /// <summary>Called when the high watermark of a brokers' own topic may have moved. Set before the first partition.</summary>
    public Action<Partition>? InternalWatermarkListener { get; set; }

    /// <summary>Reads from remote storage; null when no topic of this cluster is tiered. Set before the first
    /// partition.</summary>
    public ReadFromRemote? ReadFromRemote { get; set; }

    /// <summary>Null if responses to followers never wait for more records.</summary>
    public FollowerLinger? Linger { get; init; }

    /// <summary>The fetch sessions of this broker's followers.</summary>
    public FollowerPolls Polls { get; } = new();

    /// <summary>Running totals of replication.</summary>
    public ReplicaCounters Counters => context.Counters;

    /// <summary>Deadlines of requests that wait.</summary>
    public TimingWheel Timers => timers;

    /// <summary>The clock.</summary>
    public TimeProvider Time => context.Time;

    /// <summary>The time by which followers lag, in ms; see <see cref="SteadyClock"/>.</summary>
    public long NowMs => context.NowMs;

    /// <summary>False if no request can wait for a slow disk.</summary>
    public bool IsAnyDiskSlow => context.Disks.IsAnySlow;

    /// <summary>Partitions hosted here.</summary>
    public ICollection<Partition> Partitions => _byId.Values;

    /// <summary>The partition by the name of its topic, or null when it is not hosted here.</summary>
    public Partition? Find(TopicPartition partition) => _byName.TryGetValue(partition, out var found) ? found : null;

    /// <summary>The partition by the id of its topic, or null when it is not hosted here.</summary>
    public Partition? Find(Uuid topicId, int partition) =>
        _byId.TryGetValue(new Key(topicId, partition), out var found) ? found : null;

    /// <summary>The partition of a fetch, by id where the request named one.</summary>
    public Partition? Find(in FetchTarget target) =>
        target.TopicId != Uuid.Zero ? Find(target.TopicId, target.Partition) : Find(new TopicPartition(target.Topic, target.Partition));

    /// <summary>Hosts the partition, if it does not yet, and leads it.</summary>
    /// <param name="id">Which partition.</param>
    /// <param name="config">Settings of its log.</param>
    /// <param name="leaderEpoch">Epoch in which this broker leads.</param>
    /// <param name="replicas">All replicas.</param>
    /// <param name="directoryId">Where the log is to be; null for anywhere.</param>
    /// <param name="prepare">Runs as the leader, before producers can append.</param>
    public void Lead(
        TopicIdPartition id, LogConfig config, int leaderEpoch, ReplicaSet replicas, Uuid? directoryId = null,
        Action<Partition>? prepare = null)
    {
        var partition = Host(id, config, directoryId);
        var startsEpoch = !partition.IsLeader || partition.LeaderEpoch != leaderEpoch;
        partition.BecomeLeader(leaderEpoch, replicas, prepare);
        if (startsEpoch)
            Polls.Shorten(replicas.Isr, timers.NowMs);
    }

    /// <summary>Hosts the partition, if it does not yet, and lets another broker lead it; -1 for nobody.</summary>
    public Partition Follow(
        TopicIdPartition id, LogConfig config, int leaderId, int leaderEpoch, Uuid? directoryId = null)
    {
        var partition = Host(id, config, directoryId);
        partition.BecomeFollower(leaderId, leaderEpoch);
        return partition;
    }

    /// <summary>Stops hosting a partition, and leaves its log open. Returns false if the partition is not hosted.</summary>
    public bool StopHosting(TopicIdPartition id)
    {
        if (!_byId.TryRemove(new Key(id.TopicId, id.Partition), out var partition))
            return false;
        _byName.TryRemove(new KeyValuePair<TopicPartition, Partition>(id.TopicPartition, partition));
        partition.BecomeFollower(leaderId: -1, partition.LeaderEpoch);
        return true;
    }

    /// <summary>Changes how fast throttled replicas may be copied from and to this broker (KIP-73).</summary>
    public void SetThrottle(long leaderBytesPerSecond, long followerBytesPerSecond)
    {
        context.LeaderQuota.SetRate(leaderBytesPerSecond, context.NowMs);
        context.FollowerQuota.SetRate(followerBytesPerSecond, context.NowMs);
    }

    /// <summary>Proposes to drop followers that lag for too long from the in-sync replicas, for every partition that is
    /// led here. To be called twice per replica.lag.time.max.ms.</summary>
    public void ShrinkIsrs()
    {
        foreach (var (_, partition) in _byId)
            partition.ShrinkIsr();
    }

    /// <summary>Leads nothing any more, as the broker stops; requests that wait are answered.</summary>
    public void Retire()
    {
        foreach (var (_, partition) in _byId)
            partition.BecomeFollower(leaderId: -1, partition.LeaderEpoch);
    }

    /// <summary>Reads every target in order until the request's bytes are used up; the first that has records gives at
    /// least one batch, so that none is too large to be read (KIP-74).</summary>
    public List<FetchedPartition> Read(IReadOnlyList<FetchTarget> targets, in FetchParams request)
    {
        var fetched = new List<FetchedPartition>(targets.Count);
        var left = request.MaxBytes;
        var minOneMessage = true;
        for (var i = 0; i < targets.Count; i++)
        {
            var read = Read(targets[i], request, left, minOneMessage);
            var size = read.Data.Records.SizeInBytes;
            minOneMessage &= size == 0;
            left = Math.Max(0, left - size);
            fetched.Add(read);
        }
        return fetched;
    }

    /// <summary>The first partition whose read would wait for a slow disk, or null.</summary>
    public Partition? FindBlocking(IEnumerable<FetchTarget> targets, in FetchParams request)
    {
        if (!IsAnyDiskSlow)
            return null;
        foreach (var target in targets)
        {
            if (Find(target) is { } partition && partition.DoesReadBlock(target, request))
                return partition;
        }
        return null;
    }

    /// <summary>Reads a single target.</summary>
    public FetchedPartition Read(FetchTarget target, in FetchParams request) =>
        Read(target, request, request.MaxBytes, minOneMessage: true);

    /// <summary>Reads a single target of several.</summary>
    /// <param name="target">What is asked for.</param>
    /// <param name="request">What holds for the whole fetch.</param>
    /// <param name="left">Bytes that are left in the response.</param>
    /// <param name="minOneMessage">Return a first batch that is larger than that.</param>
    public FetchedPartition Read(FetchTarget target, in FetchParams request, int left, bool minOneMessage)
    {
        var hosted = Find(target);
        return new(target, Read(hosted, target, request, left, minOneMessage)) { HostedTopic = hosted?.Id.Topic };
    }

    /// <summary>Reads as soon as there are enough bytes, or when the request's time is over.</summary>
    public ValueTask<List<FetchedPartition>> ReadAsync(IReadOnlyList<FetchTarget> targets, FetchParams request)
    {
        var read = FindBlocking(targets, request) is { } slow ? ReadSlowAsync(slow, targets, request) : ReadLocalAsync(targets, request);
        // Followers do not read from remote storage: they are told, and take what they need by themselves.
        if (ReadFromRemote is null || request.IsFollower || read.IsCompletedSuccessfully && !IsRemoteNeeded(read.Result))
            return read;
        return new(ReadRemoteAsync(ReadFromRemote, read, request));
    }

    private static async Task<List<FetchedPartition>> ReadRemoteAsync(
        ReadFromRemote readFromRemote, ValueTask<List<FetchedPartition>> local, FetchParams request)
    {
        var fetched = await local;
        return IsRemoteNeeded(fetched) ? await readFromRemote(fetched, request) : fetched;
    }

    private static bool IsRemoteNeeded(List<FetchedPartition> fetched)
    {
        foreach (var (_, data) in fetched)
            if (data.ErrorCode == ErrorCode.OffsetMovedToTieredStorage)
                return true;
        return false;
    }

    private async ValueTask<List<FetchedPartition>> ReadSlowAsync(Partition slow, IReadOnlyList<FetchTarget> targets, FetchParams request)
    {
        await slow.Io.ToReadThread();
        return await ReadLocalAsync(targets, request);
    }

    private ValueTask<List<FetchedPartition>> ReadLocalAsync(IReadOnlyList<FetchTarget> targets, FetchParams request)
    {
        var fetched = Read(targets, request);
        if (request.MaxWaitMs <= 0 || targets.Count == 0 || DelayedFetch.IsEnough(fetched, request.MinBytes))
            return new(fetched);
        DelayedFetch.Release(fetched);
        return new(Park(targets, fetched, request.Waiting()));
    }

    /// <summary>Waits until the partition's high watermark has reached <paramref name="offset"/>.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="offset">Offset behind the records.</param>
    /// <param name="leaderEpoch">The epoch in which they were appended here, as the append told it: after a change of leaders
    /// others may stand in their place.</param>
    /// <param name="timeoutMs">How long to wait.</param>
    public ValueTask<ErrorCode> WhenReplicatedAsync(Partition partition, long offset, int leaderEpoch, long timeoutMs)
    {
        if (partition.Log.HighWatermark >= offset)
            return new(partition.CheckCommitted(leaderEpoch));
        var wait = new WatermarkWait(partition, offset, leaderEpoch, context.Time);
        timers.Schedule(wait, timeoutMs);
        partition.WatermarkWatchers.Watch(wait);
        // The watermark may have moved between the test and the watch.
        wait.TryComplete();
        return new(wait.Result);
    }

    /// <summary>Waits until no replica that is there holds anything below <paramref name="offset"/>, which was deleted here in
    /// <paramref name="leaderEpoch"/>.</summary>
    public ValueTask<ErrorCode> WhenDeletedAsync(Partition partition, long offset, int leaderEpoch, long timeoutMs)
    {
        var wait = new LowWatermarkWait(partition, offset, leaderEpoch, context.Time);
        if (wait.TryComplete())
            return new(wait.Result);
        timers.Schedule(wait, timeoutMs);
        partition.LowWatermarkWatchers.Watch(wait);
        // A follower may have fetched between the test and the watch.
        wait.TryComplete();
        return new(wait.Result);
    }

    /// <summary>Hosts the partition, if it does not yet, and leaves its role unchanged.</summary>
    public Partition Host(TopicIdPartition id, LogConfig config, Uuid? directoryId)
    {
        var partition = Find(id.TopicId, id.Partition) ?? Add(id, logs.GetOrCreate(id, config, context.WallClockMs, directoryId));
        partition.Log.Config = config;
        _byName[id.TopicPartition] = partition;
        return partition;
    }

    private Partition Add(TopicIdPartition id, UnifiedLog log)
    {
        var partition = _byId.GetOrAdd(new Key(id.TopicId, id.Partition), new Partition(id, log, context)
        {
            WatermarkListener = InternalTopics.IsInternal(id.Topic) ? InternalWatermarkListener : null,
        });
        partition.ListenToLog();
        return partition;
    }

    /// <summary>Reads a target whose partition the caller has looked up.</summary>
    public static FetchResponse.PartitionData Read(
        Partition? partition, in FetchTarget target, in FetchParams request, int left, bool minOneMessage)
    {
        if (partition is null)
            return FetchErrors.Of(target.Partition, NotFound(target));
        if (request.FollowerId >= 0 && partition.HoldsBack(request.FollowerId))
            (left, minOneMessage) = (0, false);
        return request.CountsFor is { } replica
            ? partition.ReadForFollower(target, replica, left, minOneMessage)
            : partition.Read(target, request.Isolation, left, minOneMessage, request.ClientRack);
    }

    private Task<List<FetchedPartition>> Park(
        IReadOnlyList<FetchTarget> targets, List<FetchedPartition> found, FetchParams request)
    {
        var fetch = new DelayedFetch(this, targets, found, request, context.Time, out var result);
        timers.Schedule(fetch, request.MaxWaitMs);
        for (var i = 0; i < targets.Count && !fetch.IsCompleted; i++)
        {
            if (Find(targets[i]) is not { } partition)
                continue;
            (request.IsFollower ? partition.FollowerWatchers : partition.FetchWatchers).Watch(fetch, i);
            // It may have changed between the read and the watch.
            if (partition.HasChanged(found[i], request))
                fetch.TryComplete(i);
        }
        return result;
    }

    private static ErrorCode NotFound(FetchTarget target) =>
        target.TopicId != Uuid.Zero ? ErrorCode.UnknownTopicId : ErrorCode.UnknownTopicOrPartition;

    // Unlike those of tuples and strings its hash is the same in every process. So is the order in which partitions are gone
    // through, and a run of the simulator can be repeated.
    private readonly record struct Key(Uuid TopicId, int Partition);
}
