using System.Diagnostics;
using Platform.Testing.Servers;

namespace Platform.Chaos.Pipeline;

/// <summary>
/// Each run takes a slow backup under transfers and a rolling restart, destroys the cluster, and restores it. The next
/// run continues with the restored pipeline.
/// </summary>
internal sealed class RestoreCampaign(
    ThreeBrokers brokers, PipelineServers servers, Bank bank, BankPipeline pipeline, Random random)
{
    public const string Name = "pipeline-restore";
    public const string About = "the pipeline is backed up during a rolling restart, destroyed and restored";

    private const string SlotIsAhead = "replication slot .* is already at .* restored from a backup";

    private readonly RestoredTopics _topics = new(brokers.Client);
    private readonly SlotRepair _repair = new(servers, bank, pipeline);

    /// <summary>Throws at the first wrong result, or at the end if a backup has failed.</summary>
    public static async Task RunAsync(int runs, int seed, string folder)
    {
        await using var postgres = await PostgresServer.StartAsync();
        var bank = new Bank(postgres, seed);
        await bank.CreateAsync();
        await using var brokers = new ThreeBrokers(folder);
        await brokers.StartAsync();
        await using var servers =
            new PipelineServers(folder, TestCommand.Platform()) { OtherBrokers = brokers.BootstrapServers };
        await servers.StartAllAsync();
        using var pipeline = new BankPipeline(servers, bank);
        await pipeline.CreateAsync();
        var campaign = new RestoreCampaign(brokers, servers, bank, pipeline, new Random(seed));
        await campaign.CheckDatabaseAsync();
        var restored = 0;
        for (var run = 1; run <= runs; run++)
        {
            Console.WriteLine($"run {run}");
            var clock = Stopwatch.StartNew();
            if (await campaign.RunOnceAsync(Path.Combine(folder, $"backup-{run}"), usesSlotCopy: run % 2 == 1))
                restored++;
            await campaign.CheckDatabaseAsync();
            Console.WriteLine($"  equal to PostgreSQL after {clock.Elapsed.TotalSeconds:F0} s");
        }
        Console.WriteLine($"{restored} of {runs} backups exited with 0, and each of those gave exact totals.");
        Assert.True(restored == runs, "A backup has failed or was incomplete.");
    }

    private async Task<bool> RunOnceAsync(string backup, bool usesSlotCopy)
    {
        var entriesBefore = (await _topics.EntryIdsAsync()).Count;
        await _repair.CopySlotAsync();
        var clock = Stopwatch.StartNew();
        var result = await BackUpUnderLoadAsync(backup);
        Console.WriteLine($"  the backup exited with {result.ExitCode} after {clock.Elapsed.TotalSeconds:F0} s");
        if (result.ExitCode != 0)
        {
            Console.WriteLine($"  {result.Errors.Trim().Split('\n')[^1]}");
            return false;
        }
        await ReplaceClusterAsync(backup);

        // Connect is still down, so no repair can hide an error in the restored topics.
        var ids = await _topics.EntryIdsAsync();
        Assert.True(ids.Count >= entriesBefore, $"{ids.Count} of {entriesBefore} earlier entries were restored.");
        Assert.Equal(Enumerable.Range(1, ids.Count).Select(id => (long)id), ids);
        await servers.StartAsync(Role.Sql);
        await UntilEqualAsync(_topics.DifferencesAsync, pipeline.QueryFailuresAsync);
        Console.WriteLine($"  equal to the {ids.Count} restored entries after {clock.Elapsed.TotalSeconds:F0} s");

        await servers.StartAsync(Role.Connect);
        await RepairSourceAsync(usesSlotCopy, ids.Count);
        return true;
    }

    private async Task<CommandResult> BackUpUnderLoadAsync(string backup)
    {
        using var stop = new CancellationTokenSource();
        var transfers = bank.TransferUntilAsync(stop.Token);
        var restarts = RestartUntilAsync(random.Next(ThreeBrokers.Count), stop.Token);
        try
        {
            return await BackUpSlowlyAsync(backup);
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(transfers, restarts);
        }
    }

    private async Task RestartUntilAsync(int first, CancellationToken stop)
    {
        for (var node = first; !stop.IsCancellationRequested; node++)
            await brokers.RestartAsync(node % ThreeBrokers.Count);
    }

    // The pauses let transactions, compaction and elections happen between any two steps of the command.
    private async Task<CommandResult> BackUpSlowlyAsync(string backup)
    {
        await using var process =
            TestCommand.Platform("backup", "create", backup, "-b", brokers.BootstrapServers).Start();
        var clock = Stopwatch.StartNew();
        while (process.IsRunning)
        {
            Assert.True(clock.Elapsed < TimeSpan.FromMinutes(5), $"The backup does not end: {process.Log}");
            process.Send(Signal.Stop);
            await Task.Delay(random.Next(200));
            process.Send(Signal.Continue);
            await Task.Delay(random.Next(5, 100));
        }
        return await process.UntilExitAsync();
    }

    private async Task ReplaceClusterAsync(string backup)
    {
        await servers.StopAsync(Role.Connect, isClean: false);
        await servers.StopAsync(Role.Sql, isClean: false);
        await brokers.DestroyAsync();
        Directory.Delete(servers.StateDirectory, recursive: true);
        await brokers.StartAsync();
        await TestCommand.Platform("backup", "restore", backup, "-b", brokers.BootstrapServers).SucceedAsync();
    }

    // The connector continues by itself only if it has confirmed nothing since the cut.
    private async Task RepairSourceAsync(bool usesSlotCopy, long lastRestoredEntry)
    {
        await bank.TransferAsync();
        List<Failure> failures = [];
        await Eventually.TrueAsync(async () =>
        {
            failures = await pipeline.FailuresAsync();
            return failures.Count > 0 || (await _topics.EntryIdsAsync()).Count > lastRestoredEntry;
        });
        if (failures.Count == 0)
        {
            Console.WriteLine("  change capture continued");
            return;
        }
        Assert.Equal(BankPipeline.Source, Assert.Single(failures).Component);
        Assert.Matches(SlotIsAhead, failures[0].Message);
        Console.WriteLine($"  the slot is ahead; repair with {(usesSlotCopy ? "its copy" : "a snapshot")}");
        await (usesSlotCopy ? _repair.UseCopyAsync() : _repair.SnapshotAsync(lastRestoredEntry));
        await Eventually.TrueAsync(async () => (await pipeline.FailuresAsync()).Count == 0);
        // Writes stay paused until then, because a snapshot would also read the new rows that the log delivers.
        await UntilEqualAsync(bank.DifferencesAsync, pipeline.FailuresAsync);
    }

    private async Task CheckDatabaseAsync()
    {
        await bank.TransferAsync();
        await UntilEqualAsync(bank.DifferencesAsync, pipeline.FailuresAsync);
    }

    private static async Task UntilEqualAsync(Func<Task<string[]>> differences, Func<Task<List<Failure>>> failures)
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var rows = await differences();
            var failed = await failures();
            Assert.True(failed.Count == 0, string.Join('\n', failed));
            if (rows.Length == 0)
                return;
            Assert.True(clock.Elapsed < Eventually.Timeout, string.Join('\n', rows.Order().Take(10)));
            await Task.Delay(TimeSpan.FromMilliseconds(300));
        }
    }
}
