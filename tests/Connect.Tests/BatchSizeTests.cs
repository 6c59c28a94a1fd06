using Platform.Client.Producing;
using Platform.Connect.Tasks;

namespace Platform.Connect.Tests;

public sealed class BatchSizeTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    [Theory]
    [InlineData(10_000_000, 1_048_576, TopicLimitCache.MaxBatchSize)]
    [InlineData(100_000, 1_048_576, 50_000)]
    [InlineData(10_000_000, 80_000, 40_000)]
    public async Task Batches_of_a_busy_source_stay_within_the_limits_of_the_topic_and_the_producer(
        int maxMessageBytes, int maxRequestSize, int expected)
    {
        var topic = kafka.NewName("orders");
        var configs = new Dictionary<string, string?> { ["max.message.bytes"] = $"{maxMessageBytes}" };
        await kafka.Admin.CreateTopicsAsync([new NewTopic(topic, 1, 1) { Configs = configs }]).ThrowIfAnyFailed();
        var options = ProducerOptions.From(kafka.Admin.Cluster.Options) with { MaxRequestSize = maxRequestSize };
        await using var sizes = new TopicLimitCache(options);

        Assert.Equal(0, sizes.BatchSizeOf(topic));
        await Eventually.EqualAsync(expected, () => Task.FromResult(sizes.BatchSizeOf(topic)));
    }
}
