using System.Text.Json;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Cli;

[Collection(nameof(CliCluster))]
public sealed class TopicClientsTests(CliCluster cluster)
{
    [Fact]
    public async Task The_producers_and_consumers_of_a_topic_are_listed()
    {
        var topic = await cluster.TopicAsync();
        await cluster.ProduceAsync(topic, "a\n");
        await cluster.ConsumeAsync(topic);

        var table = await SucceedAsync($"topics clients {topic}");
        var json = JsonElement.Parse(await SucceedAsync($"topics clients {topic} --json"));

        Assert.Matches($"{topic} +producer +platform-cli +User:ANONYMOUS +platform-dotnet .* 0 +just now", table);
        Assert.Equal(["Producer", "Consumer"], json.EnumerateArray().Select(row => $"{row.GetProperty("role")}"));
        Assert.Contains(topic, await SucceedAsync("topics clients"));
    }

    [Fact]
    public async Task An_unknown_topic_is_an_error_and_not_an_empty_list() =>
        Assert.Equal(1, (await RunAsync($"topics clients {cluster.NewName()}")).ExitCode);

    [Fact]
    public async Task A_deletion_warns_about_clients_and_fails_with_if_unused()
    {
        const string warning = "warning: 1 recent producer, last seen just now: platform-cli (User:ANONYMOUS).\n";
        var topic = await cluster.TopicAsync();
        await cluster.ProduceAsync(topic, "a\n");

        var rejected = await RunAsync($"topics delete {topic} --if-unused");
        var deleted = await RunAsync($"topics delete {topic}");

        Assert.Equal(1, rejected.ExitCode);
        Assert.StartsWith(warning, rejected.Errors);
        Assert.Equal((0, warning), (deleted.ExitCode, deleted.Errors));
        var unused = await RunAsync($"topics delete {await cluster.TopicAsync()} --if-unused");
        Assert.Equal(0, unused.ExitCode);
        Assert.StartsWith("The brokers have seen no client in the last ", unused.Errors);
    }
}
