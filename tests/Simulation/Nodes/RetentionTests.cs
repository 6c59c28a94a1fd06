using Microsoft.Extensions.Logging.Abstractions;
using Platform.Broker.Lifecycle;
using Platform.Cluster.Configuration;
using Platform.Storage;
using Platform.Storage.Directories;
using Platform.Storage.Manager;

namespace Platform.Simulation.Nodes;

/// <summary>The upkeep of logs by virtual time, in which a test can say how soon something happens.</summary>
public sealed class RetentionTests
{
    private const int CheckIntervalMs = 100;

    [Fact]
    public void Without_a_delay_files_are_deleted_as_soon_as_retention_gives_them_up()
    {
        var scheduler = new SimScheduler(seed: 1);
        var process = new SimProcess(scheduler, new SimClock(scheduler, seed: 1, "machine"), seed: 1, "node");
        var files = new MemoryFileSystem();
        new MetaProperties("c", 1, new Uuid(0x4000, 1)).Write(files, "/data");
        using var logs = new LogManager(files, new LogManagerOptions { LogDirectories = ["/data"], NodeId = 1 });
        var log = logs.GetOrCreate(new TopicIdPartition(new Uuid(0x4000, 7), new TopicPartition("t", 0)),
            LogConfig.Default with { SegmentBytes = 3_000, RetentionMs = -1, RetentionBytes = 1, FileDeleteDelayMs = 0 });
        log.AppendAsLeader(TestBatches.OfSize(2_000, seed: 1, timestamp: 0), 0, AppendOrigin.Client, 0);
        log.AppendAsLeader(TestBatches.OfSize(2_000, seed: 2, timestamp: 0), 0, AppendOrigin.Client, 0);
        log.UpdateHighWatermark(log.LogEndOffset);
        using var maintenance = new LogMaintenance(logs, NodeConfig(), process, NullLogger.Instance);

        scheduler.RunUntil(scheduler.NowMs + CheckIntervalMs + 1);

        Assert.Equal((1, 0), (log.SegmentCount, logs.DeletionsWaiting));
    }

    private static BrokerConfig NodeConfig() => BrokerConfig.Parse(overrides: new Dictionary<string, string>
    {
        ["process.roles"] = "broker,controller",
        ["node.id"] = "1",
        ["controller.listener.names"] = "CONTROLLER",
        ["listeners"] = "PLAINTEXT://machine:9092,CONTROLLER://machine:9093",
        ["controller.quorum.voters"] = "1@machine:9093",
        ["log.retention.check.interval.ms"] = $"{CheckIntervalMs}",
    });
}
