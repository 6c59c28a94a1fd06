namespace Platform.Connect.Tests;

public sealed class HttpReporterTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    [Fact]
    public async Task Responses_go_to_the_reporters_topics_and_a_rejected_record_to_the_dead_letter_topic()
    {
        using var server = new RecordingServer { Respond = request => request.Body == "bad" ? (400, "not \"ok\"") : (200, "stored") };
        await kafka.ProduceAsync("orders", "bad", "good");
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());

        await worker.PutAsync("hook", new Config(("connector.class", "io.confluent.connect.http.HttpSinkConnector"), ("topics", "orders"),
            ("http.api.url", server.Url), ("value.converter", "StringConverter"), ("errors.tolerance", "all"), ("errors.deadletterqueue.topic.name", "dead"),
            ("reporter.bootstrap.servers", kafka.BootstrapServers), ("reporter.result.topic.value.format", "string")));

        await Eventually.AssertAsync(() => Task.FromResult(Assert.Single(server.Accepted)));
        await Eventually.AssertAsync(async () => Assert.Equal("stored", Assert.Single(await kafka.ReadAllAsync("hook-success")).Value));
        await Eventually.AssertAsync(
            async () => Assert.Equal("not \"ok\"", (string?)JsonNode.Parse(Assert.Single(await kafka.ReadAllAsync("hook-error")).Value!)));
        await Eventually.AssertAsync(async () => Assert.Equal("bad", Assert.Single(await kafka.ReadAllAsync("dead")).Value));
    }
}
