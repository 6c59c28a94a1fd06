namespace Platform.Compatibility;

/// <summary>The whole process with two log directories, of which one answers EIO: a library in front of libc fails the
/// calls.</summary>
[Trait("Suite", "Slow"), Requires(Need.Gcc)]
public sealed class BrokenDiskTests : IDisposable
{
    private readonly TemporaryDirectory _broken = new();
    private readonly TemporaryDirectory _sound = new();
    private readonly TemporaryDirectory _elsewhere = new();
    private int _next;

    public void Dispose()
    {
        _broken.Dispose();
        _sound.Dispose();
        _elsewhere.Dispose();
    }

    [Theory, Requires(Need.Python)]
    [InlineData("append", "write .log")]
    [InlineData("flush", "flush .log")]
    [InlineData("EACCES at a segment roll", "open .log 13")]
    public Task A_failed_write_takes_only_its_log_directory_offline(string when, string rule) => AssertOnlyOneDirectoryFailsAsync(when, rule);

    [Theory, Trait("Suite", "Long"), Requires(Need.Python)]
    [InlineData("index of a full segment", "write .index")]
    [InlineData("producer snapshot of a new segment", "write .snapshot")]
    [InlineData("checkpoint", "rename replication-offset-checkpoint")]
    [InlineData("compaction", "write .cleaned")]
    [InlineData("EROFS at a checkpoint", "open replication-offset-checkpoint 30")]
    [InlineData("EPERM at a compaction swap", "rename .cleaned 1")]
    public Task A_failure_on_any_other_file_does_the_same(string when, string rule) => AssertOnlyOneDirectoryFailsAsync(when, rule);

    private async Task AssertOnlyOneDirectoryFailsAsync(string when, string rule)
    {
        await using var broker = await StartAsync();
        await CreateAsync(broker, "lost", "flush.messages=100");
        await CreateAsync(broker, "kept");
        await CreateAsync(broker, "compacted", "cleanup.policy=compact", "min.cleanable.dirty.ratio=0.01");
        Assert.True(Directory.Exists($"{_broken.Path}/lost-0") && Directory.Exists($"{_broken.Path}/compacted-0"), when);
        Assert.Null(await FillAsync(broker, "lost", limit: 1000));

        await File.WriteAllTextAsync(Rule, rule);
        var offline = broker.UntilLineAsync($"{_broken.Path} failed and is offline");
        while (!offline.IsCompleted)
        {
            await FillAsync(broker, "lost", limit: 1500);
            // Offline, it leads nothing any more, and a producer would wait for a leader.
            if (!offline.IsCompleted)
                await FillAsync(broker, "compacted", limit: 1500);
        }
        await offline;
        File.Delete(Rule);

        // A disk that failed once is not believed again before the next start: what lies there has no leader (KIP-858).
        await UntilLeaderlessAsync(broker, "lost");
        Assert.Null(await FillAsync(broker, "kept", limit: 1000));
        await AllIsThereAsync(broker, "kept");
        await broker.KillAsync();
        await broker.StartAsync();
        await AllIsThereAsync(broker, "lost");
        await AllIsThereAsync(broker, "kept");
        Assert.Null(await FillAsync(broker, "lost", limit: 100));
    }

    [Fact]
    public async Task A_node_whose_metadata_cannot_be_flushed_stops_with_exit_code_1_and_says_why()
    {
        await using var broker = await StartAsync();
        await broker.KillAsync();
        broker.Environment["FAULT_DIR"] = _sound.Path;
        await broker.StartAsync();

        await File.WriteAllTextAsync(Rule, "flush __cluster_metadata");
        await ClientScript.PlatformAsync("topics", "create", "never", "-b", broker.BootstrapServers);

        Assert.Equal(1, await broker.ExitCodeAsync());
        Assert.Contains(broker.Lines, line => line.StartsWith("error:", StringComparison.Ordinal)
            && line.Contains("flushing", StringComparison.OrdinalIgnoreCase));
    }

    [Theory, Requires(Need.Python)]
    [InlineData("ENOSPC", "mkdir late 28")]
    [InlineData("EDQUOT", "open / 122")]
    [InlineData("ENFILE", "open / 23")]
    [InlineData("EMFILE", "open / 24")]
    public async Task A_log_directory_stays_online_while_a_resource_is_exhausted(string error, string rule)
    {
        await using var broker = await StartAsync(logDirs: _broken.Path);

        await File.WriteAllTextAsync(Rule, rule);
        await CreateAsync(broker, "late");
        await broker.UntilLineAsync("late-0 failed to become leader or follower");
        File.Delete(Rule);

        await broker.UntilLineAsync("late-0 became leader or follower");
        Assert.Null(await FillAsync(broker, "late", limit: 1000));
        Assert.False(broker.Lines.Any(line => line.Contains("is offline", StringComparison.Ordinal)), error);
    }

    [Fact, Requires(Need.Python)]
    public async Task Compaction_and_deletion_work_where_open_files_cannot_be_renamed()
    {
        await using var broker = await StartAsync(logDirs: _broken.Path);
        await File.WriteAllTextAsync(Rule, "rename-open");
        await CreateAsync(broker, "compacted", "cleanup.policy=compact", "min.cleanable.dirty.ratio=0.01");
        Assert.Null(await FillAsync(broker, "compacted", limit: 3000));
        await broker.UntilLineAsync("compacted-0: compacted from offset");

        await ClientScript.PlatformAsync("topics", "delete", "compacted", "-b", broker.BootstrapServers);
        await CreateAsync(broker, "compacted");

        File.Delete(Notes("compacted"));
        Assert.Null(await FillAsync(broker, "compacted", limit: 1000));
        await AllIsThereAsync(broker, "compacted");
    }

    [Fact, Requires(Need.Python)]
    public async Task Deleting_a_topic_waits_for_a_slow_flush_where_open_files_cannot_be_renamed()
    {
        await using var broker = await StartAsync(logDirs: _broken.Path, slowFlush: ".log.cleaned");
        await File.WriteAllTextAsync(Rule, "rename-open");
        await CreateAsync(broker, "compacted", "cleanup.policy=compact");
        Assert.Null(await FillAsync(broker, "compacted", limit: 1500));
        var directory = _broken.PathOf("compacted-0");
        await broker.UntilAsync(() => Directory.GetFiles(directory, "*.log.cleaned").Any(file => new FileInfo(file).Length > 0));

        await ClientScript.PlatformAsync("topics", "delete", "compacted", "-b", broker.BootstrapServers);

        await broker.UntilAsync(() => !Directory.Exists(directory));
        await CreateAsync(broker, "next");
        Assert.Null(await FillAsync(broker, "next", limit: 100));
    }

    private string Rule => Path.Combine(_elsewhere.Path, "rule");

    private async Task<BrokerProcess> StartAsync(string? logDirs = null, string? slowFlush = null)
    {
        var library = Path.Combine(_elsewhere.Path, "eio.so");
        await ClientScript.RunAsync("gcc",
            ["-shared", "-fPIC", "-O1", "-o", library, ClientScript.PathOf("faults", "eio.c"), "-ldl"],
            input: null);
        // The metadata takes the sound directory, so that the next partition goes to the broken one.
        var broker = new BrokerProcess(
            "log.dirs=" + (logDirs ?? $"{_sound.Path},{_broken.Path}"), $"metadata.log.dir={_sound.Path}", "log.segment.bytes=1048576",
            "replica.high.watermark.checkpoint.interval.ms=200", "log.cleaner.backoff.ms=100");
        broker.Environment["LD_PRELOAD"] = library;
        broker.Environment["FAULT_DIR"] = _broken.Path;
        broker.Environment["FAULT_RULE"] = Rule;
        if (slowFlush is not null)
            broker.Environment["FAULT_SLOW_FLUSH"] = slowFlush;
        await broker.StartAsync();
        return broker;
    }

    private static async Task CreateAsync(BrokerProcess broker, string topic, params string[] settings)
    {
        var (exitCode, _, errors) = await ClientScript.PlatformAsync(
            ["topics", "create", topic, .. settings.SelectMany(setting => (string[])["--config", setting]), "-b", broker.BootstrapServers]);
        Assert.True(exitCode == 0, $"creating {topic}: {errors}\n{broker.Log}");
    }

    // The name of the first refusal.
    private async Task<string?> FillAsync(BrokerProcess broker, string topic, int limit)
    {
        _next += 1_000_000;
        var filled = await ClientScript.PythonAsync(
            "disk.py", "fill", broker.BootstrapServers, topic, Notes(topic), $"{_next}", $"{limit}");
        return filled.GetProperty("error").GetString();
    }

    private async Task UntilLeaderlessAsync(BrokerProcess broker, string topic)
    {
        for (var tries = 0; tries < 60; tries++)
            if ((await ClientScript.PythonAsync("disk.py", "leader", broker.BootstrapServers, topic, Notes(topic)))
                .GetProperty("leader").GetInt32() == -1)
                return;
        Assert.Fail($"{topic} has a leader although its directory is offline");
    }

    private async Task AllIsThereAsync(BrokerProcess broker, string topic)
    {
        var read = await ClientScript.PythonAsync("disk.py", "read", broker.BootstrapServers, topic, Notes(topic));
        Assert.InRange(read.GetProperty("acknowledged").GetInt32(), 1000, int.MaxValue);
        Assert.Equal((0, 0), (read.GetProperty("missing").GetInt32(), read.GetProperty("repeated").GetInt32()));
    }

    private string Notes(string topic) => Path.Combine(_elsewhere.Path, $"acknowledged-{topic}");
}
