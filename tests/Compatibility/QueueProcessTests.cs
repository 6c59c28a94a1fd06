using System.Text.RegularExpressions;

namespace Platform.Compatibility;

[Requires(Need.Node)]
public sealed class QueueProcessTests
{
    [Fact]
    public async Task The_standardwebhooks_library_verifies_both_secrets_of_a_rotation_and_no_other()
    {
        await using var platform = await PlatformProcess.StartAsync();
        using var scenario = new QueueScenario(platform.BootstrapServers, platform.Rest);
        await scenario.CreateTopicAsync(partitions: 1);
        await scenario.CallAsync(HttpMethod.Put, "hook", new { topic_name = QueueScenario.Topic, max_attempts = 1_000 });
        string[] secrets = [QueueScenario.NewSecret(), QueueScenario.NewSecret()];
        foreach (var secret in secrets)
            await scenario.PutWebhookAsync("hook", secret);

        foreach (var (number, secret) in secrets.Index())
        {
            await using var endpoint = scenario.StartEndpoint(secret);
            await scenario.ProduceAsync([number]);
            await endpoint.UntilLineAsync($"\"{number}\"");
        }

        await using var stranger = scenario.StartEndpoint(QueueScenario.NewSecret());
        await scenario.ProduceAsync([2]);
        await Eventually.MatchAsync(
            () => scenario.CallAsync(HttpMethod.Get, "hook"), queue => queue.GetRawText().Contains("HTTP 400"));
        Assert.Empty(QueueScenario.HandledBy(stranger));
    }

    [Fact, Requires(Need.ApacheKafka), Trait("Suite", "Slow")]
    public async Task A_queue_works_on_Apache_Kafka()
    {
        await using var kafka = new KafkaProcess(Implementation.ApacheKafka);
        await kafka.StartAsync("offsets.topic.num.partitions=1");
        await using var proxy = TestCommand.Platform(
            "api", "-b", kafka.BootstrapServers, "--rest-port", "0", "--registry-port", "0").Start();
        var rest = new Uri(Regex.Match(await proxy.UntilReadyAsync(), @"rest (\S+)").Groups[1].Value);
        using var scenario = new QueueScenario(kafka.BootstrapServers, rest);
        await scenario.CreateTopicAsync(partitions: 3);
        await scenario.ProduceAsync(Enumerable.Range(0, 3_000));
        await scenario.CallAsync(HttpMethod.Put, "work", new { topic_name = QueueScenario.Topic, retry_backoff_ms = 1 });

        await using var worker = scenario.StartWorker("work");

        await scenario.UntilDrainedAsync("work");
        Assert.Equal([0], await scenario.DeadLettersAsync("work"));
        var redrive = await scenario.CallAsync(HttpMethod.Post, "work/dead-letters:redrive", new { all = true });
        Assert.Equal(1, redrive.GetProperty("count").GetInt32());
        await scenario.UntilDrainedAsync("work");
        await worker.KillAsync();
        Assert.Equal(Enumerable.Range(1, 2_999), QueueScenario.HandledBy(worker).Order());
        await scenario.CallAsync(HttpMethod.Delete, "work");
    }
}
