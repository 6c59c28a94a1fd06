using Platform.Broker.Apis.Topics;
using Platform.Broker.Coordination;
using Platform.Broker.Lifecycle;
using Platform.Broker.Network;
using Platform.Broker.Quorum;
using Platform.Storage.Directories;

namespace Platform.Broker.Hosting;

/// <summary>A broker's part in undeleting topics: the APIs, and the purge when a disk runs low.</summary>
internal sealed class UndeletePart(NodeParts node, DeletedReplicas replicas, IControllerChannel controller, MetadataBarrier barrier, Func<long> brokerEpoch)
    : BrokerPart, IDisposable
{
    private readonly PeerBrokers _peers = Peers.Of(node, "undelete");
    private readonly CancellationTokenSource _stopping = new();
    private Task _purging = Task.CompletedTask;

    /// <summary>Adds the handlers.</summary>
    public void AddTo(ApiHandlerTable table)
    {
        var local = new DescribeDeletedReplicasHandler(replicas, node.Metadata, brokerEpoch);
        var reports = new DeletedReplicaReports(local, _peers, node.Metadata, node.Options.Time);
        table
            .Add(local)
            .Add(new ListDeletedTopicsHandler(controller, reports, node.Metadata))
            .Add(new UndeleteTopicHandler(controller, barrier, reports, node.Metadata));
    }

    public override void Start() => _purging = Task.WhenAll(node.Logs.Directories.Select(PurgeWhenLowAsync));

    public override async ValueTask StopAsync()
    {
        await Background.CancelAsync(node.Options.Time, _stopping);
        await Background.WhenEnded(_purging);
        Dispose();
    }

    /// <summary>Closes the connections to the other brokers.</summary>
    public void Dispose() => _peers.Dispose();

    private async Task PurgeWhenLowAsync(LogDirectory directory)
    {
        var logger = node.Options.LoggerFactory.CreateLogger<LowDiskPurge>();
        var purge = new LowDiskPurge(node.Logs, node.Options.Files, node.Metadata, controller, node.EffectiveConfig, logger);
        while (true)
        {
            await Task.Delay(LowDiskPurge.Interval, node.Options.Time, _stopping.Token);
            await purge.RunAsync(directory, _stopping.Token);
        }
    }
}
