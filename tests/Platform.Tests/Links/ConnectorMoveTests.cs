using Platform.Client.Admin;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

/// <summary>An import starts a connector, or replaces its offsets, only together with its topics.</summary>
[Trait("Suite", "Slow")]
public sealed partial class ConnectorMoveTests : IAsyncLifetime
{
    private const string OffsetStandby = "_standby.connect-offsets.move._connect-offsets";
    private const string ConfigStandby = "_standby.connect-configs.move._connect-configs";
    private const string StatusStandby = "_standby.connect-status.move._connect-status";

    private DevSite _first = null!;

    public async Task InitializeAsync()
    {
        _first = await DevSite.StartAsync();
        await _first.CreateTopicsAsync("numbers");
    }

    public async Task DisposeAsync() => await _first.DisposeAsync();

    [Fact]
    public async Task A_source_connector_with_the_config_topics_continues_after_a_failover()
    {
        await using var second = await DevSite.StartAsync();
        await second.CreateTopicsAsync("remote");
        await second.ProduceAsync("remote", ["1"]);
        await StartMirrorAsync(second, "remote");
        await StopSourceAsync("east.remote", copiedBefore: 0);
        await _first.ConnectAsync("PUT source/resume");
        await LinkWithOffsetsAsync(second);
        await _first.Process.KillAsync();

        Assert.Contains("The connector source continues.", await second.LinksAsync("failover move"));

        await second.ProduceAsync("remote", ["2"]);
        await Eventually.AssertAsync(async () => Assert.Equal(["1", "2"], await second.ReadAsync("east.remote")));
    }

    [Fact]
    public async Task A_sink_whose_pattern_matches_a_topic_of_the_target_stays_stopped_after_a_failover()
    {
        using var endpoint = new RecordingServer();
        await using var second = await DevSite.StartAsync();
        await second.CreateTopicsAsync("numbers-own");
        foreach (var (name, pattern) in new[] { ("wide", "numbers.*"), ("narrow", "numbers") })
        {
            await _first.ConnectAsync($"PUT {name}/config", new Dictionary<string, string>
            {
                ["connector.class"] = "io.confluent.connect.http.HttpSinkConnector",
                ["topics.regex"] = pattern,
                ["http.api.url"] = endpoint.Url,
                ["value.converter"] = "StringConverter",
            });
        }
        await LinkAsync(second);
        await _first.Process.KillAsync();

        var output = await second.LinksAsync("failover move");

        Assert.Contains("wide is stopped, because it reads topics that were not copied: numbers-own.", output);
        Assert.Contains("The connector narrow continues.", output);
    }

    [Fact]
    public async Task A_new_source_connector_that_would_write_to_a_topic_of_the_target_stays_stopped_after_a_failover()
    {
        await using var second = await DevSite.StartAsync();
        await second.CreateTopicsAsync("own");
        await StartSourceAsync("own");
        await StopSourceAsync("own", copiedBefore: 0);
        await _first.ConnectAsync("PUT source/resume");
        await LinkWithOffsetsAsync(second);
        await Eventually.TrueAsync(async () => (await second.ReadAsync(StatusStandby)).Count > 0);
        await _first.Process.KillAsync();

        var output = await second.LinksAsync("failover move");

        Assert.Contains("source is stopped, because it has written to topics that were not copied: own.", output);
        Assert.DoesNotContain("blocks a promotion", output);
        await Eventually.TrueAsync(async () => await StateOfSourceAsync(second) == "STOPPED");
        Assert.Empty(await second.ReadAsync("own"));
    }

    [Theory]
    [InlineData(false, "--exclude numbers", false)]
    [InlineData(true, "--exclude _connect-offsets", false)]
    [InlineData(true, "", true)]
    public async Task A_restore_rewinds_a_stopped_source_connector_only_with_its_topic_and_its_offsets(
        bool isTopicLost, string options, bool rewinds)
    {
        await StartSourceAsync("numbers");
        var saved = await StopSourceAsync("numbers", copiedBefore: 0);
        using var folder = new TemporaryDirectory();
        await _first.RunAsync($"backup create {folder.Path}");
        var savedRecords = (await _first.ReadAsync("numbers")).Count;
        await _first.ConnectAsync("PUT source/resume");
        var latest = await StopSourceAsync("numbers", savedRecords);
        Assert.NotEqual(saved, latest);
        if (isTopicLost)
            await _first.Admin.DeleteTopicsAsync(["numbers"]).ThrowIfAnyFailed();

        var output = await _first.RunAsync($"backup restore {folder.Path} {options}");

        Assert.Equal(rewinds ? saved : latest, $"{await _first.ConnectAsync("GET source/offsets")}");
        Assert.Equal(!rewinds, output.Contains("The connector source keeps its own offsets"));
    }

    [Fact]
    public async Task A_restore_of_one_topic_of_a_source_connector_names_the_others_that_get_records_again()
    {
        await _first.CreateTopicsAsync("others");
        await StartSourceAsync("others");
        await StopSourceAsync("others", copiedBefore: 0);
        var patch = new Dictionary<string, string> { ["kafka.topic"] = "numbers" };
        await _first.ConnectAsync("PATCH source/config", patch);
        await _first.ConnectAsync("PUT source/resume");
        await StopSourceAsync("numbers", copiedBefore: 0);
        using var folder = new TemporaryDirectory();
        await _first.RunAsync($"backup create {folder.Path}");
        await _first.Admin.DeleteTopicsAsync(["numbers"]).ThrowIfAnyFailed();

        var output = await _first.RunAsync($"backup restore {folder.Path} --exclude others");

        Assert.Contains("so it repeats records in topics that were not copied: others.", output);
    }

    [Fact]
    public async Task A_returning_connector_with_other_configs_keeps_them_and_can_take_the_offsets_of_its_topic()
    {
        await StartSourceAsync("numbers");
        var saved = await StopSourceAsync("numbers", copiedBefore: 0);
        using var folder = new TemporaryDirectory();
        await _first.RunAsync($"backup create {folder.Path}");
        var savedRecords = (await _first.ReadAsync("numbers")).Count;
        await _first.ConnectAsync("PATCH source/config", new Dictionary<string, string> { ["max.interval"] = "40" });
        await _first.ConnectAsync("PUT source/resume");
        var latest = await StopSourceAsync("numbers", savedRecords);
        Assert.NotEqual(saved, latest);
        await _first.Admin.DeleteTopicsAsync(["numbers"]).ThrowIfAnyFailed();

        var output = await _first.RunAsync($"backup restore {folder.Path}");

        Assert.Contains("source keeps its offsets, and its values of max.interval.", output);
        Assert.Equal(latest, $"{await _first.ConnectAsync("GET source/offsets")}");
        await RunAdvisedCommandsAsync(_first, output);
        Assert.Equal(saved, $"{await _first.ConnectAsync("GET source/offsets")}");
        Assert.Equal("40", $"{(await _first.ConnectAsync("GET source/config"))!["max.interval"]}");
    }

    [Fact]
    public async Task A_partly_restored_source_connector_continues_exactly_once_its_other_topics_are_restored()
    {
        await using var second = await DevSite.StartAsync();
        string[] topics = ["lost", "kept"];
        await second.CreateTopicsAsync(topics);
        await StartMirrorAsync(second, "lost,kept");
        await MirrorAsync(["1"]);
        using var folder = new TemporaryDirectory();
        await _first.RunAsync($"backup create {folder.Path}");
        await MirrorAsync(["1", "2"]);
        await _first.Admin.DeleteTopicsAsync(["east.lost", "numbers"]).ThrowIfAnyFailed();

        var output = await _first.RunAsync($"backup restore {folder.Path} --exclude east.kept");

        Assert.Contains("not copied: east.kept. If the backup has such a topic", output);
        Assert.Equal(0, (await CliCluster.RunAsync($"backup list {folder.Path} --topic east.kept")).ExitCode);
        await _first.Admin.DeleteTopicsAsync(["east.kept"]).ThrowIfAnyFailed();
        await _first.RunAsync($"backup restore {folder.Path} --topic east.kept");
        await MirrorAsync(["1", "2", "3"]);

        // Sends the last value to each topic, and stops the connector once the mirrors have exactly these values.
        async Task MirrorAsync(List<string> values)
        {
            await _first.ConnectAsync("PUT source/resume");
            foreach (var topic in topics)
            {
                await second.ProduceAsync(topic, [values[^1]]);
                await Eventually.AssertAsync(async () => Assert.Equal(values, await _first.ReadAsync($"east.{topic}")));
            }
            await StopSourceAsync("east.kept", copiedBefore: 0);
        }
    }

    [Fact]
    public async Task A_failover_does_not_start_a_connector_that_would_repeat_records_in_a_topic_of_the_target()
    {
        await using var second = await DevSite.StartAsync();
        await second.CreateTopicsAsync("numbers", "own");
        await StartSourceAsync("own", second);
        await StopSourceAsync("own", copiedBefore: 0, second);
        await StartSourceAsync("numbers", second);
        await second.ConnectAsync("PUT source/resume");
        await StopSourceAsync("numbers", copiedBefore: 0, second);
        await second.Admin.DeleteTopicsAsync(["numbers"]).ThrowIfAnyFailed();
        await StartSourceAsync("numbers");
        await StopSourceAsync("numbers", copiedBefore: 0);
        await _first.ConnectAsync("PUT source/resume");
        await LinkWithOffsetsAsync(second);
        await _first.Process.KillAsync();

        var output = await second.LinksAsync("failover move");

        Assert.Contains("source is stopped. It has the copied offsets, so it repeats records", output);
        Assert.Equal("STOPPED", await StateOfSourceAsync(second));
    }

    [Fact]
    public async Task A_standby_connector_with_other_configs_that_has_never_run_can_take_the_copied_offsets()
    {
        await using var second = await DevSite.StartAsync();
        var config = Generator("numbers");
        config["max.interval"] = "40";
        await second.ConnectAsync("POST ", new { name = "source", config, initial_state = "STOPPED" });
        await StartSourceAsync("numbers");
        var offsets = await StopSourceAsync("numbers", copiedBefore: 0);
        await LinkAsync(second);

        var output = await second.LinksAsync("promote move");

        Assert.Contains("The stopped connector source.move has the copied configs and offsets.", output);
        Assert.Equal("50", $"{(await second.ConnectAsync("GET source.move/config"))!["max.interval"]}");
        Assert.Empty((await second.ConnectAsync("GET source/offsets"))!["offsets"]!.AsArray());
        await RunAdvisedCommandsAsync(second, output);
        Assert.Equal(offsets, $"{await second.ConnectAsync("GET source/offsets")}");
    }

    [Fact]
    public async Task An_unrelated_connector_whose_topics_were_reset_keeps_its_offsets()
    {
        await using var second = await DevSite.StartAsync();
        await second.CreateTopicsAsync("own");
        await StartSourceAsync("own", second);
        var own = await StopSourceAsync("own", copiedBefore: 0, second);
        await second.ConnectAsync("PUT source/topics/reset");
        await StartSourceAsync("numbers");
        await StopSourceAsync("numbers", copiedBefore: 0);
        await LinkAsync(second);

        var output = await second.LinksAsync("promote move");

        Assert.Contains("source keeps its offsets, and its values of kafka.topic.", output);
        Assert.Equal(own, $"{await second.ConnectAsync("GET source/offsets")}");
    }

    [Fact]
    public async Task A_copied_connector_replaces_no_stopped_one_and_its_name_is_quoted_in_commands()
    {
        await using var second = await DevSite.StartAsync();
        await CreateStoppedAsync(second, "my source", "own");
        await CreateStoppedAsync(second, "my source.move", "spare");
        await CreateStoppedAsync(_first, "my source", "numbers");
        await StartSourceAsync("numbers");
        await StopSourceAsync("numbers", copiedBefore: 0);
        await LinkAsync(second);

        var output = await second.LinksAsync("promote move");

        Assert.Contains("platform connectors offsets 'my source.move.2' --json", output);
        Assert.Equal("spare", $"{(await second.ConnectAsync("GET my%20source.move/config"))!["kafka.topic"]}");
        Assert.Equal("numbers", $"{(await second.ConnectAsync("GET my%20source.move.2/config"))!["kafka.topic"]}");

        static Task CreateStoppedAsync(DevSite site, string name, string topic) =>
            site.ConnectAsync("POST ", new { name, config = Generator(topic), initial_state = "STOPPED" });
    }

    [Fact]
    public async Task A_changed_connector_skips_no_source_partition_that_got_its_first_offset_after_the_backup()
    {
        await using var second = await DevSite.StartAsync();
        await second.CreateTopicsAsync("early", "late");
        await second.ProduceAsync("early", ["1"]);
        await StartMirrorAsync(second, "early,late");
        await StopSourceAsync("east.early", copiedBefore: 0);
        using var folder = new TemporaryDirectory();
        await _first.RunAsync($"backup create {folder.Path}");
        await _first.ConnectAsync("PATCH source/config", new Dictionary<string, string> { ["tasks.max"] = "1" });
        await second.ProduceAsync("late", ["1", "2"]);
        await _first.ConnectAsync("PUT source/resume");
        await StopSourceAsync("east.late", copiedBefore: 1);
        await _first.Admin.DeleteTopicsAsync(["east.early", "east.late", "numbers"]).ThrowIfAnyFailed();

        await RunAdvisedCommandsAsync(_first, await _first.RunAsync($"backup restore {folder.Path}"));

        await _first.ConnectAsync("PUT source/resume");
        await second.ProduceAsync("late", ["3"]);
        await Eventually.AssertAsync(async () => Assert.Equal(["1", "2", "3"], await _first.ReadAsync("east.late")));
    }

    /// <summary>Runs the three commands with which an outcome moves the copied offsets.</summary>
    private static async Task RunAdvisedCommandsAsync(DevSite site, string outcome)
    {
        using var folder = new TemporaryDirectory();
        var file = Path.Combine(folder.Path, "offsets.json");
        var commands = outcome.Split('\'').Where(part => part.StartsWith("platform connectors ")).ToList();
        Assert.Equal(3, commands.Count);
        foreach (var command in commands)
        {
            var parts = command["platform ".Length..].Replace("offsets.json", file).Split(" > ");
            var result = await CliCluster.RunAsync($"{parts[0]} --connect {site.Process.Connect}");
            Assert.True(result.ExitCode == 0, result.Errors);
            if (parts is [_, var redirected])
                await File.WriteAllTextAsync(redirected, result.Output);
        }
    }

    private static Dictionary<string, string> Generator(string topic) => new()
    {
        ["connector.class"] = "DatagenConnector",
        ["quickstart"] = "users",
        ["kafka.topic"] = topic,
        ["max.interval"] = "50",
    };

    private static async Task<string> StateOfSourceAsync(DevSite site) =>
        $"{(await site.ConnectAsync("GET source/status"))!["connector"]!["state"]}";

    private async Task StartMirrorAsync(DevSite from, string topics) =>
        await _first.ConnectAsync("PUT source/config", new Dictionary<string, string>
        {
            ["connector.class"] = "MirrorSourceConnector",
            ["source.cluster.alias"] = "east",
            ["source.cluster.bootstrap.servers"] = from.Process.BootstrapServers,
            ["target.cluster.alias"] = "west",
            ["replication.factor"] = "1",
            ["offset-syncs.topic.replication.factor"] = "1",
            ["topics"] = topics,
        });

    private async Task StartSourceAsync(string topic, DevSite? site = null) =>
        await (site ?? _first).ConnectAsync("PUT source/config", Generator(topic));

    private async Task LinkWithOffsetsAsync(DevSite target)
    {
        await LinkAsync(target);
        await Eventually.TrueAsync(async () => (await target.ReadAsync(OffsetStandby)).Count > 0);
    }

    private async Task LinkAsync(DevSite target)
    {
        await target.LinkToAsync(_first, "move");
        await target.UntilLinkAsync("move", link => link.Mirrors.Count > 0 && link.Mirrors.All(one => one.Lag == 0));
        await Eventually.TrueAsync(async () =>
            (await target.ReadAsync(ConfigStandby)).Count >= (await _first.ReadAsync("_connect-configs")).Count);
    }

    /// <summary>Waits for a new record, and returns the offsets that the stop has committed.</summary>
    private async Task<string> StopSourceAsync(string topic, int copiedBefore, DevSite? site = null)
    {
        site ??= _first;
        await Eventually.TrueAsync(async () => (await site.ReadAsync(topic)).Count > copiedBefore);
        await Eventually.TrueAsync(async () => $"{await site.ConnectAsync("GET source/topics")}".Contains(topic));
        await site.ConnectAsync("PUT source/stop");
        await Eventually.TrueAsync(async () => await StateOfSourceAsync(site) == "STOPPED");
        return await Eventually.MatchAsync(
            async () => $"{await site.ConnectAsync("GET source/offsets")}", offsets => offsets.Contains("partition"));
    }
}
