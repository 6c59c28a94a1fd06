using Platform.Cluster.Configuration;
using Platform.Cluster.Metadata;

namespace Platform.Cluster.Controller;

/// <summary>
/// Tells a crashed broker from a slow or unreachable one (ADR 31). A broker has crashed if it no longer fetches the metadata log, and its port,
/// which once accepted this controller's connection, refuses several in a row. Every controller has one, confined to the quorum's thread.
/// </summary>
/// <param name="localId">This node, which is never probed.</param>
/// <param name="listenerName">The listener to probe. For a broker without it, the first listener is probed.</param>
public sealed class CrashDetector(int localId, string listenerName)
{
    /// <summary>A broker fetches at least twice in this time. It is probed after this time, or as soon as its connection closes.</summary>
    public const int SilenceMs = 1_000;

    /// <summary>The refusals take 200 ms, in which a broker that only lost its connection fetches again.</summary>
    internal const int RefusalsToFence = 3;

    internal const int ProbeIntervalMs = 100;

    /// <summary>If the same process returns after an early fence, the evidence was false. Only its session counts for this time.</summary>
    internal const int DistrustMs = 10 * 60_000;

    private const int MaxBackoffMs = 60_000;

    private readonly SortedDictionary<int, Watch> _watches = [];
    private ClusterImage? _cluster;
    private int _reachableBrokers;

    /// <summary>When <see cref="TakeDueProbes"/> will have a probe, unless another input comes first.</summary>
    public long NextProbeMs { get; private set; } = long.MaxValue;

    /// <summary>The other unfenced brokers whose port has accepted a connection. Any thread may read it.</summary>
    public int ReachableBrokers => Volatile.Read(ref _reachableBrokers);

    /// <summary>A broker has sent a fetch of the metadata log.</summary>
    public void OnFetch(int brokerId, long nowMs)
    {
        if (!_watches.TryGetValue(brokerId, out var watch))
            return;
        watch.LastFetchMs = nowMs;
        watch.SuspectFromMs = nowMs + SilenceMs;
        watch.Refusals = 0;
        if (watch.HasAccepted)
            watch.BackoffMs = ProbeIntervalMs;
    }

    /// <summary>The connection of the fetch that arrived at <paramref name="fetchMs"/> has closed.</summary>
    public void OnDisconnect(int brokerId, long fetchMs, long nowMs)
    {
        if (!_watches.TryGetValue(brokerId, out var watch) || !watch.HasAccepted || watch.LastFetchMs > fetchMs)
            return;
        watch.SuspectFromMs = Math.Min(watch.SuspectFromMs, nowMs);
        watch.NotBeforeMs = nowMs;
    }

    /// <summary>Returns the probes to start. A standby only learns which ports it can reach, so it can detect a crash as soon as it is active.</summary>
    public List<BrokerProbe> TakeDueProbes(ClusterImage cluster, bool isActive, long nowMs)
    {
        Track(cluster);
        Volatile.Write(ref _reachableBrokers, _watches.Values.Count(static watch => watch.HasAccepted && !watch.IsFenced));
        var probes = new List<BrokerProbe>();
        NextProbeMs = long.MaxValue;
        foreach (var (id, watch) in _watches)
        {
            if (!isActive || watch.IsFenced)
                watch.Refusals = 0;
            if (watch.IsProbing || watch.IsFenced || (watch.HasAccepted && !isActive))
                continue;
            var dueMs = watch.NotBeforeMs;
            if (watch.HasAccepted && !watch.IsWitness)
                dueMs = Math.Max(dueMs, watch.EvidenceFromMs);
            if (dueMs > nowMs)
            {
                NextProbeMs = Math.Min(NextProbeMs, dueMs);
                continue;
            }
            watch.IsProbing = true;
            watch.IsWitness = false;
            probes.Add(new BrokerProbe(id, watch.Epoch, watch.EndPoint.Host, watch.EndPoint.Port, nowMs));
        }
        return probes;
    }

    /// <summary>Records the result of a probe. Returns true if the broker has crashed and must be fenced.</summary>
    public bool OnProbed(BrokerProbe probe, ProbeResult result, long nowMs)
    {
        if (!_watches.TryGetValue(probe.BrokerId, out var watch) || watch.Epoch != probe.BrokerEpoch)
            return false;
        watch.IsProbing = false;
        var isRefusing = result == ProbeResult.Refused && watch.HasAccepted;
        var isEvidence = isRefusing && probe.StartedMs >= watch.EvidenceFromMs;
        watch.RefusedMs = isRefusing ? nowMs : null;
        watch.HasAccepted |= result == ProbeResult.Accepted;
        if (!isEvidence)
        {
            watch.Refusals = 0;
            watch.NotBeforeMs = nowMs + watch.BackoffMs;
            watch.BackoffMs = Math.Min(MaxBackoffMs, 2 * watch.BackoffMs);
            return false;
        }
        watch.Refusals++;
        watch.NotBeforeMs = nowMs + ProbeIntervalMs;
        if (watch.Refusals == 1)
            CallWitnesses(watch);
        if (watch.Refusals < RefusalsToFence)
            return false;
        watch.Refusals = 0;
        if (AreMostRefusing(nowMs))
            return false;
        watch.TrustedFromMs = nowMs + DistrustMs;
        return true;
    }

    // After a common failure, brokers become suspect up to SilenceMs apart. Without these probes, the first one would look like a single crash.
    private void CallWitnesses(Watch suspect)
    {
        foreach (var watch in _watches.Values)
            watch.IsWitness |= !ReferenceEquals(watch, suspect) && !watch.IsFenced;
    }

    // A proxy or a firewall in front of all brokers is then more likely than crashes.
    private bool AreMostRefusing(long nowMs)
    {
        var refusing = _watches.Values.Count(watch => !watch.IsFenced && watch.RefusedMs >= nowMs - SilenceMs);
        return 2 * refusing > _cluster!.UnfencedBrokers.Count();
    }

    private void Track(ClusterImage cluster)
    {
        if (ReferenceEquals(cluster, _cluster))
            return;
        _cluster = cluster;
        foreach (var (id, _) in _watches.Where(known => cluster.Broker(known.Key)?.Epoch != known.Value.Epoch).ToList())
            _watches.Remove(id);
        foreach (var broker in cluster.Brokers.Values.Where(broker => broker.Id != localId && broker.EndPoints.Count > 0))
        {
            if (!_watches.TryGetValue(broker.Id, out var watch))
                _watches[broker.Id] = watch = new Watch(broker.Epoch, broker.EndPointOf(listenerName) ?? broker.EndPoints[0]);
            watch.IsFenced = broker.Fenced;
        }
    }

    /// <summary>The evidence about one process of a broker.</summary>
    private sealed record Watch(long Epoch, EndPoint EndPoint)
    {
        public bool IsFenced { get; set; }

        /// <summary>Until the port has accepted a connection, a refusal may only mean that the address is wrong from this node.</summary>
        public bool HasAccepted { get; set; }

        public bool IsProbing { get; set; }

        public long LastFetchMs { get; set; }

        /// <summary>The time from which the broker's fetch is overdue. It is in the past on a controller that has just become active.</summary>
        public long SuspectFromMs { get; set; }

        /// <summary>The end of the distrust that follows an early fence.</summary>
        public long TrustedFromMs { get; set; }

        /// <summary>A refusal counts against the broker if its probe started at this time or later.</summary>
        public long EvidenceFromMs => Math.Max(SuspectFromMs, TrustedFromMs);

        /// <summary>True if the broker needs a probe although it is not suspect, because another broker refuses connections.</summary>
        public bool IsWitness { get; set; }

        /// <summary>When the latest probe was refused; null if it had another result.</summary>
        public long? RefusedMs { get; set; }

        /// <summary>The earliest time of the next probe.</summary>
        public long NotBeforeMs { get; set; }

        /// <summary>The wait after a probe that gave no evidence. It grows, so probes do not fill the backlog of a stalled broker.</summary>
        public int BackoffMs { get; set; } = ProbeIntervalMs;

        /// <summary>Consecutive refusals since the broker became suspect.</summary>
        public int Refusals { get; set; }
    }
}
