using static Platform.Connect.Tests.Support.WorkerApi;

namespace Platform.Connect.Tests;

/// <summary>Our workers and Apache Kafka's take turns on the same three topics.</summary>
[Trait("Suite", "Slow")]
public sealed class TakeoverTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    [Fact, Requires(Need.ConnectRecordings)]
    public async Task Connectors_states_and_offsets_pass_from_Java_workers_to_ours_and_back()
    {
        var cluster = kafka.NewCluster(("exactly.once.source.support", "enabled"), ("session.timeout.ms", "10000"), ("heartbeat.interval.ms", "500"));
        var file = kafka.PathOf("lines.txt");
        await using var java = await WorkerProcess.StartJavaAsync(cluster, kafka.PathOf("java"));
        // Apache Kafka's worker rejects requests during a rebalance.
        await Eventually.AssertAsync(() => java.PutAsync("source", Counter("counts", ("tasks.max", "2"), ("count", "10"))));
        await Eventually.AssertAsync(() => java.PutAsync("sink", Lines("counts", file)));
        await Eventually.AssertAsync(() => java.PutAsync("idle", Counter("idle")));
        await Eventually.AssertAsync(() => java.CallAsync("PUT", "/connectors/idle/stop"));
        await java.OffsetsAsync("source", """{"n":10}""", """{"n":10}""");
        await Eventually.LinesAsync(file, 20);
        await java.Process.TerminateAsync();

        await using (var ours = await TestWorker.StartAsync(cluster))
        {
            await ours.TasksAsync("source", "RUNNING", "RUNNING");
            await ours.CallAsync("PATCH", "/connectors/source/config", """{"count":15}""");
            await Eventually.LinesAsync(file, 30);
            await Eventually.EqualAsync("STOPPED", async () => (string?)(await ours.GetAsync("/connectors/idle/status"))["connector"]!["state"]);
            await ours.PutAsync("new", Counter("new"));
            await ours.CallAsync("PUT", "/connectors/new/pause");
        }

        await java.RestartAsync();
        await Eventually.AssertAsync(() => java.CallAsync("PATCH", "/connectors/source/config", """{"count":20}"""));
        await java.OffsetsAsync("source", """{"n":20}""", """{"n":20}""");
        await Eventually.LinesAsync(file, 40);
        await Eventually.EqualAsync("PAUSED", async () => (string?)(await java.GetAsync("/connectors/new/status"))["connector"]!["state"]);
        var counts = (await kafka.ReadAllAsync("counts")).Select(record => record.Count).ToList();
        Assert.Equal((40, 40), (counts.Count, counts.Distinct().Count()));
    }
}
