using Platform.Storage.Manager;

namespace Platform.Storage.Tests.Manager;

/// <content>Recovery points on disk, behind which no log may end.</content>
public sealed partial class LogManagerTests
{
    [Fact]
    public void A_log_that_was_checked_from_the_start_may_be_cut_and_killed()
    {
        StartFlushed();
        _files.Kill();
        _files.WriteAllBytes("/data/t-0/leader-epoch-checkpoint", []);      // what a power cut may leave

        Start().Logs[0].TruncateTo(5);
        _files.Kill();

        Assert.Equal(5, Start().Logs[0].LogEndOffset);
    }

    [Fact]
    public void Of_two_checkpoints_at_the_same_time_the_newer_offsets_stay()
    {
        var partition = new TopicPartition("t", 0);
        var directory = new LogDirectory("/data");
        var table = new OffsetTable(_files, "/data", OffsetCheckpoint.RecoveryPointFile);
        var newer = new Thread(() => table.Write(directory, () => [new(partition, 5)]));

        table.Write(directory, () =>
        {
            newer.Start();
            // It ends, or waits for this one.
            Assert.True(SpinWait.SpinUntil(() => newer.ThreadState is ThreadState.WaitSleepJoin or ThreadState.Stopped, Patience));
            return [new(partition, 10)];
        });
        newer.Join();

        Assert.Equal(5, table.OnDisk(partition));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Recovery_starts_inside_the_active_segment_and_restores_the_transactions_before_it(bool losesPower)
    {
        var manager = Start();
        var log = manager.GetOrCreate(At("t", 0), LogConfig.Default);
        var transaction = new TransactionAppend(VerificationGuard.NotAsked);
        log.AppendAsLeader(TestBatches.Transactional(7, 0, 0), 0, AppendOrigin.Client, 0, transaction);
        log.AppendAsLeader(TestBatches.Transactional(8, 0, 0), 0, AppendOrigin.Client, 0, transaction);
        log.AppendAsLeader(TestBatches.Abort(7, 0), 0, AppendOrigin.Coordinator, 0);
        for (var round = 0; round < 4; round++)
        {
            Fill(log, batches: 300);
            manager.AdvanceRecoveryPoints(log.LogDirectory, maxBytes: 1_000_000);
        }
        var producers = log.DescribeProducers();
        Assert.Equal(2, _files.List("/data/t-0").Count(static file => Path.GetExtension(file.Name) == ".snapshot"));
        if (losesPower)
            _files.Crash();
        else
            _files.Kill();
        _files.Operations.Clear();

        var recovered = Start(out var report).Logs[0];

        Assert.Equal(1, report.Recovery.BatchesChecked);
        Assert.InRange(_files.Operations[DiskOperation.Read], 1, 100);
        Assert.Equal(log.LogEndOffset, recovered.LogEndOffset);
        Assert.Equal(producers, recovered.DescribeProducers());
        Assert.Equal(7, Assert.Single(recovered.AbortedTransactions(0, 3)).ProducerId);
    }

    [Fact]
    public void Only_the_largest_logs_of_a_directory_above_its_recovery_limit_are_flushed()
    {
        var manager = Start();
        var small = manager.GetOrCreate(At("t", 0), LogConfig.Default);
        var large = manager.GetOrCreate(At("t", 1), LogConfig.Default);
        Fill(small, batches: 2);
        Fill(large, batches: 10);
        manager.AdvanceRecoveryPoints(small.LogDirectory, maxBytes: 100_000);
        Assert.Equal(0, large.RecoveryPoint);

        Fill(large, batches: 10);
        manager.AdvanceRecoveryPoints(small.LogDirectory, maxBytes: 100_000);

        Assert.Equal((0, 20), (small.RecoveryPoint, large.RecoveryPoint));
    }

    [Fact]
    public void Log_directories_are_loaded_at_the_same_time()
    {
        Format("/other", directoryId: 2);
        var options = Options("/data", "/other") with { LoadsDirectoriesInParallel = true };
        var before = new LogManager(_files, options);
        before.GetOrCreate(At("t", 0), LogConfig.Default);
        before.GetOrCreate(At("t", 1), LogConfig.Default);
        _files.Kill();
        using var both = new Barrier(2);

        var report = new LogManager(_files, options).LoadLogs(nowMs: 1000, _ =>
        {
            Assert.True(both.SignalAndWait(Patience));
            return null;
        });

        Assert.Equal((2, 2), (report.Logs, report.UncleanDirectories));
    }

    private static void Fill(UnifiedLog log, int batches)
    {
        for (var i = 0; i < batches; i++)
            log.AppendAsLeader(TestBatches.OfSize(5_000), 0, AppendOrigin.Client, 0);
    }

    // A log of ten records, all of them on disk by its recovery point.
    private UnifiedLog StartFlushed()
    {
        var manager = Start();
        var log = manager.GetOrCreate(At("t", 0), LogConfig.Default);
        for (var i = 0; i < 10; i++)
            log.AppendAsLeader(TestBatches.Of("flushed"), 0, AppendOrigin.Client, 0);
        log.Flush();
        manager.CheckpointRecoveryPoints();
        return log;
    }
}
