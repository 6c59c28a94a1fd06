using Platform.Storage.Logs;
using Platform.Storage.Manager;

namespace Platform.Storage.Tests.Manager;

/// <content>Logs of deleted topics that can be undeleted.</content>
public sealed partial class LogManagerTests
{
    private static readonly Uuid OtherTopicId = new(0x4000, 9);

    [Fact]
    public void A_retained_log_survives_a_power_cut_and_is_restored_under_another_name_with_its_offsets()
    {
        var manager = Start();
        manager.Retain([FilledLog(manager, partition: 0)], isComplete: true);
        _files.Crash(new Random(1), hasHoles: true);

        var again = Start();
        var retained = again.Retained.Find([TopicId], 0)!;
        again.Restore([(retained, new TopicIdPartition(OtherTopicId, new TopicPartition("renamed", 0)))], nowMs: 0);
        _files.Crash(new Random(1), hasHoles: true);

        Assert.Equal((true, 3, 4), (retained.IsComplete, retained.LastEpoch, retained.LogEndOffset));
        Assert.Equal([new RetainedTransaction(7, 0, 3)], retained.OpenTransactions);
        var restarted = Start();
        var log = Assert.Single(restarted.Logs);
        Assert.Equal(("/data/renamed-0", OtherTopicId), (log.DirectoryPath.WithSlashes(), log.TopicId));
        Assert.Equal((1, 2, 4), (log.LogStartOffset, log.HighWatermark, log.LogEndOffset));
        Assert.True(restarted.Retained.IsEmpty);
    }

    [Fact]
    public void Many_logs_are_retained_with_one_flush_of_the_volume()
    {
        var manager = Start();
        manager.Retain([.. Enumerable.Range(0, 20).Select(partition => FilledLog(manager, partition))], isComplete: true);
        _files.Crash(new Random(1), hasHoles: true);

        var again = Start();
        again.Restore([.. again.Retained.All().Select(log => (log, At("topic", log.Partition)))], nowMs: 0);

        Assert.Equal(Enumerable.Repeat(4L, 20), again.Logs.Select(log => log.LogEndOffset));
    }

    [Fact]
    public void A_restored_log_does_not_inherit_the_checkpoints_of_a_longer_log_with_its_name()
    {
        var manager = Start();
        manager.Retain([FilledLog(manager, partition: 0)], isComplete: true);
        var successor = manager.GetOrCreate(At("topic", 0) with { TopicId = OtherTopicId }, LogConfig.Default);
        Assert.Equal(0, successor.LogEndOffset);
        successor.AppendAsLeader(TestBatches.OfSize(500, records: 9), 0, AppendOrigin.Client, 1000);
        successor.Flush();
        manager.CheckpointRecoveryPoints();
        Assert.Throws<LogDirectoryException>(() => manager.Restore([(manager.Retained.Find([TopicId], 0)!, At("topic", 0))], nowMs: 0));

        manager.Retain([successor], isComplete: true);
        manager.Restore([(manager.Retained.Find([TopicId], 0)!, At("topic", 0))], nowMs: 0);
        _files.Kill();

        Assert.Equal(4, Assert.Single(Start().Logs).LogEndOffset);
    }

    [Fact]
    public void After_a_crash_a_new_log_does_not_inherit_the_start_offset_or_high_watermark_of_a_deleted_log_with_its_name()
    {
        var manager = Start();
        FilledLog(manager, partition: 0);
        manager.CheckpointMove();
        manager.Delete(new TopicPartition("topic", 0));
        var successor = manager.GetOrCreate(At("topic", 0) with { TopicId = OtherTopicId }, LogConfig.Default);
        successor.AppendAsLeader(TestBatches.Of("x", "y", "z"), 0, AppendOrigin.Client, 1000);
        _files.Kill();

        var log = Assert.Single(Start().Logs);

        Assert.Equal((0, 0, 3), (log.LogStartOffset, log.HighWatermark, log.LogEndOffset));
    }

    [Fact]
    public void A_purge_counts_as_free_space_at_once_and_is_completed_after_a_restart()
    {
        _files.Capacity = 1_000_000_000;
        var manager = Start();
        manager.Retain([FilledLog(manager, partition: 0)], isComplete: true);
        var retained = manager.Retained.Find([TopicId], 0)!;

        manager.Retained.Purge(retained);
        Assert.Equal(retained.SizeInBytes, manager.Retained.AvailableBytes(retained.Directory) - _files.AvailableBytes("/data"));
        _files.Kill();
        var again = Start();
        again.DeleteScheduled(nowMs: 0);

        Assert.True(again.Retained.IsEmpty);
        Assert.False(_files.DirectoryExists(retained.Path));
    }

    // Offsets 0 to 2 are plain records, and offset 3 begins a transaction.
    private static UnifiedLog FilledLog(LogManager manager, int partition)
    {
        var log = manager.GetOrCreate(At("topic", partition), LogConfig.Default);
        log.AppendAsFollower(TestBatches.Replicated(0, 3, "a", "b", "c"));
        var guard = log.StartVerification(producerId: 7, epoch: 0, sequence: 0, nowMs: 1000);
        log.AppendAsLeader(TestBatches.Transactional(7, 0, 0), 3, AppendOrigin.Client, 1000, new TransactionAppend(guard, 0));
        log.UpdateHighWatermark(2);
        log.MaybeIncrementLogStartOffset(1);
        return log;
    }
}
