using Microsoft.Extensions.Logging.Abstractions;
using Platform.Broker.Lifecycle;
using Platform.Cluster.Configuration;
using Platform.Storage;
using Platform.Storage.Directories;
using Platform.Storage.Manager;

namespace Platform.Broker.Tests.Lifecycle;

/// <summary>When rounds of scrubbing begin.</summary>
public sealed class ScrubWorkerTests
{
    private readonly MemoryFileSystem _files = new();
    private readonly FakeClock _time = new();
    private readonly LogManager _logs;

    public ScrubWorkerTests()
    {
        new MetaProperties("c", 1, new Uuid(0x4000, 1)).Write(_files, "/data");
        _logs = new LogManager(_files, new LogManagerOptions { LogDirectories = ["/data"], NodeId = 1 });
        var log = _logs.GetOrCreate(new TopicIdPartition(new Uuid(0x4000, 7), new TopicPartition("t", 0)), LogConfig.Default);
        log.AppendAsLeader(TestBatches.Of("a", "b"), 0, AppendOrigin.Client, 0);
        log.Roll();
        log.Flush();
        _files.Damage("/data/t-0/00000000000000000000.log", 70);
    }

    [Fact]
    public async Task A_round_begins_some_time_after_the_start_and_again_after_the_interval()
    {
        using var worker = Worker(new() { ["platform.scrub.interval.ms"] = "3600000" });

        _time.Advance(ScrubWorker.InitialDelay - ScrubWorker.TickInterval);
        Assert.Equal(0, _logs.Scrubber.BytesRead);
        _time.Advance(ScrubWorker.TickInterval);
        await Eventually.TrueAsync(() => worker.Rounds == 1);
        Assert.Single(_logs.Scrubber.Corrupt);
        _time.Advance(TimeSpan.FromMinutes(59));
        Assert.Equal(1, worker.Rounds);
        _time.Advance(TimeSpan.FromMinutes(1));
        await Eventually.TrueAsync(() => worker.Rounds == 2);
    }

    [Fact]
    public void A_rate_of_zero_turns_it_off()
    {
        using var worker = Worker(new() { ["platform.scrub.max.bytes.per.second"] = "0" });

        _time.Advance(TimeSpan.FromDays(30));

        Assert.Equal(0, _logs.Scrubber.BytesRead);
    }

    [Fact]
    public void Only_the_default_rate_grows_with_the_logs()
    {
        const long twoTerabytes = 2_000_000_000_000;
        var configured = LoneNode.Config(new() { ["platform.scrub.max.bytes.per.second"] = "1048576" });

        Assert.Equal(1 << 20, ScrubWorker.BytesPerSecond(LoneNode.Config([]), totalBytes: 1000));
        Assert.Equal(twoTerabytes / (7 * 86_400), ScrubWorker.BytesPerSecond(LoneNode.Config([]), twoTerabytes));
        Assert.Equal(1 << 20, ScrubWorker.BytesPerSecond(configured, twoTerabytes));
    }

    private ScrubWorker Worker(Dictionary<string, string> settings)
    {
        var config = LoneNode.Config(settings);
        return new ScrubWorker(_logs.Scrubber, () => config, _time, NullLogger.Instance);
    }
}
