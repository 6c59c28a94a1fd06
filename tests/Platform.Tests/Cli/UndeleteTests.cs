using System.Text.Json;
using System.Text.RegularExpressions;
using Platform.Client.Producing;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Cli;

/// <summary>The commands that delete, undelete and purge topics.</summary>
[Collection(nameof(CliCluster))]
public sealed class UndeleteTests(CliCluster cluster)
{
    [Fact]
    public async Task A_deletion_is_undone_by_the_command_that_it_prints()
    {
        var topic = await TopicWithAsync("a\nb\n");

        var lines = (await SucceedAsync($"topics delete {topic}")).Split('\n');
        var listed = await SucceedAsync("topics list --deleted");
        var undeleted = await SucceedAsync(lines[1].Split("run: platform ")[1]);

        Assert.Equal($"deleted topic {topic}", lines[0]);
        Assert.Matches($@"^to undo this before \S+Z, unless a full disk purges it earlier, run: platform topics undelete {topic}$", lines[1]);
        Assert.Matches($@"{topic} +\S{{22}} +\S+Z +\S+Z +User:ANONYMOUS +1 +2 +\d+ B", listed);
        Assert.Equal($"undeleted topic {topic}\n", undeleted);
        Assert.Equal("a\nb\n", (await cluster.ConsumeAsync(topic)).Output);
    }

    [Fact]
    public async Task The_printed_command_names_the_cluster_of_the_deletion()
    {
        var topic = await TopicWithAsync("a\n");

        Assert.EndsWith($"undelete {topic} --bootstrap-server {cluster.Servers}\n", await SucceedAsync($"topics delete {topic} -b {cluster.Servers}"));
    }

    [Fact]
    public async Task Deleted_topics_with_one_name_are_listed_and_need_an_id()
    {
        var topic = await TopicWithAsync("a\n");
        var id = JsonElement.Parse(await SucceedAsync($"topics delete {topic} --json")).GetProperty("id").GetString();
        await SucceedAsync($"topics create {topic}");
        Assert.Matches($@"undelete {topic} --id \S{{22}}\n", await SucceedAsync($"topics delete {topic}"));

        foreach (var verb in (string[])["undelete", "purge"])
        {
            var result = await RunAsync($"topics {verb} {topic}");
            Assert.Equal(2, result.ExitCode);
            Assert.Matches($"{id} .* 1 +1 .*\nerror: 2 deleted topics are named {topic}; choose one with --id", result.Errors);
        }
        await SucceedAsync($"topics undelete {topic} --id {id}");

        Assert.Equal("a\n", (await cluster.ConsumeAsync(topic)).Output);
    }

    [Fact]
    public async Task A_name_in_use_needs_another_name_or_a_replacement_which_can_be_undone()
    {
        var topic = await TopicWithAsync("old\n");
        await SucceedAsync($"topics delete {topic}");
        await SucceedAsync($"topics create {topic}");
        await cluster.ProduceAsync(topic, "new\n");

        var rejected = await RunAsync($"topics undelete {topic}");
        var replaced = await SucceedAsync($"topics undelete {topic} --replace");
        await SucceedAsync($"topics undelete {topic} --as {topic}-new");

        Assert.Equal(1, rejected.ExitCode);
        Assert.Matches("--as NAME.*--replace", rejected.Errors);
        Assert.Contains("deleted the topic that had this name", replaced);
        Assert.Equal("old\n", (await cluster.ConsumeAsync(topic)).Output);
        Assert.Equal("new\n", (await cluster.ConsumeAsync($"{topic}-new")).Output);
    }

    [Fact]
    public async Task An_open_transaction_blocks_another_name_until_the_undelete_is_forced()
    {
        var topic = await TopicWithAsync("committed\n");
        await using var producer = cluster.Producer(cluster.NewName());
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(new ProducerRecord(topic, "open"u8.ToArray()));
        await SucceedAsync($"topics delete {topic}");

        var rejected = await RunAsync($"topics undelete {topic} --as {topic}-new");
        await SucceedAsync($"topics undelete {topic} --as {topic}-new --force");

        Assert.Matches("open transaction.*add --force", rejected.Errors);
        Assert.Equal("committed\n", (await cluster.ConsumeAsync($"{topic}-new")).Output);
    }

    [Fact]
    public async Task A_permanent_deletion_points_to_purge_for_topics_that_are_already_deleted()
    {
        var topic = await cluster.TopicAsync();
        foreach (var verb in (string[])["delete", "create", "delete", "create"])
            await SucceedAsync($"topics {verb} {topic}");

        var permanent = await RunAsync($"topics delete {topic} --permanent");
        var repeated = await RunAsync($"topics delete {topic} --permanent");
        var purged = await SucceedAsync($"topics purge {topic} --all");

        Assert.Equal((0, $"permanently deleted topic {topic}\n"), (permanent.ExitCode, permanent.Output));
        Assert.Contains("2 earlier topics", permanent.Errors);
        Assert.Equal(1, repeated.ExitCode);
        Assert.Contains($"platform topics purge {topic} --all", repeated.Errors);
        Assert.Equal($"purged 2 deleted topics named {topic}\n", purged);
        Assert.Contains($"no deleted topic is named {topic}", (await RunAsync($"topics undelete {topic}")).Errors);
    }

    [Fact]
    public async Task The_commands_say_why_undelete_is_off()
    {
        const string reason = "platform.topic.undelete.ms is 0";
        var topic = await cluster.TopicAsync();
        await SucceedAsync("configs alter --broker 1 --set platform.topic.undelete.ms=0");
        try
        {
            Assert.Equal($"deleted topic {topic}\nthis cannot be undone: {reason}\n", await SucceedAsync($"topics delete {topic}"));
            Assert.Contains(reason, (await RunAsync("topics list --deleted")).Errors);
            Assert.Contains(reason, (await RunAsync($"topics undelete {topic}")).Errors);
        }
        finally
        {
            await SucceedAsync("configs alter --broker 1 --delete platform.topic.undelete.ms");
        }
    }

    [Theory]
    [InlineData("topics undelete orders --id 7", "'7' is not a valid id")]
    [InlineData("topics purge orders --id AAAAAAAAAAAAAAAAAAAAAQ --all", "--id cannot be combined with --all")]
    [InlineData("topics list --deleted --under-replicated", "--deleted cannot be combined with --under-replicated")]
    public async Task Invalid_options_are_rejected(string command, string error)
    {
        var result = await RunAsync(command);

        Assert.Equal(2, result.ExitCode);
        Assert.Matches(Regex.Escape(error), result.Errors);
    }

    private async Task<string> TopicWithAsync(string lines)
    {
        var topic = await cluster.TopicAsync();
        Assert.Equal(0, (await cluster.ProduceAsync(topic, lines)).ExitCode);
        return topic;
    }
}
