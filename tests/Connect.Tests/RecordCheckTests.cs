using Platform.Client.Producing;
using Platform.Connect.Tasks;
using Platform.Testing.S3;

namespace Platform.Connect.Tests;

public sealed class RecordCheckTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    [Fact]
    public async Task The_lookup_of_limits_outlasts_the_timeout_of_its_client()
    {
        var limit = new Dictionary<string, string?> { ["max.message.bytes"] = "1000" };
        await kafka.Admin.CreateTopicsAsync([new NewTopic("small", 1, 1) { Configs = limit }]).ThrowIfAnyFailed();
        await using var producer = new KafkaProducer(new() { BootstrapServers = kafka.BootstrapServers });
        await using var wire = new TroubledWire(new Uri($"tcp://{kafka.BootstrapServers}").Port);
        var requests = 0;
        wire.Up = (_, _) => Task.FromResult(Interlocked.Increment(ref requests) > 2);
        ProducerOptions options =
            new() { BootstrapServers = $"127.0.0.1:{wire.Endpoint.Port}", DefaultApiTimeoutMs = 1 };
        await using var limits = new TopicLimitCache(options);
        var check = new RecordCheck(producer, options, limits);

        var checking = check.CheckAsync(new ProducerRecord("small", new byte[2_000]), CancellationToken.None);

        await Assert.ThrowsAsync<DataException>(checking.AsTask);
    }
}
