namespace Platform.ConfluentClient;

/// <summary>Clients tell their metrics to whoever subscribes (KIP-714).</summary>
[Collection(PlatformCollection.Name)]
public sealed class TelemetryTests(PlatformFixture platform)
{
    private static readonly HttpClient Http = new();

    [Fact, Requires(Need.Prometheus)]
    public async Task Metrics_of_a_producer_that_somebody_subscribed_to_stand_at_metrics()
    {
        await ClientScript.RunAsync(Tools.Dotnet, [Artifacts.Binary, "configs", "alter", "--client-metrics", "of-the-shop",
            "--set", "metrics=org.apache.kafka.producer.", "--set", "interval.ms=200", "--set", "match=client_id=shop-.*",
            "--bootstrap-server", platform.Process.BootstrapServers], input: null);
        var topic = await platform.NewTopicAsync();
        using var chosen = platform.NewProducer(config => config.ClientId = "shop-7");
        using var other = platform.NewProducer(config => config.ClientId = "office");

        await PlatformFixture.EventuallyAsync(async () =>
        {
            await chosen.ProduceAsync(topic, new Message<string, string> { Value = "a" });
            await other.ProduceAsync(topic, new Message<string, string> { Value = "b" });
            var page = await Http.GetStringAsync(new Uri(platform.Process.Dashboard, "/metrics"));
            Assert.Matches("org_apache_kafka_producer_connection_creation_total{broker=\"[123]\",client_id=\"shop-7\",[^\n]*"
                + "client_software_name=\"confluent-kafka-dotnet\"[^\n]*} [1-9]", page);
            Assert.DoesNotContain("client_id=\"office\"", page);
        });
        Assert.Equal("", await ClientScript.RunAsync(
            "promtool", ["check", "metrics"], await Http.GetStringAsync(new Uri(platform.Process.Dashboard, "/metrics"))));
    }
}
