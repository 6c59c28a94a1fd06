using Platform.Cluster.Controller;

namespace Platform.Broker.Quorum;

/// <summary>What the active controller does of itself now and then: it fences brokers that fell silent, gives leadership back
/// to preferred replicas, and holds the unclean elections that topics allow. Confined to the quorum's thread.</summary>
internal sealed class ControllerUpkeep(BrokerHeartbeatTracker heartbeats, BrokerConfig config, ILogger logger)
{
    /// <summary>Most elections of one pass; when there are more to do, the next pass follows soon.</summary>
    internal const int MaxElectionsPerPass = 1_000;

    // The quorum's thread has a turn five times as often: it, or the whole process, stood still.
    private const int StandstillMs = 1_000;
    private const int FenceCheckMs = 500;
    private const int NextPassMs = 1_000;
    private const long MsPerSecond = 1_000;
    private long _lastRunMs;
    private long _nextFenceCheckMs;
    private long _nextRebalanceMs;
    private long _nextUncleanMs;
    private long _nextTokenSweepMs;
    private long _nextPurgeMs;
    private ConfigurationsImage? _settings;
    private long _lastOffset;
    private long _lastWriteMs;

    /// <summary>This node has become the active controller. The first look for leaders comes after a whole interval, when
    /// brokers that start with it are there.</summary>
    public void Activate(long nowMs) =>
        (_lastRunMs, _nextRebalanceMs, _nextUncleanMs, _settings) = (nowMs, nowMs + RebalanceIntervalMs, nowMs + UncleanIntervalMs, null);

    private long UncleanIntervalMs => config[BrokerConfigs.UncleanLeaderElectionIntervalMs];

    private long RebalanceIntervalMs => config[BrokerConfigs.LeaderImbalanceCheckIntervalSeconds] * MsPerSecond;

    /// <summary>Does what is due.</summary>
    public void Run(ActiveController active, long nowMs)
    {
        if (nowMs - _lastRunMs > StandstillMs)
            heartbeats.Excuse(nowMs - _lastRunMs);
        _lastRunMs = nowMs;
        if (nowMs >= _nextFenceCheckMs)
        {
            _nextFenceCheckMs = nowMs + FenceCheckMs;
            FenceSilentBrokers(active, nowMs);
        }
        if (nowMs >= _nextRebalanceMs)
            _nextRebalanceMs = nowMs + RebalanceLeaders(active);
        HurryWhenSettingsChange(active.Latest.Configurations, nowMs);
        if (nowMs >= _nextUncleanMs)
            _nextUncleanMs = nowMs + ElectLeaderless(active);
        if (nowMs >= _nextTokenSweepMs)
        {
            _nextTokenSweepMs = nowMs + config[BrokerConfigs.DelegationTokenExpiryCheckIntervalMs];
            active.Run(new ControllerOperation<int>(DelegationTokens.Sweep));
        }
        if (nowMs >= _nextPurgeMs && !active.Latest.DeletedTopics.IsEmpty)
        {
            _nextPurgeMs = nowMs + NextPassMs;
            active.Run(new ControllerOperation<int>(PurgeDeletedTopics.Expired));
        }
        WriteWhenIdle(active, nowMs);
    }

    /// <summary>Fences a broker without waiting for its session to expire. The session ends, so the next process can register at once.</summary>
    public void FenceCrashed(ActiveController active, BrokerProbe evidence)
    {
        logger.FencingCrashedBroker(evidence.BrokerId, evidence.Host, evidence.Port);
        heartbeats.Remove(evidence.BrokerId);
        active.Run(new ControllerOperation<IReadOnlyList<int>>(FenceBroker.Expired));
    }

    // Whoever allows an unclean election waits for one.
    private void HurryWhenSettingsChange(ConfigurationsImage settings, long nowMs)
    {
        if (_settings is not null && !ReferenceEquals(_settings, settings))
            _nextUncleanMs = Math.Min(_nextUncleanMs, nowMs + NextPassMs);
        _settings = settings;
    }

    // Followers that are told of no record cannot tell whether they are behind, or nothing happens.
    private void WriteWhenIdle(ActiveController active, long nowMs)
    {
        var idleMs = config[BrokerConfigs.MetadataMaxIdleIntervalMs];
        if (active.Latest.Offset != _lastOffset)
            (_lastOffset, _lastWriteMs) = (active.Latest.Offset, nowMs);
        else if (idleMs > 0 && nowMs - _lastWriteMs >= idleMs)
            active.Run(new ControllerOperation<bool>(static _ => new([new NoOpRecord()], true)));
    }

    private void FenceSilentBrokers(ActiveController active, long nowMs)
    {
        var silent = heartbeats.Expired(active.Latest.Cluster, nowMs).ToList();
        if (silent.Count == 0)
            return;
        logger.FencingBrokers(string.Join(", ", silent));
        for (var left = silent.Count; left > 0;)
        {
            var fenced = 0;
            active.Run(new ControllerOperation<int>(context =>
            {
                var result = FenceBroker.Expired(context);
                return new(result.Records, fenced = result.Response.Count);
            }));
            // None when the operation was refused: the next pass tries again.
            left = fenced == 0 ? 0 : left - fenced;
        }
    }

    // These return the time until the next pass.
    private long RebalanceLeaders(ActiveController active)
    {
        if (!config[BrokerConfigs.AutoLeaderRebalanceEnable])
            return RebalanceIntervalMs;
        var elections = Elect(active, ElectLeaders.Rebalance);
        if (elections > 0)
            logger.LeadersRebalanced(elections);
        return elections < MaxElectionsPerPass ? RebalanceIntervalMs : NextPassMs;
    }

    private long ElectLeaderless(ActiveController active)
    {
        var elections = Elect(active, ElectLeaders.Leaderless);
        if (elections > 0)
            logger.LeaderlessElected(elections);
        return elections < MaxElectionsPerPass ? UncleanIntervalMs : NextPassMs;
    }

    private static int Elect(ActiveController active, Func<ControllerContext, int, ControllerResult<int>> elect)
    {
        var elections = 0;
        active.Run(new ControllerOperation<int>(context =>
        {
            var result = elect(context, MaxElectionsPerPass);
            elections = result.Response;
            return result;
        }));
        return elections;
    }
}
