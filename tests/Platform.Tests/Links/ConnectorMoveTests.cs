using Platform.Client.Admin;

namespace Platform.Tests.Links;

/// <summary>An import starts a connector, or replaces its offsets, only together with its topics.</summary>
[Trait("Suite", "Slow")]
public sealed class ConnectorMoveTests : IAsyncLifetime
{
    private const string OffsetStandby = "_standby.connect-offsets.move._connect-offsets";
    private const string ConfigStandby = "_standby.connect-configs.move._connect-configs";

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
        await _first.ConnectAsync("PUT source/config", new Dictionary<string, string>
        {
            ["connector.class"] = "MirrorSourceConnector",
            ["source.cluster.alias"] = "east",
            ["source.cluster.bootstrap.servers"] = second.Process.BootstrapServers,
            ["target.cluster.alias"] = "west",
            ["replication.factor"] = "1",
            ["offset-syncs.topic.replication.factor"] = "1",
            ["topics"] = "remote",
        });
        await StopSourceAsync("east.remote", copiedBefore: 0);
        await _first.ConnectAsync("PUT source/resume");
        await LinkAsync(second);
        await Eventually.TrueAsync(async () => (await second.ReadAsync(OffsetStandby)).Count > 0);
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
    public async Task A_returning_connector_with_other_configs_keeps_them_and_gets_the_offsets_of_its_topic()
    {
        await StartSourceAsync("numbers");
        var saved = await StopSourceAsync("numbers", copiedBefore: 0);
        using var folder = new TemporaryDirectory();
        await _first.RunAsync($"backup create {folder.Path}");
        var savedRecords = (await _first.ReadAsync("numbers")).Count;
        await _first.ConnectAsync("PATCH source/config", new Dictionary<string, string> { ["max.interval"] = "40" });
        await _first.ConnectAsync("PUT source/resume");
        Assert.NotEqual(saved, await StopSourceAsync("numbers", savedRecords));
        await _first.Admin.DeleteTopicsAsync(["numbers"]).ThrowIfAnyFailed();

        var output = await _first.RunAsync($"backup restore {folder.Path}");

        Assert.Contains("It has the copied offsets, but keeps its own values of max.interval.", output);
        Assert.Equal(saved, $"{await _first.ConnectAsync("GET source/offsets")}");
        Assert.Equal("40", $"{(await _first.ConnectAsync("GET source/config"))!["max.interval"]}");
    }

    private async Task StartSourceAsync(string topic) =>
        await _first.ConnectAsync("PUT source/config", new Dictionary<string, string>
        {
            ["connector.class"] = "DatagenConnector",
            ["quickstart"] = "users",
            ["kafka.topic"] = topic,
            ["max.interval"] = "50",
        });

    private async Task LinkAsync(DevSite target)
    {
        await target.LinkToAsync(_first, "move");
        await target.UntilLinkAsync("move", link => link.Mirrors.Count > 0 && link.Mirrors.All(one => one.Lag == 0));
        await Eventually.TrueAsync(async () =>
            (await target.ReadAsync(ConfigStandby)).Count >= (await _first.ReadAsync("_connect-configs")).Count);
    }

    /// <summary>Waits for a new record, and returns the offsets that the stop has committed.</summary>
    private async Task<string> StopSourceAsync(string topic, int copiedBefore)
    {
        await Eventually.TrueAsync(async () => (await _first.ReadAsync(topic)).Count > copiedBefore);
        await Eventually.TrueAsync(async () => $"{await _first.ConnectAsync("GET source/topics")}".Contains(topic));
        await _first.ConnectAsync("PUT source/stop");
        await Eventually.TrueAsync(async () =>
            $"{(await _first.ConnectAsync("GET source/status"))!["connector"]!["state"]}" == "STOPPED");
        return await Eventually.MatchAsync(
            async () => $"{await _first.ConnectAsync("GET source/offsets")}", offsets => offsets.Contains("partition"));
    }
}
