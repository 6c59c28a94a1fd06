using Microsoft.Extensions.Logging.Abstractions;
using Platform.Broker.Lifecycle;
using Platform.Storage;
using Platform.Storage.Directories;
using Platform.Storage.Manager;

namespace Platform.Broker.Tests.Lifecycle;

/// <summary>Work on logs that nobody waits for.</summary>
public sealed class LogMaintenanceTests
{
    [Fact]
    public void Appended_records_go_to_the_disk_without_a_flush()
    {
        var files = new MemoryFileSystem();
        new MetaProperties("c", 1, new Uuid(0x4000, 1)).Write(files, "/data");
        using var logs = new LogManager(files, new LogManagerOptions { LogDirectories = ["/data"], NodeId = 1, WritebackBytes = 1_000 });
        var log = logs.GetOrCreate(new TopicIdPartition(new Uuid(0x4000, 7), new TopicPartition("t", 0)), LogConfig.Default);
        using var maintenance = new LogMaintenance(logs, LoneNode.Config([]), TimeProvider.System, NullLogger.Instance);

        log.AppendAsLeader(TestBatches.OfSize(2_000, seed: 1), 0, AppendOrigin.Client, 0);

        Assert.True(SpinWait.SpinUntil(() => files.WrittenBackBytes >= 2_000, TimeSpan.FromSeconds(30)));
        Assert.Equal(0, log.RecoveryPoint);
    }

    [Fact]
    public async Task A_full_directory_waits_for_neither_the_retention_interval_nor_the_deletion_delay()
    {
        var files = new MemoryFileSystem { Capacity = 1_000_000 };
        new MetaProperties("c", 1, new Uuid(0x4000, 1)).Write(files, "/data");
        using var logs = new LogManager(files, new() { LogDirectories = ["/data"], NodeId = 1, ReserveBytes = 50_000 });
        var id = new TopicIdPartition(new Uuid(0x4000, 7), new TopicPartition("t", 0));
        var log = logs.GetOrCreate(id, LogConfig.Default with { RetentionMs = 1, FileDeleteDelayMs = 3_600_000 });
        while (!log.LogDirectory.IsFull)
            log.AppendAsLeader(TestBatches.OfSize(100_000), 0, AppendOrigin.Client, 0);
        log.UpdateHighWatermark(log.LogEndOffset);

        using var maintenance = new LogMaintenance(logs, LoneNode.Config([]), TimeProvider.System, NullLogger.Instance);

        await Eventually.TrueAsync(() => files.AvailableBytes("/data") > 900_000);
    }
}
