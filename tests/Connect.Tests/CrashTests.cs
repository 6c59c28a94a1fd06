using System.Diagnostics;
using Xunit.Abstractions;
using static Platform.Connect.Tests.Support.WorkerApi;

namespace Platform.Connect.Tests;

/// <summary>Worker processes that are killed or frozen.</summary>
public sealed class CrashTests(KafkaFixture kafka, ITestOutputHelper output) : IClassFixture<KafkaFixture>
{
    private const string Endless = "1000000000";

    private readonly string _name = kafka.NewName("orders");

    [Fact, Trait("Suite", "Slow")]
    public Task An_exactly_once_source_survives_kills() => KillRepeatedlyAsync(kills: 4);

    [Fact, Trait("Suite", "Long")]
    public Task An_exactly_once_source_survives_fifty_kills() => KillRepeatedlyAsync(kills: 50);

    [Fact, Trait("Suite", "Slow"), Requires(Need.Linux)]
    public async Task A_frozen_worker_loses_its_tasks_and_writes_nothing_twice_when_it_wakes_up()
    {
        var cluster = ExactlyOnceCluster();
        var file = kafka.PathOf($"{_name}.txt");
        await using var frozen = await WorkerProcess.StartAsync(cluster, kafka.PathOf(_name));
        await frozen.PutAsync("source", Counter(_name, ("count", Endless)));
        await frozen.PutAsync(_name, Lines(_name, file, ("consumer.override.isolation.level", "read_committed")));
        await frozen.TasksAsync(_name, "RUNNING");
        await ProgressAsync();

        await frozen.Process.FreezeAsync();
        var clock = Stopwatch.StartNew();
        await using var successor = await TestWorker.StartAsync(cluster);
        await ProgressAsync();
        var produced = (await kafka.ReadAllAsync(_name)).Count;
        await Eventually.AssertAsync(async () => Assert.True(File.Exists(file) && (await File.ReadAllLinesAsync(file)).Length > produced));
        output.WriteLine($"The source and the sink processed records again after {clock.ElapsedMilliseconds} ms.");
        frozen.Process.Send(Signal.Continue);

        await Eventually.AssertAsync(() => frozen.GetAsync("/health"));
        await frozen.TasksAsync("source", "RUNNING");
        await ProgressAsync();
        await AssertEachNumberOnceAsync();
    }

    private Config ExactlyOnceCluster() => kafka.NewCluster(("exactly.once.source.support", "enabled"), ("session.timeout.ms", "2000"));

    private async Task KillRepeatedlyAsync(int kills)
    {
        var cluster = ExactlyOnceCluster();
        await using var first = await WorkerProcess.StartAsync(cluster, kafka.PathOf(_name));
        await using var second = await WorkerProcess.StartAsync(cluster, kafka.PathOf(_name));
        await first.PutAsync("source", Counter(_name, ("count", Endless), ("tasks.max", "2"), ("exactly.once.support", "required")));
        for (var kill = 0; kill < kills; kill++)
        {
            var victim = kill % 2 == 0 ? first : second;
            await Eventually.AssertAsync(async () =>
                Assert.Contains(await victim.TasksAsync("source", "RUNNING", "RUNNING"), task => (string?)task!["worker_id"] == victim.Id));
            await ProgressAsync();
            await victim.Process.KillAsync();
            await victim.RestartAsync();
        }
        await first.TasksAsync("source", "RUNNING", "RUNNING");
        await ProgressAsync();
        await AssertEachNumberOnceAsync();
    }

    private async Task ProgressAsync()
    {
        async Task<long> StableOffsetAsync()
        {
            var partition = new TopicPartition(_name, 0);
            var specs = new Dictionary<TopicPartition, OffsetSpec> { [partition] = OffsetSpec.Latest };
            return (await kafka.Admin.ListOffsetsAsync(specs, readCommitted: true))[partition].Offset;
        }

        await Eventually.AssertAsync(async () => Assert.Equal(ErrorCode.None, (await kafka.Admin.DescribeTopicsAsync([_name]))[0].Error));
        var before = await StableOffsetAsync();
        await Eventually.AssertAsync(async () => Assert.True(await StableOffsetAsync() > before + 50));
    }

    private async Task AssertEachNumberOnceAsync()
    {
        var counts = (await kafka.ReadAllAsync(_name)).Select(record => record.Count).ToList();
        output.WriteLine($"{counts.Count} records");
        Assert.NotEmpty(counts);
        foreach (var lane in counts.GroupBy(count => count.Lane, count => (int)count.Number))
            Assert.Equal(Enumerable.Range(1, lane.Count()), lane);
    }
}
