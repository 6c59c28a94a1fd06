using System.Text;
using System.Text.Json.Nodes;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Client.Sharing;
using Platform.Protocol;
using Platform.Tests.Recovery;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Cli;

/// <summary>`platform groups undo` and `history`.</summary>
[Collection(nameof(CliCluster))]
public sealed class UndoTests(CliCluster cluster)
{
    private const string HistoryTopic = "__group_offset_history";

    [Fact]
    public async Task An_undo_restores_the_offset_and_a_second_one_reverses_it()
    {
        var name = await GroupAtAsync(4);
        await SucceedAsync($"groups reset-offsets {name} --to latest");

        Assert.Matches($@"would undo change \d+: reset-offsets(.|\n)*{name} +0 +10 +4\b", await SucceedAsync($"groups undo {name} --dry-run"));
        Assert.Equal(10, await CommittedAsync(name));
        await SucceedAsync($"groups undo {name}");
        Assert.Equal(4, await CommittedAsync(name));
        await SucceedAsync($"groups undo {name}");
        Assert.Equal(10, await CommittedAsync(name));
    }

    [Fact]
    public async Task The_first_of_two_resets_is_undone_by_its_id_and_a_repeated_or_dry_reset_is_not_recorded()
    {
        var name = await GroupAtAsync(4);
        foreach (var target in new[] { "1", "2", "2", "3 --dry-run" })
            await SucceedAsync($"groups reset-offsets {name} --to {target}");

        var history = await HistoryAsync(name);
        await SucceedAsync($"groups undo {name} --change {history[^1]!["change"]}");

        Assert.Equal(2, history.Count);
        Assert.Equal(4, await CommittedAsync(name));
        Assert.Contains("has no change 987654", (await RunAsync($"groups undo {name} --change 987654")).Errors);
    }

    [Fact]
    public async Task The_undo_of_an_earlier_change_names_the_later_one_that_affected_other_partitions()
    {
        var name = await GroupAtAsync(4);
        var other = await cluster.TopicAsync();
        await SucceedAsync($"groups reset-offsets {name} --to latest");
        await SucceedAsync($"groups reset-offsets {name} --topic {other} --to latest");
        var history = await HistoryAsync(name);

        var undone = await SucceedAsync($"groups undo {name} --change {history[1]!["change"]}");

        Assert.Matches($"{other} +0 +0 +0 +skipped: only the later change {history[0]!["change"]} affected it", undone);
        Assert.Equal(4, await CommittedAsync(name));
    }

    [Fact]
    public async Task A_deleted_group_comes_back_with_its_commit_metadata()
    {
        var name = await GroupAtAsync(4);
        await SucceedAsync($"groups delete {name}");

        Assert.Contains(name, await SucceedAsync("groups history"));
        await SucceedAsync($"groups undo {name}");

        var restored = (await cluster.Admin.ListGroupOffsetsAsync(name))[new TopicPartition(name, 0)];
        Assert.Equal((4, "stream time"), (restored.Offset, restored.Metadata));
    }

    [Theory]
    [InlineData("groups")]
    [InlineData("share-groups")]
    public async Task The_deleted_offsets_of_one_topic_come_back(string noun)
    {
        var group = await cluster.TopicAsync();
        var other = await cluster.TopicAsync();
        foreach (var topic in new[] { group, other })
            await SucceedAsync($"{noun} reset-offsets {group} --topic {topic} --to earliest");

        await SucceedAsync($"{noun} delete-offsets {group} --topic {other}");

        var described = await SucceedAsync($"{noun} describe {group}");
        Assert.Matches($@"(?m)^{group} +0 +0 ", described);
        Assert.DoesNotContain(other, described);
        Assert.Contains("has no offsets", (await RunAsync($"{noun} delete-offsets {group} --topic {other}")).Errors);
        await SucceedAsync($"{noun} undo {group}");
        Assert.Contains(other, await SucceedAsync($"{noun} describe {group}"));
    }

    [Theory]
    [InlineData("groups")]
    [InlineData("share-groups")]
    public async Task A_partition_that_had_no_offset_has_none_again(string noun)
    {
        var name = await cluster.TopicAsync(partitions: 2);
        await SucceedAsync($"{noun} reset-offsets {name} --topic {name} --to latest");

        Assert.Contains("the group had no offset", await SucceedAsync($"{noun} undo {name}"));

        Assert.Empty(await (noun == "groups" ? cluster.Admin.ListGroupOffsetsAsync(name) : cluster.Admin.ListShareGroupOffsetsAsync(name)));
    }

    [Fact]
    public async Task An_offset_below_the_log_start_offset_is_moved_into_the_log()
    {
        var name = await GroupAtAsync(4);
        await SucceedAsync($"groups reset-offsets {name} --to latest");
        await cluster.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new(name, 0)] = 7 });

        Assert.Contains("the previous offset 4 is out of range", await SucceedAsync($"groups undo {name}"));

        Assert.Equal(7, await CommittedAsync(name));
    }

    [Fact]
    public async Task Deleted_and_re_created_topics_are_skipped()
    {
        var name = await GroupAtAsync(4);
        var other = await cluster.TopicAsync();
        await SucceedAsync($"groups reset-offsets {name} --topic {other} --to earliest");
        await SucceedAsync($"groups delete {name}");
        await SucceedAsync($"topics delete {other}");

        Assert.Contains("skipped: the topic was deleted", await SucceedAsync($"groups undo {name} --dry-run"));
        await SucceedAsync($"topics create {other}");
        Assert.Contains("skipped: the topic was re-created", await SucceedAsync($"groups undo {name} --dry-run"));
        await SucceedAsync($"topics delete {name}");
        Assert.Contains("has no offset that can be restored", (await RunAsync($"groups undo {name}")).Errors);
        Assert.Empty(await cluster.Admin.ListGroupOffsetsAsync(name));
    }

    [Fact]
    public async Task An_active_group_is_not_changed_and_its_rejected_deletion_is_not_in_the_history()
    {
        var name = await GroupAtAsync(4);
        await SucceedAsync($"groups reset-offsets {name} --to latest");
        await using var consumer = new KafkaConsumer(new ConsumerOptions { BootstrapServers = cluster.Servers, GroupId = name });
        consumer.Subscribe([name]);
        await Eventually.TrueAsync(async () => (await consumer.PollAsync(TimeSpan.FromMilliseconds(50))).Count == 0 && consumer.Assignment.Count > 0);

        Assert.Contains("stop its members first", (await RunAsync($"groups undo {name}")).Errors);
        Assert.Equal(1, (await RunAsync($"groups delete {name}")).ExitCode);

        Assert.Equal("reset-offsets", (string?)Assert.Single(await HistoryAsync(name))!["action"]);
        Assert.Equal(10, await CommittedAsync(name));
    }

    [Fact]
    public async Task A_deleted_share_group_comes_back_at_its_first_unacknowledged_record()
    {
        var name = await cluster.TopicAsync();
        await FillAsync(name);
        await SucceedAsync($"share-groups reset-offsets {name} --topic {name} --to 2");
        Assert.Equal(2, await ReleaseFirstRecordAsync(name));
        await SucceedAsync($"share-groups delete {name}");

        await SucceedAsync($"groups undo {name}");

        Assert.Equal(2, (await cluster.Admin.ListShareGroupOffsetsAsync(name))[new TopicPartition(name, 0)].Offset);
    }

    [Fact]
    public async Task Records_of_other_producers_in_the_history_topic_are_ignored()
    {
        var name = await GroupAtAsync(4);
        await SucceedAsync($"groups reset-offsets {name} --to latest");
        const string Head = """ "token":"t","action":"undo","share":false,"withdrawn":false,"previous" """;
        string?[] values =
        [
            null, "not json", "null", "{}", $$"""{"version":2,{{Head}}:[]}""", $$"""{"version":1,{{Head}}:[null]}""",
            $$"""{"version":1,{{Head}}:[{"topic":"{{name}}","topicId":"x","partition":-1,"offset":1,"metadata":null}]}""",
        ];
        await cluster.SendAsync(
            [.. values.Select(value => new ProducerRecord(HistoryTopic, value is null ? null : Encoding.UTF8.GetBytes(value), Encoding.UTF8.GetBytes(name)))]);

        await SucceedAsync($"groups undo {name}");

        Assert.Equal(4, await CommittedAsync(name));
    }

    [Fact]
    public async Task The_offset_reset_of_a_sink_connector_is_undone_in_its_group()
    {
        var name = await GroupAtAsync(4);
        var offsets = new Dictionary<TopicPartition, OffsetAndMetadata> { [new(name, 0)] = new(4) };
        await cluster.Admin.AlterGroupOffsetsAsync($"connect-{name}", offsets).ThrowIfAnyFailed();
        await SucceedAsync("connectors create -f", cluster.Write($$$"""
            {"name": "{{{name}}}", "initial_state": "STOPPED", "config": {"connector.class": "FileStreamSink", "file": "{{{name}}}", "topics": "{{{name}}}"}}
            """));
        await SucceedAsync($"connectors reset-offsets {name}");

        await SucceedAsync($"groups undo connect-{name}");

        Assert.Contains("{\"kafka_offset\":4}", await SucceedAsync($"connectors offsets {name}"));
        await SucceedAsync($"connectors delete {name}");
    }

    [Fact]
    public async Task Without_access_to_the_history_a_reset_succeeds_with_a_warning()
    {
        await using var nodes = new TestNodes(TestNode.Combined);
        nodes.ExtraConfigs = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\nallow.everyone.if.no.acl.found=true";
        await nodes.FormatAndStartAsync();
        await nodes.CreateTopicAsync("orders", 1);
        await SucceedAsync($"acls create -b {nodes.Servers} --topic {HistoryTopic} --operation All --allow-principal User:admin");

        var reset = await RunAsync($"groups reset-offsets billing --topic orders --to latest -b {nodes.Servers}");

        Assert.Equal(0, reset.ExitCode);
        Assert.Contains("warning: This change of group billing cannot be undone", reset.Errors);
        Assert.Contains($"Grant Create, Write and Read on the topic {HistoryTopic}", reset.Errors);
        Assert.Single(await nodes.AdminAsync(admin => admin.ListGroupOffsetsAsync("billing")));
        Assert.Contains("TOPIC_AUTHORIZATION_FAILED", (await RunAsync($"groups undo billing -b {nodes.Servers}")).Errors);
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task While_the_history_is_offline_a_reset_succeeds_with_a_warning()
    {
        await using var nodes = new TestNodes(TestNode.Combined, "broker");
        await nodes.FormatAndStartAsync();
        await nodes.CreateTopicAsync("orders", 1);
        await nodes.CreateTopicAsync("__consumer_offsets", 1);
        await nodes.CreateTopicAsync(HistoryTopic, 2);
        await nodes[2].StopAsync();

        var reset = await RunAsync($"groups reset-offsets billing --topic orders --to latest -b {nodes[1].BrokerAddress}");

        Assert.Equal(0, reset.ExitCode);
        Assert.Contains($"topic {HistoryTopic} was not available within 5 seconds", reset.Errors);
        Assert.Single(await nodes.AdminAsync(admin => admin.ListGroupOffsetsAsync("billing")));
    }

    private static async Task<JsonArray> HistoryAsync(string group) => JsonNode.Parse(await SucceedAsync($"groups history {group} --json"))!.AsArray();

    // The group and its topic of ten records have the same name.
    private async Task<string> GroupAtAsync(long offset)
    {
        var name = await cluster.TopicAsync();
        await FillAsync(name);
        var offsets = new Dictionary<TopicPartition, OffsetAndMetadata> { [new(name, 0)] = new(offset, Metadata: "stream time") };
        await cluster.Admin.AlterGroupOffsetsAsync(name, offsets).ThrowIfAnyFailed();
        return name;
    }

    private Task FillAsync(string topic) => cluster.SendAsync([.. Enumerable.Repeat(new ProducerRecord(topic, "order"u8.ToArray()), 10)]);

    private async Task<long> CommittedAsync(string name) => (await cluster.Admin.ListGroupOffsetsAsync(name))[new TopicPartition(name, 0)].Offset;

    // Accepts the records behind it, so that the start offset is lower than the log end offset minus the lag.
    private async Task<long> ReleaseFirstRecordAsync(string name)
    {
        await using var consumer = new KafkaShareConsumer(new ConsumerOptions { BootstrapServers = cluster.Servers, GroupId = name });
        consumer.Subscribe([name]);
        IReadOnlyList<SharedRecord> records = [];
        await Eventually.TrueAsync(async () => (records = await consumer.PollAsync(TimeSpan.FromMilliseconds(200))).Count > 0);
        foreach (var (index, record) in records.Index())
            consumer.Acknowledge(record, index == 0 ? AcknowledgeType.Release : AcknowledgeType.Accept);
        await consumer.CommitAsync();
        Assert.True(records.Count > 1);
        return records[0].Record.Offset;
    }
}
