using Platform.Storage.Directories;
using Platform.Storage.Manager;

namespace Platform.Storage.Tests.Directories;

/// <summary>What is kept free for brokers when clients have filled a disk.</summary>
public sealed class DiskReserveTests
{
    private const int Capacity = 4_000_000;
    private const int Reserve = 100_000;
    private readonly MemoryFileSystem _files = new() { Capacity = Capacity };

    [Fact]
    public void Records_of_clients_leave_the_reserve_to_the_logs_of_brokers()
    {
        using var manager = Start();
        var topic = Log(manager, "t", LogConfig.Default);
        var offsets = Log(manager, "__consumer_offsets", LogConfig.Default with { MayUseReserve = true });

        var refused = Fill(topic);

        Assert.Equal(ErrorCode.KafkaStorageError, refused.Error);
        Assert.Contains("No space is left for records in /data", refused.ErrorMessage, StringComparison.Ordinal);
        Assert.InRange(_files.AvailableBytes("/data"), Reserve - 30_000, Reserve + 30_000);
        Assert.True(topic.LogDirectory.IsFull);
        Assert.Equal(ErrorCode.None, Append(offsets, 50_000).Error);
    }

    [Fact]
    public void Appends_go_on_as_soon_as_there_is_room()
    {
        using var manager = Start();
        var (topic, old) = (Log(manager, "t", LogConfig.Default), Log(manager, "old", LogConfig.Default));
        for (var i = 0; i < 10; i++)
            Append(old, 20_000);
        Fill(topic);
        manager.Delete(old.TopicPartition, nowMs: 0);

        Assert.Equal(ErrorCode.KafkaStorageError, Append(topic, 20_000).Error);
        manager.DeleteScheduled(nowMs: 100_000);

        Assert.Equal(ErrorCode.None, Append(topic, 20_000).Error);
        Assert.False(topic.LogDirectory.IsFull);
    }

    [Fact]
    public void Retention_gives_a_full_disk_room_even_when_there_is_none_for_a_new_segment()
    {
        using var manager = Start();
        var topic = Log(manager, "t", LogConfig.Default with { SegmentBytes = 1_000_000, RetentionMs = 1, FileDeleteDelayMs = 0 });
        Fill(topic);
        topic.UpdateHighWatermark(topic.LogEndOffset);
        _files.Capacity -= _files.AvailableBytes("/data");

        var deleted = manager.CleanupLogs(nowMs: 1_000_000);
        manager.DeleteScheduled(nowMs: 2_000_000);

        Assert.InRange(deleted, 2, 4);
        Assert.Null(topic.LogDirectory.Failure);
        Assert.Equal(ErrorCode.None, Append(topic, 1000).Error);
    }

    [Fact]
    public void A_full_disk_takes_its_directory_offline_where_that_is_wanted()
    {
        using var manager = Start(failsWhenFull: true);
        var offline = new List<string>();
        manager.LogDirectoryFailed += (directory, _) => offline.Add(directory.Path);
        var topic = Log(manager, "t", LogConfig.Default);

        Assert.Throws<KafkaStorageException>(() => Fill(topic));

        Assert.Equal(["/data"], offline);
        Assert.Throws<KafkaStorageException>(() => Append(topic, 10));
    }

    [Fact]
    public void A_directory_stays_full_for_smaller_batches_and_after_a_marker()
    {
        using var manager = Start();
        var topic = Log(manager, "t", LogConfig.Default);
        LeaveFree(Reserve + 30_000);
        Assert.Equal(ErrorCode.KafkaStorageError, Append(topic, 40_000).Error);

        var marker = topic.AppendAsLeader(TestBatches.Commit(7, epoch: 0), 0, AppendOrigin.Coordinator, nowMs: 1);

        Assert.Equal(ErrorCode.None, marker.Error);
        Assert.True(topic.LogDirectory.IsFull);
        Assert.Equal(ErrorCode.KafkaStorageError, Append(topic, 100).Error);
    }

    [Fact]
    public void An_idle_directory_is_full_from_the_reserve_until_half_a_reserve_more_is_free()
    {
        using var manager = Start();
        int[] freeBytes = [Reserve, Reserve - 1, Reserve * 3 / 2 - 1, Reserve * 3 / 2];

        var states = freeBytes.Select(bytes =>
        {
            LeaveFree(bytes);
            manager.Directories[0].CheckSpace(nowMs: 0);
            return manager.Directories[0].IsFull;
        });

        Assert.Equal([false, true, true, false], states.ToList());
    }

    [Fact]
    public void An_exceeded_quota_keeps_the_directory_full_for_several_checks()
    {
        using var manager = Start();
        var topic = Log(manager, "t", LogConfig.Default);
        _files.Fault = (operation, path) => operation == DiskOperation.Write ? new DiskFullException(path) : null;
        Append(topic, 100);
        _files.Fault = null;

        for (var check = 0; check < LogDirectory.ChecksAfterFailedWrite; check++)
        {
            Assert.True(topic.LogDirectory.IsFull);
            topic.LogDirectory.CheckSpace(nowMs: 0);
        }

        Assert.False(topic.LogDirectory.IsFull);
    }

    [Theory]
    [InlineData(Reserve * 3 / 4, ErrorCode.None)]
    [InlineData(Reserve / 2, ErrorCode.KafkaStorageError)]
    public void Replication_uses_half_of_the_reserve(int freeBytes, ErrorCode expected)
    {
        using var manager = Start();
        var topic = Log(manager, "t", LogConfig.Default);
        LeaveFree(freeBytes);

        Assert.Equal(expected, topic.AppendAsFollower(TestBatches.Replicated(0, leaderEpoch: 0, "a"), 0).Error);
    }

    [Fact]
    public void Retention_frees_a_full_disk_whose_last_records_are_not_committed()
    {
        using var manager = Start();
        var topic = Log(manager, "t", LogConfig.Default with { RetentionMs = 1, FileDeleteDelayMs = 0 });
        Fill(topic);
        topic.UpdateHighWatermark(topic.LogEndOffset - 1);

        manager.CleanupLogs(nowMs: 1_000_000);
        manager.DeleteScheduled(nowMs: 2_000_000);

        Assert.Equal(ErrorCode.None, Append(topic, 20_000).Error);
    }

    [Fact]
    public void A_directory_that_goes_offline_when_it_is_full_also_keeps_a_spare_file()
    {
        using var manager = Start(failsWhenFull: true);

        manager.Directories[0].CheckSpace(nowMs: 0);

        Assert.True(_files.FileExists("/data/.spare"));
    }

    [Fact]
    public void Retention_deletes_the_only_segment_without_a_free_byte_and_keeps_its_producers()
    {
        var manager = Start();
        var topic = Log(manager, "t", LogConfig.Default with { RetentionMs = 1 });
        topic.LogDirectory.CheckSpace(nowMs: 0);
        var batch = TestBatches.Idempotent(producerId: 7, epoch: 0, sequence: 0, bytes: 500_000);
        topic.AppendAsLeader(batch, 0, AppendOrigin.Client, nowMs: 1);
        topic.UpdateHighWatermark(topic.LogEndOffset);
        LeaveFree(0);

        Assert.Equal(1, manager.CleanupLogs(nowMs: 1_000_000));
        manager.DeleteScheduled(nowMs: 1_000_000);

        _files.Kill();
        using var restarted = Start();
        topic = Log(restarted, "t", LogConfig.Default);
        var retry = topic.AppendAsLeader(batch, 0, AppendOrigin.Client, nowMs: 1);
        Assert.Equal((ErrorCode.None, 1L, 1L), (retry.Error, topic.LogStartOffset, topic.LogEndOffset));
        Assert.Equal(ErrorCode.None, Append(topic, 20_000).Error);
    }

    [Fact]
    public void Retention_keeps_the_only_segment_until_there_is_space_for_its_producers()
    {
        using var manager = Start();
        var topic = Log(manager, "t", LogConfig.Default with { RetentionMs = 1 });
        topic.AppendAsLeader(IdempotentBatch(), 0, AppendOrigin.Client, nowMs: 1);
        topic.UpdateHighWatermark(1);
        // Another program takes each byte that is freed.
        _files.Fault = static (operation, path) => operation == DiskOperation.Write ? new DiskFullException(path) : null;

        Assert.Equal(0, manager.CleanupLogs(nowMs: 1_000_000));

        _files.Fault = null;
        Assert.Equal(1, manager.CleanupLogs(nowMs: 1_000_000));
    }

    [Fact]
    public void A_retry_is_recognized_after_a_crash_at_any_point_of_retention_without_a_free_byte()
    {
        for (var seed = 0; seed < 600; seed++)
        {
            var topic = new DiskReserveTests().LosePowerDuringRetention(IdempotentBatch(), seed % 60, new Random(seed));
            var retry = topic.AppendAsLeader(IdempotentBatch(), 0, AppendOrigin.Client, nowMs: 1);
            Assert.Equal((ErrorCode.None, 1L), (retry.Error, topic.LogEndOffset));
        }
    }

    [Fact]
    public void A_log_keeps_its_end_offset_if_power_fails_while_retention_deletes_its_only_segment()
    {
        for (var seed = 0; seed < 400; seed++)
        {
            var batch = TestBatches.OfSize(20_000);
            Assert.Equal(1, new DiskReserveTests().LosePowerDuringRetention(batch, seed % 40, new Random(seed)).LogEndOffset);
        }
    }

    [Fact]
    public void A_fetch_in_flight_keeps_the_records_that_a_full_directory_deletes()
    {
        using var manager = Start();
        var topic = Log(manager, "t", LogConfig.Default with { RetentionMs = 1 });
        Fill(topic);
        topic.UpdateHighWatermark(topic.LogEndOffset);
        var records = topic.Read(0, 50_000, FetchIsolation.LogEnd, minOneMessage: true).Records;
        using var slice = records.Slice!;
        var (before, after) = (new byte[records.SizeInBytes], new byte[records.SizeInBytes]);
        slice.CopyTo(before);

        manager.CleanupLogs(nowMs: 1_000_000);
        Assert.NotEqual(0, manager.DeleteScheduled(nowMs: 1_000_000));

        slice.CopyTo(after);
        Assert.Equal(before, after);
    }

    [Fact]
    public void Deleted_files_wait_for_their_delay_only_until_the_directory_is_full()
    {
        using var manager = Start();
        manager.Delete(Log(manager, "old", LogConfig.Default).TopicPartition, nowMs: 0);
        Assert.Equal(0, manager.DeleteScheduled(nowMs: 1));

        Fill(Log(manager, "t", LogConfig.Default));

        Assert.Equal(1, manager.DeleteScheduled(nowMs: 2));
    }

    private static byte[] IdempotentBatch() => TestBatches.Idempotent(producerId: 7, epoch: 0, sequence: 0, bytes: 20_000);

    // Returns the log after the restart, on a disk that has space again.
    private UnifiedLog LosePowerDuringRetention(byte[] batch, int diskCalls, Random random)
    {
        var manager = Start();
        var topic = Log(manager, "t", LogConfig.Default with { RetentionMs = 1 });
        topic.LogDirectory.CheckSpace(nowMs: 0);
        topic.AppendAsLeader(batch, 0, AppendOrigin.Client, nowMs: 1);
        topic.UpdateHighWatermark(1);
        topic.Flush();
        manager.CheckpointRecoveryPoints();
        LeaveFree(0);
        _files.Fault = (_, _) => diskCalls-- <= 0 ? new IOException("The power has failed") : null;

        manager.CleanupLogs(nowMs: 1_000_000);
        _files.Fault = null;
        _files.Crash(random);

        var restarted = Start().Get(topic.TopicPartition)!;
        LeaveFree(Capacity);
        return restarted;
    }

    private void LeaveFree(long bytes) => _files.Capacity += bytes - _files.AvailableBytes("/data");

    private LogManager Start(bool failsWhenFull = false)
    {
        if (!_files.DirectoryExists("/data"))
            new MetaProperties("cluster", 1, new Uuid(0, 1)).Write(_files, "/data");
        var manager = new LogManager(_files, new LogManagerOptions
        {
            LogDirectories = ["/data"],
            NodeId = 1,
            ReserveBytes = Reserve,
            FailsWhenFull = failsWhenFull,
        });
        manager.LoadLogs(nowMs: 0);
        return manager;
    }

    private static UnifiedLog Log(LogManager manager, string topic, LogConfig config) =>
        manager.GetOrCreate(new TopicIdPartition(Uuid.Zero, new TopicPartition(topic, 0)), config);

    private static LogAppendInfo Append(UnifiedLog log, int bytes) =>
        log.AppendAsLeader(TestBatches.OfSize(bytes), 0, AppendOrigin.Client, nowMs: 1);

    private static LogAppendInfo Fill(UnifiedLog log)
    {
        while (true)
            if (Append(log, 20_000) is { Error: not ErrorCode.None } refused)
                return refused;
    }
}
