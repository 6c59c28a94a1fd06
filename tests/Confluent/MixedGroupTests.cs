using Confluent.Kafka.Admin;
using Verdict = Platform.ConfluentClient.ShareConsumer.Verdict;

namespace Platform.ConfluentClient;

/// <summary>One group with members of both protocols, by clients of five libraries: it moves from one protocol to the other and back while it reads.</summary>
[Collection(nameof(CoordinatorCollection))]
[Trait("Suite", "Slow")]
public sealed class MixedGroupTests(PlatformFixture platform) : ConsumingTests(platform)
{
    private const int Partitions = 14;
    private const string Modern = "Confluent.Kafka (.NET)";
    private const string Platformatic = "@platformatic/kafka";
    private readonly Dictionary<string, TestProcess> _members = [];
    private readonly List<string> _readByModern = [];

    [Fact, Requires(Need.Kcat, Need.Node, Need.Python)]
    public async Task Clients_of_every_age_share_one_group_and_librdkafka_works_off_a_queue()
    {
        var kinds = await ShareOneGroupAsync();
        await WorkOffQueueAsync();
        kinds.Add(("librdkafka (C)", "share"));

        var section = Section(kinds);
        Manual.AssertSection("compatibility.md", section);
    }

    private async Task<List<(string Client, string Kind)>> ShareOneGroupAsync()
    {
        var topic = await Fixture.NewTopicAsync(Partitions);
        var (group, servers) = (Fixture.NewName("mixed"), Fixture.Process.BootstrapServers);
        await using var kcat = Start("kcat",
            new TestCommand("kcat", "-G", group, topic, "-b", servers, "-u", "-q", "-X", "auto.offset.reset=earliest"));
        await using var kafkaJs = Start("kafkajs", ClientScript.Node("member.mjs", "kafkajs", servers, topic, group));
        await using var python = Start("kafka-python", ClientScript.Python("member.py", "kafka-python", servers, topic, group));
        await using var confluent = Start("confluent-kafka (Python)", ClientScript.Python("member.py", "confluent", servers, topic, group));
        await using var platformatic = Start(Platformatic, ClientScript.Node("member.mjs", "platformatic", servers, topic, group));
        var modern = NewConsumer(config => (config.GroupId, config.GroupProtocol, config.EnableAutoCommit) = (group, GroupProtocol.Consumer, true));
        modern.Subscribe(topic);
        using var producer = Fixture.NewProducer();
        var written = new HashSet<string>();

        var idle = _members.Keys.Where(client => _members[client].Output.Lines.Length == 0);
        while (idle.Any() || _readByModern.Count == 0)
        {
            Assert.All(_members.Values, member => Assert.True(member.IsRunning, member.Log));
            Assert.True(written.Count < 200_000, $"These clients read nothing: {string.Join(", ", idle)}");
            for (var partition = 0; partition < Partitions; partition++)
            {
                producer.Produce(new TopicPartition(topic, partition), new Message<string, string> { Value = $"{written.Count}" });
                written.Add($"{written.Count}");
            }
            producer.Flush(PlatformFixture.Limit);
            Take(modern);
        }
        await PlatformFixture.EventuallyAsync(() =>
        {
            Take(modern);
            Assert.Empty(written.Except(_readByModern).Except(_members.Values.SelectMany(member => member.Output.Lines)));
            return Task.CompletedTask;
        });

        // The scripts leave the group at the end of their input. kcat does not read its input.
        await kcat.KillAsync();
        foreach (var member in _members.Values)
        {
            await member.EndInputAsync();
            await member.UntilExitAsync();
        }
        return [.. _members.Keys.Append(Modern).Select(static client => (client, client is Modern or Platformatic ? "consumer" : "classic"))];
    }

    private async Task WorkOffQueueAsync()
    {
        var (topic, group) = (await Fixture.NewTopicAsync(), Fixture.NewName("workers"));
        await Fixture.Admin.IncrementalAlterConfigsAsync(new()
        {
            [new() { Type = ResourceType.Group, Name = group }] = [new() { Name = "share.auto.offset.reset", Value = "earliest" }],
        });
        await Fixture.WriteAsync(topic, "easy", "hard", "broken");
        var deliveries = new List<(string Value, int Delivery)>();

        using (var worker = new ShareConsumer(Fixture.Process.BootstrapServers, group, topic))
        {
            for (var waited = Stopwatch.StartNew(); !deliveries.Contains(("hard", 3)) && waited.Elapsed < PlatformFixture.Limit;)
                worker.Work((value, delivery) =>
                {
                    deliveries.Add((value, delivery));
                    return (value, delivery) switch { ("broken", _) => Verdict.Reject, ("hard", < 3) => Verdict.Release, _ => Verdict.Accept };
                });
        }

        Assert.Equal([("broken", 1), ("easy", 1), ("hard", 1), ("hard", 2), ("hard", 3)], deliveries.Order());
    }

    private static string Section(List<(string Client, string Kind)> kinds) => $"""
        ## Groups

        A test runs the classic and consumer protocol clients in this table in one group, while the group migrates between protocols. The share consumer
        accepts, releases and rejects records. [Groups and queues](../guides/groups.md) explains the group types.

        | client | group type |
        |--|--|
        {string.Join('\n', kinds.OrderBy(static one => one.Client, StringComparer.OrdinalIgnoreCase).Select(static one => $"| {one.Client} | {one.Kind} |"))}

        <!-- Made by MixedGroupTests; run it with REWRITE=1 after a change. -->

        """;

    private TestProcess Start(string client, TestCommand command) => _members[client] = command.Start();

    private void Take(IConsumer<string, string> consumer)
    {
        while (consumer.Consume(TimeSpan.FromMilliseconds(20)) is { } result)
            if (!result.IsPartitionEOF)
                _readByModern.Add(result.Message.Value);
    }
}
