namespace Platform.Connect.Tests;

/// <summary>Each case follows one remedy for a missing topic or partition of a source, and compares the data.</summary>
public sealed class MissingTopicTests(MissingTopicTests.Broker kafka) : IClassFixture<MissingTopicTests.Broker>
{
    [Theory]
    [InlineData("If it does not exist, create it", false)]
    [InlineData("or set topic.creation.default.partitions and topic.creation.default.replication.factor", true)]
    public async Task Both_remedies_deliver_each_line_once(string advice, bool letsWorkerCreate)
    {
        var name = kafka.NewName("missing");
        await File.WriteAllLinesAsync(kafka.PathOf(name), ["a", "b"]);
        await using var worker =
            await TestWorker.StartAsync(kafka.NewCluster(("connector.allowed.paths", kafka.PathOf(""))));
        var config = new Config(("connector.class", "FileStreamSource"), ("file", kafka.PathOf(name)),
            ("topic", name), ("value.converter", "StringConverter"), ("producer.override.max.block.ms", "2000"));
        await worker.PutAsync(name, config);
        Assert.Contains(advice, (string?)(await worker.TasksAsync(name, "FAILED"))[0]!["trace"]);

        if (letsWorkerCreate)
        {
            await worker.PutAsync(name, config.With([
                new("topic.creation.default.partitions", "1"), new("topic.creation.default.replication.factor", "1"),
                new("producer.override.max.block.ms", "60000")]));
        }
        else
        {
            await kafka.Admin.CreateTopicsAsync([new NewTopic(name, 1, 1)]).ThrowIfAnyFailed();
            await worker.CallAsync("POST", $"/connectors/{name}/tasks/0/restart");
        }

        await Eventually.TrueAsync(async () => (await kafka.Admin.ListTopicsAsync()).Any(topic => topic.Name == name));
        await Eventually.AssertAsync(async () =>
            Assert.Equal(["a", "b"], (await kafka.ReadAllAsync(name)).Select(record => record.Value)));
    }

    [Fact]
    public async Task The_advised_partitions_receive_each_record_once()
    {
        var name = kafka.NewName("small");
        await kafka.Admin.CreateTopicsAsync([new NewTopic(name, 1, 1)]).ThrowIfAnyFailed();
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());
        await worker.PutAsync(name, WorkerApi.Counter(
            name, ("count", "3"), ("partition", "2"), ("producer.override.max.block.ms", "2000")));
        Assert.Contains("Add partitions to the topic", (string?)(await worker.TasksAsync(name, "FAILED"))[0]!["trace"]);

        await kafka.Admin.CreatePartitionsAsync([new NewPartitions(name, 3)]).ThrowIfAnyFailed();
        await worker.CallAsync("POST", $"/connectors/{name}/tasks/0/restart");

        await Eventually.AssertAsync(async () =>
            Assert.Equal([1, 2, 3], (await kafka.ReadAllAsync(name)).Select(record => record.Count.Number)));
    }

    public sealed class Broker : KafkaFixture
    {
        protected override IReadOnlyDictionary<string, string> Settings =>
            new Config(base.Settings).With([new("auto.create.topics.enable", "false")]).Values;
    }
}
