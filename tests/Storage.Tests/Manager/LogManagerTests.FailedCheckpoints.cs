using Platform.Storage.Directories;
using Platform.Storage.Manager;

namespace Platform.Storage.Tests.Manager;

/// <content>Steps that depend on a checkpoint for which the disk has no space.</content>
public sealed partial class LogManagerTests
{
    [Theory, InlineData(false), InlineData(true)]
    public void A_log_opens_after_a_truncation_whose_recovery_point_could_not_be_checkpointed(bool truncatesFully)
    {
        var log = CheckpointedLog(Start());
        RejectWritesTo(OffsetCheckpoint.RecoveryPointFile);

        var error = Record.Exception(() => Truncate(log, 1, truncatesFully));
        _files.Kill();

        Assert.Equal(4, Start().Get(log.TopicPartition)?.LogEndOffset);
        Assert.IsType<KafkaStorageException>(error);
    }

    [Fact]
    public void A_rejected_truncation_succeeds_once_the_checkpoint_has_space()
    {
        var log = CheckpointedLog(Start());
        RejectWritesTo(OffsetCheckpoint.RecoveryPointFile);
        Assert.Throws<KafkaStorageException>(() => log.TruncateTo(1));
        _files.Fault = null;

        log.TruncateTo(1);
        _files.Kill();

        Assert.Equal(1, Start().Get(log.TopicPartition)?.LogEndOffset);
    }

    [Fact]
    public void A_future_replica_that_cannot_be_truncated_at_startup_is_deleted()
    {
        Format("/data2", directoryId: 2);
        var manager = new LogManager(_files, Options("/data", "/data2"));
        var partition = manager.GetOrCreate(At("topic", 0), LogConfig.Default).TopicPartition;
        var future = manager.CreateFuture(partition, manager.Directories[1], nowMs: 0);
        future.AppendAsFollower(TestBatches.Replicated(0, leaderEpoch: 0, "lost by the current log"), 0);
        manager.Shutdown();
        RejectWritesTo(OffsetCheckpoint.RecoveryPointFile);

        using var restarted = new LogManager(_files, Options("/data", "/data2"));
        restarted.LoadLogs(nowMs: 0);

        Assert.Null(restarted.GetFuture(partition));
    }

    [Theory, InlineData(OffsetCheckpoint.RecoveryPointFile), InlineData(OffsetCheckpoint.LogStartFile)]
    public void A_new_log_never_inherits_the_checkpoints_of_a_deleted_one(string checkpoint)
    {
        var manager = Start();
        var partition = CheckpointedLog(manager, logStartOffset: 3).TopicPartition;
        manager.Delete(partition);
        RejectWritesTo(checkpoint);
        var error = Record.Exception(() => manager.GetOrCreate(At("topic", 0), LogConfig.Default));
        _files.Fault = null;

        var log = manager.GetOrCreate(At("topic", 0), LogConfig.Default);
        log.AppendAsLeader(TestBatches.Of("new"), 0, AppendOrigin.Client, 1000);
        _files.Kill();

        log = Start().Get(partition)!;
        Assert.Equal((0, 1), (log.LogStartOffset, log.LogEndOffset));
        Assert.IsType<DiskFullException>(error);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_log_accepts_no_records_below_a_log_start_offset_that_stays_checkpointed(bool truncatesFully)
    {
        var log = CheckpointedLog(Start(), logStartOffset: 3);
        RejectWritesTo(OffsetCheckpoint.LogStartFile);

        Assert.Throws<KafkaStorageException>(() => Truncate(log, 1, truncatesFully));

        Assert.Throws<KafkaStorageException>(() => log.AppendAsLeader(TestBatches.Of("a"), 0, AppendOrigin.Client, 0));
    }

    [Fact]
    public void Local_retention_without_a_checkpoint_keeps_the_remote_records_in_the_log()
    {
        var config = LogConfig.Default with { RemoteStorageEnable = true, LocalRetentionBytes = 1, RetentionMs = -1 };
        var manager = StartTiered();
        var log = CheckpointedLog(manager);
        log.Config = config;
        log.Roll();
        log.AppendAsLeader(TestBatches.Of("local"), 0, AppendOrigin.Client, 1000);
        log.SetHighestOffsetInRemoteStorage(3);
        RejectWritesTo(OffsetCheckpoint.LogStartFile);

        Assert.Equal(1, manager.CleanupLogs(nowMs: 1000));
        _files.Kill();

        log = StartTiered().Get(log.TopicPartition)!;
        log.Config = config;
        Assert.Equal((0, 4), (log.LogStartOffset, log.LocalLogStartOffset));
    }

    [Fact]
    public void A_log_stays_retained_until_its_checkpoints_can_be_written()
    {
        var manager = Start();
        manager.Retain([CheckpointedLog(manager)], isComplete: true);
        var retained = manager.Retained.Find([TopicId], 0)!;
        RejectWritesTo(OffsetCheckpoint.RecoveryPointFile);

        Assert.Throws<DiskFullException>(() => manager.Restore([(retained, At("renamed", 0))], nowMs: 0));
        Assert.Empty(manager.Logs);

        _files.Fault = null;
        manager.Restore([(retained, At("renamed", 0))], nowMs: 0);
        Assert.Equal(4, Assert.Single(manager.Logs).LogEndOffset);
    }

    [Fact]
    public void A_truncation_needs_no_space_for_the_index_entries_in_memory()
    {
        var log = Start().GetOrCreate(At("topic", 0), LogConfig.Default with { IndexIntervalBytes = 1 });
        for (var i = 0; i < 6; i++)
            log.AppendAsLeader(TestBatches.Of("old"), 0, AppendOrigin.Client, 1000);
        RejectWritesTo("index");

        log.TruncateTo(5);

        Assert.Null(log.LogDirectory.Failure);
        _files.Kill();
        Assert.Equal(5, Start().Get(log.TopicPartition)?.LogEndOffset);
    }

    private void RejectWritesTo(string file) => _files.Fault = (operation, path) =>
        operation == DiskOperation.Write && path.Contains(file, StringComparison.Ordinal)
            ? new DiskFullException(path)
            : null;

    private static UnifiedLog CheckpointedLog(LogManager manager, long logStartOffset = 0)
    {
        var log = manager.GetOrCreate(At("topic", 0), LogConfig.Default);
        for (var i = 0; i < 4; i++)
            log.AppendAsLeader(TestBatches.Of("old"), 0, AppendOrigin.Client, 1000);
        log.UpdateHighWatermark(log.LogEndOffset);
        log.MaybeIncrementLogStartOffset(logStartOffset);
        log.Flush();
        manager.CheckpointRecoveryPoints();
        manager.CheckpointLogStartOffsets();
        return log;
    }

    private static void Truncate(UnifiedLog log, long offset, bool fully)
    {
        if (fully)
            log.TruncateFullyAndStartAt(offset);
        else
            log.TruncateTo(offset);
    }
}
