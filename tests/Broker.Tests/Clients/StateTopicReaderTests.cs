using System.Text;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Operations.Services;

namespace Platform.Broker.Tests.Clients;

public sealed class StateTopicReaderTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(5)]
    public async Task A_topic_that_replaces_the_one_that_was_read_is_reported_and_read_from_its_start(int records)
    {
        await using var cluster = await TestCluster.StartBrokersAsync(1);
        await using var admin = cluster.Admin();
        await using var reader = new StateTopicReader(
            "state", () => new ConsumerOptions { BootstrapServers = cluster.BootstrapServers }, TimeProvider.System);
        var state = new List<string>();
        reader.Follow(partition: 0);
        await CreateAsync(cluster, ["old", "old"]);
        await Eventually.EqualAsync("old,old", PollAsync);

        await admin.DeleteTopicsAsync(["state"]).ThrowIfAnyFailed();
        string[] values = [.. Enumerable.Range(0, records).Select(number => $"new-{number}")];
        await CreateAsync(cluster, values);

        await Eventually.EqualAsync(string.Join(',', values), PollAsync);

        async Task<string> PollAsync()
        {
            var outcome = await reader.PollAsync(
                record => state.Add(Encoding.UTF8.GetString(record.Value!.Value.Span)),
                TimeSpan.FromMilliseconds(100), default);
            if (outcome == StatePoll.Replaced)
                state.Clear();
            return string.Join(',', state);
        }
    }

    private static async Task CreateAsync(TestCluster cluster, string[] values)
    {
        await using var admin = cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic("state", 1, 1)]).ThrowIfAnyFailed();
        await using var producer = cluster.Producer();
        foreach (var value in values)
            await producer.SendAsync(new ProducerRecord("state", Encoding.UTF8.GetBytes(value)));
    }
}
