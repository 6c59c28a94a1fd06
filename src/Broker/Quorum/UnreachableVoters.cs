namespace Platform.Broker.Quorum;

/// <summary>Logs when a voter becomes unreachable, once a minute while it stays so, and when it responds again. Raft retries many
/// times per second, so single failures are logged only at Debug. Thread-safe.</summary>
internal sealed class UnreachableVoters(TimeProvider time, ILogger logger)
{
    /// <summary>The shortest time between two warnings about one voter.</summary>
    internal const long WarningIntervalMs = 60_000;

    private readonly Lock _lock = new();

    // When each voter was last named in a warning.
    private readonly Dictionary<int, long> _warnedMs = [];

    // Voters that were named in a warning and have not responded since.
    private readonly HashSet<int> _unreachable = [];

    /// <summary>A request to the voter got no response.</summary>
    public void OnFailure(int nodeId, string reason)
    {
        var nowMs = time.SteadyMs();
        var isBootstrapServer = nodeId <= QuorumAddresses.FirstBootstrapId;
        lock (_lock)
        {
            if (_warnedMs.TryGetValue(nodeId, out var warnedMs) && nowMs - warnedMs < WarningIntervalMs)
                return;
            _warnedMs[nodeId] = nowMs;
            if (!isBootstrapServer)
                _unreachable.Add(nodeId);
        }
        if (isBootstrapServer)
            logger.BootstrapServerUnreachable(reason);
        else
            logger.VoterUnreachable(nodeId, reason);
    }

    /// <summary>The voter responded.</summary>
    public void OnResponse(int nodeId)
    {
        lock (_lock)
        {
            if (!_unreachable.Remove(nodeId))
                return;
        }
        logger.VoterReachable(nodeId);
    }
}
