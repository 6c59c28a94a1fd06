using System.Net.Sockets;
using Platform.Client.Network;
using Platform.Cluster.Controller;

namespace Platform.Broker.Quorum;

/// <summary>Runs the probes of a <see cref="CrashDetector"/>, and reports the crashes that it finds. It is confined to the quorum's thread.</summary>
/// <param name="options">The options of the controller.</param>
/// <param name="nowMs">The quorum's clock.</param>
/// <param name="post">Runs an action on the quorum's thread.</param>
/// <param name="onCrash">Called with the probe that completed the evidence.</param>
internal sealed class CrashWatch(ControllerLoopOptions options, Func<long> nowMs, Action<Action> post, Action<BrokerProbe> onCrash)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);

    private readonly CrashDetector _detector = new(options.Config.Node.Id, options.Config.Node.Listeners.InterBrokerName);

    public long NextProbeMs => _detector.NextProbeMs;

    /// <summary>From any thread.</summary>
    public int ReachableBrokers => _detector.ReachableBrokers;

    /// <summary>Notes a fetch of the metadata log, and watches its connection until the fetch is answered.</summary>
    public void OnFetch(int brokerId, Task response, CancellationToken connectionClosed)
    {
        var fetchMs = nowMs();
        _detector.OnFetch(brokerId, fetchMs);
        _ = WatchConnectionAsync(brokerId, fetchMs, response, connectionClosed);
    }

    public void OnTurn(ClusterImage cluster, bool isActive)
    {
        if (options.ConnectToBroker is not { } connect)
            return;
        foreach (var probe in _detector.TakeDueProbes(cluster, isActive, nowMs()))
            Background.Queue(options.Raft.Time, () => _ = ProbeAsync(connect, probe));
    }

    private async Task WatchConnectionAsync(int brokerId, long fetchMs, Task response, CancellationToken connectionClosed)
    {
        using var registration = connectionClosed.Register(() => post(() => _detector.OnDisconnect(brokerId, fetchMs, nowMs())));
        await Background.WhenEnded(response);
    }

    private async Task ProbeAsync(Func<BrokerEndpoint, CancellationToken, Task<IBrokerTransport>> connect, BrokerProbe probe)
    {
        var result = ProbeResult.Unanswered;
        try
        {
            using var timeout = new CancellationTokenSource(ProbeTimeout, options.Raft.Time);
            using var connection = await connect(new BrokerEndpoint(probe.Host, probe.Port), timeout.Token);
            result = ProbeResult.Accepted;
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException or ArgumentException)
        {
            if (error is SocketException { SocketErrorCode: SocketError.ConnectionRefused })
                result = ProbeResult.Refused;
        }
        post(() =>
        {
            if (_detector.OnProbed(probe, result, nowMs()))
                onCrash(probe);
        });
    }
}
