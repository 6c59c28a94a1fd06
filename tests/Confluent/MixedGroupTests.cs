using System.Collections.Concurrent;
using Confluent.Kafka.Admin;
using Platform.Compatibility;
using Platform.Testing;
using Verdict = Platform.ConfluentClient.ShareConsumer.Verdict;

namespace Platform.ConfluentClient;

/// <summary>One group with members of both protocols, by clients of five libraries: it moves from one protocol to the other and back while it reads.</summary>
[Collection(PlatformCollection.Name)]
[Trait("Suite", "Slow")]
public sealed class MixedGroupTests(PlatformFixture platform) : ConsumingTests(platform)
{
    private const int Partitions = 14;
    private const string Modern = "Confluent.Kafka (.NET)";
    private const string Platformatic = "@platformatic/kafka";
    private readonly ConcurrentDictionary<string, ConcurrentBag<string>> _read = new();

    [Fact]
    public async Task Clients_of_every_age_share_one_group_and_librdkafka_works_off_a_queue()
    {
        var kinds = await ShareOneGroupAsync();
        await WorkOffQueueAsync();
        kinds.Add(("librdkafka (C)", "share"));

        var section = Section(kinds);
        Assert.Equal(section, Repository.CommittedSection("compatibility.md", section));
    }

    private async Task<List<(string Client, string Kind)>> ShareOneGroupAsync()
    {
        var topic = await Fixture.NewTopicAsync(Partitions);
        var (group, servers) = (Fixture.NewName("mixed"), Fixture.Process.BootstrapServers);
        var members = new[]
        {
            Start("kcat", ClientScript.Start("kcat", ["-G", group, topic, "-b", servers, "-u", "-q", "-X", "auto.offset.reset=earliest"])),
            Start("kafkajs", ClientScript.StartNode("member.mjs", "kafkajs", servers, topic, group)),
            Start("kafka-python", ClientScript.StartPython("member.py", "kafka-python", servers, topic, group)),
            Start("confluent-kafka (Python)", ClientScript.StartPython("member.py", "confluent", servers, topic, group)),
            Start(Platformatic, ClientScript.StartNode("member.mjs", "platformatic", servers, topic, group)),
        };
        var modern = NewConsumer(config => (config.GroupId, config.GroupProtocol, config.EnableAutoCommit) = (group, GroupProtocol.Consumer, true));
        modern.Subscribe(topic);
        using var producer = Fixture.NewProducer();
        var written = new HashSet<string>();

        while (members.Any(member => _read[member.Client].IsEmpty) || !_read.ContainsKey(Modern))
        {
            Assert.Empty(members.Where(static member => member.Process.HasExited).Select(static member => member.Client));
            Assert.True(written.Count < 200_000, $"only {string.Join(", ", _read.Where(client => !client.Value.IsEmpty).Select(client => client.Key))} read");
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
            Assert.Empty(written.Except(_read.Values.SelectMany(static values => values)));
            return Task.CompletedTask;
        });

        foreach (var (_, process) in members)
            await StopAsync(process);
        return [.. _read.Keys.Select(static client => (client, client is Modern or Platformatic ? "consumer" : "classic"))];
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
        accepts, releases and rejects records. [Groups and queues](groups.md) explains the group types.

        | client | group type |
        |--|--|
        {string.Join('\n', kinds.OrderBy(static one => one.Client, StringComparer.OrdinalIgnoreCase).Select(static one => $"| {one.Client} | {one.Kind} |"))}

        *Made by `MixedGroupTests`; run it with `REWRITE=1` after a change.*

        """;

    private void Take(IConsumer<string, string> consumer)
    {
        while (consumer.Consume(TimeSpan.FromMilliseconds(20)) is { } result)
            if (!result.IsPartitionEOF)
                _read.GetOrAdd(Modern, static _ => []).Add(result.Message.Value);
    }

    private (string Client, Process Process) Start(string client, Process process)
    {
        var values = _read.GetOrAdd(client, static _ => []);
        process.OutputDataReceived += (_, line) =>
        {
            if (line.Data is { Length: > 0 } value)
                values.Add(value);
        };
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return (client, process);
    }

    // kcat does not read its input as a consumer.
    private static async Task StopAsync(Process process)
    {
        process.StandardInput.Close();
        if (process.ProcessName == "kcat")
            process.Kill();
        using var limit = new CancellationTokenSource(PlatformFixture.Limit);
        await process.WaitForExitAsync(limit.Token);
        process.Dispose();
    }
}
