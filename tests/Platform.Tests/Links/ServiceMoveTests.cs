using System.Text.Json.Nodes;
using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Tests.Links;

/// <summary>The first site has a queue, two exactly-once queries, a connector and a setting of its dashboard.</summary>
[Trait("Suite", "Slow")]
public sealed partial class ServiceMoveTests : IAsyncLifetime
{
    private const string Setting = """lag-threshold/billing={"seconds":7200}""";

    private const string OffsetStandby = "_standby.connect-offsets.move._connect-offsets";
    private const string ConfigStandby = "_standby.connect-configs.move._connect-configs";

    private readonly RecordingServer _endpoint = new();
    private DevSite _first = null!;
    private DevSite _second = null!;

    public async Task InitializeAsync()
    {
        var starting = DevSite.StartAsync();
        _first = await DevSite.StartAsync();
        _second = await starting;
        await _first.CreateTopicsAsync("jobs", "clicks", "hooks", "numbers");
    }

    public async Task DisposeAsync()
    {
        await _first.DisposeAsync();
        await _second.DisposeAsync();
        _endpoint.Dispose();
    }

    [Fact]
    public async Task Everything_continues_exactly_after_a_promotion_and_after_the_way_back()
    {
        await StartQueueAsync();
        await StartQueriesAsync();
        await StartSinkAsync();
        await _first.ProduceAsync("_dashboard", [Setting.Split('=')[1]], key: Setting.Split('=')[0]);
        await _second.LinkToAsync(_first, "move");
        await UntilCopiedAsync(_second, "move");
        Assert.Empty((await _second.QueueAsync("GET "))!["data"]!.AsArray());
        await StopSinkAsync(_first);

        var output = await _second.LinksAsync("promote move");

        Assert.Contains("The queue work continues with 2 unfinished messages.", output);
        Assert.Contains("Run 'platform connectors resume sink' to continue.", output);
        Assert.Contains(Setting, await _second.ReadAsync("_dashboard"));
        var held = await _second.ReceiveAsync("work", 3);
        Assert.Equal([1, 2, 4], held.Select(OffsetOf));
        var letters = (await _second.QueueAsync("GET work/dead-letters"))!["data"]!.AsArray();
        Assert.Equal([3], letters.Select(letter => OffsetOf(letter!["record"])));
        await _second.ConnectAsync("PUT sink/resume");
        await AssertContinuesAsync(_second, clicks: 6, numbers: 3);

        await _second.SettleAsync("work", "acknowledge", held[0]);
        await StopSinkAsync(_second);
        await _first.SqlAsync("PAUSE ALL;");
        await _first.LinkToAsync(_second, "back", "--reverse");
        await UntilCopiedAsync(_first, "back");
        await _first.LinksAsync("promote back");

        Assert.Equal([2, 4], (await _first.ReceiveAsync("work", 2)).Select(OffsetOf));
        await _first.ConnectAsync("PUT sink/resume");
        await AssertContinuesAsync(_first, clicks: 7, numbers: 4);
        await _second.LinksAsync("delete move");
        Assert.DoesNotContain(await _second.Admin.ListTopicsAsync(), topic => topic.Name.StartsWith("_standby."));
    }

    [Fact]
    public async Task After_a_failover_of_an_idle_site_everything_starts_by_itself()
    {
        await StartQueueAsync();
        await StartQueriesAsync();
        await StartSinkAsync();
        await StartFailingWebhookAsync();
        await _second.LinkToAsync(_first, "move");
        await UntilCopiedAsync(_second, "move");
        await UntilIdleAsync();
        await Eventually.AssertAsync(async () =>
            Assert.Equal(4, (await _second.Admin.ShareStartOffsetsAsync("work", default)).Single().Value.Offset));
        await Eventually.EqualAsync(2, () => SinkOffsetAsync(_second));
        await _first.Process.KillAsync();
        _endpoint.Respond = _ => (200, "");

        var output = await _second.LinksAsync("failover move");

        Assert.Matches("The query CSAS_COPY_. continues", output);
        Assert.Contains("Its webhook starts.", output);
        Assert.Equal([1, 2, 4], (await _second.ReceiveAsync("work", 3)).Select(OffsetOf));
        await Eventually.TrueAsync(() => _endpoint.Accepted.Any(request => request.Path == "/hook"));
        await AssertContinuesAsync(_second, clicks: 6, numbers: 3);
    }

    [Theory]
    [InlineData("promote move --allow-inexact-offsets")]
    [InlineData("failover move")]
    public async Task With_a_running_source_no_webhook_or_connector_starts_and_nothing_is_replaced(string command)
    {
        await StartQueueAsync();
        await StartSinkAsync();
        await StartFailingWebhookAsync();
        await _second.CreateTopicsAsync("own");
        await _second.QueueAsync("PUT work", new { topic_name = "own" });
        await _second.LinkToAsync(_first, "move", "--exclude dlq.work -s services=queues,connectors");
        await UntilCopiedAsync(_second, "move");
        await Eventually.TrueAsync(async () => await _second.Admin.DescribeShareGroupAsync("pushed") is not null);

        var output = await _second.LinksAsync(command);

        Assert.Contains("2 unfinished messages were not moved, because this cluster has its own queue", output);
        Assert.Equal("own", $"{(await _second.QueueAsync("GET work"))!["topic_name"]}");
        await Eventually.EqualAsync("STOPPED", async () =>
            $"{(await _second.ConnectAsync("GET sink/status"))!["connector"]!["state"]}");
        Assert.Equal("DISABLED", $"{(await _second.QueueAsync("GET pushed"))!["webhook"]!["state"]}");
        await _first.QueueAsync("DELETE pushed/webhook");
        _endpoint.Respond = _ => (200, "");
        await _second.QueueAsync("PUT pushed/webhook", new { });
        await Eventually.TrueAsync(() => _endpoint.Accepted.Any(request => request.Path == "/hook"));
    }

    [Fact]
    public async Task A_restore_adds_the_services_of_a_backup_to_those_that_the_cluster_has()
    {
        await StartQueueAsync();
        await StartQueriesAsync();
        await StartSinkAsync();
        await _first.ProduceAsync("_dashboard", [Setting.Split('=')[1]], key: Setting.Split('=')[0]);
        using var folder = new TemporaryDirectory();
        await _first.RunAsync($"backup create {folder.Path}");
        await _first.Process.KillAsync();
        await _second.CreateTopicsAsync("own");
        await _second.QueueAsync("PUT own", new { topic_name = "own" });
        await _second.SqlAsync("CREATE STREAM own (n INT) WITH (KAFKA_TOPIC='own', VALUE_FORMAT='JSON');");
        await _second.ConnectAsync("PUT own/config", SinkOf("own"));

        var output = await _second.RunAsync($"backup restore {folder.Path}");

        Assert.Contains("The queue work continues with 2 unfinished messages.", output);
        Assert.Contains("Run 'platform connectors resume sink'", output);
        Assert.Contains(Setting, await _second.ReadAsync("_dashboard"));
        Assert.Equal([1, 2, 4], (await _second.ReceiveAsync("work", 3)).Select(OffsetOf));
        await _second.ConnectAsync("PUT sink/resume");
        await AssertContinuesAsync(_second, clicks: 6, numbers: 3);
        Assert.Equal("own", $"{(await _second.QueueAsync("GET own"))!["topic_name"]}");
        Assert.Equal("RUNNING", $"{(await _second.ConnectAsync("GET own/status"))!["connector"]!["state"]}");
        Assert.Contains("OWN", await _second.SqlAsync("SHOW STREAMS;"));
        Assert.DoesNotContain(await _second.Admin.ListTopicsAsync(), topic => topic.Name.StartsWith("_standby."));
    }

    [Fact]
    public async Task A_restore_names_a_queue_that_does_not_follow_its_renamed_topic()
    {
        await StartQueueAsync();
        using var folder = new TemporaryDirectory();
        await _first.RunAsync($"backup create {folder.Path}");
        await _second.CreateTopicsAsync("jobs");
        await _second.QueueAsync("PUT own", new { topic_name = "jobs" });

        var output = await _second.RunAsync($"backup restore {folder.Path} --rename jobs=old-jobs");

        Assert.Contains("were not moved, because their topics were not copied under the same names: work.", output);
    }

    [Fact]
    public async Task A_restore_names_the_links_and_the_API_keys_that_cannot_continue()
    {
        await _second.LinkToAsync(_first, "move");
        await _second.UntilLinkAsync("move", link => link.Mirrors.Count == 4);
        await _second.LinksAsync("failover move");
        await _second.Admin.CreateApiKeyAsync("shop");
        using var folder = new TemporaryDirectory();
        Assert.Contains("these users need new ones: shop", await _second.RunAsync($"backup create {folder.Path}"));
        await using var restored = await DevSite.StartAsync();

        var output = await restored.RunAsync($"backup restore {folder.Path}");

        Assert.Contains("Run 'platform api-keys create NAME' for: shop", output);
        Assert.Contains("After the restore, run 'platform links delete move'", output);
        await restored.Process.TerminateAsync();
        await restored.Process.RestartAsync();
        await restored.LinksAsync("delete move");
        Assert.Empty((await restored.ConnectAsync("GET "))!.AsArray());
        Assert.Contains(await restored.Admin.ListTopicsAsync(), topic => topic.Name == "jobs");
    }

    [Fact]
    public async Task A_sink_whose_topic_was_not_copied_stays_stopped_after_a_failover()
    {
        await StartSinkAsync();
        await _second.CreateTopicsAsync("numbers");
        await _second.LinkToAsync(_first, "move", "--exclude numbers -s services=connectors");
        await Eventually.TrueAsync(async () =>
            (await _second.ReadAsync(ConfigStandby)).Count >= (await _first.ReadAsync("_connect-configs")).Count);
        await _first.Process.KillAsync();

        var output = await _second.LinksAsync("failover move");

        Assert.Contains("sink is stopped, because it reads topics that were not copied: numbers.", output);
        await Eventually.EqualAsync("STOPPED", async () =>
            $"{(await _second.ConnectAsync("GET sink/status"))!["connector"]!["state"]}");
    }

    [Fact]
    public async Task The_offsets_of_a_source_connector_wait_for_its_records()
    {
        await _first.ConnectAsync("PUT source/config", new Dictionary<string, string>
        {
            ["connector.class"] = "DatagenConnector",
            ["quickstart"] = "users",
            ["kafka.topic"] = "numbers",
            ["max.interval"] = "50",
        });
        var copied = await StopSourceAsync();
        await _second.LinkToAsync(_first, "move");
        await Eventually.TrueAsync(async () => (await _second.ReadAsync(OffsetStandby)).Count > 0);
        await _second.LinksAsync("pause move --topic numbers");
        await _first.ConnectAsync("PUT source/resume");
        await _second.UntilLinkAsync("move", link => link.Mirrors.Any(mirror => mirror.Lag > 20));
        Assert.NotEqual(copied, await StopSourceAsync());
        // The link copies the offsets after the configs of each round.
        foreach (var interval in (string[])["51", "52"])
        {
            var patch = new Dictionary<string, string> { ["max.interval"] = interval };
            await _first.ConnectAsync("PATCH source/config", patch);
            await Eventually.AssertAsync(async () =>
                Assert.Equal(await _first.ReadAsync("_connect-configs"), await _second.ReadAsync(ConfigStandby)));
        }

        await _second.LinksAsync("failover move");

        Assert.Equal(copied, $"{await _second.ConnectAsync("GET source/offsets")}");
    }

    [Fact]
    public async Task A_rebuilt_query_leaves_no_mirror_that_blocks_the_promotion()
    {
        await StartQueriesAsync();
        await _second.LinkToAsync(_first, "move");
        await UntilCopiedAsync(_second, "move");

        await _first.SqlAsync("REBUILD CTAS_TOTALS_1;");

        await UntilCopiedAsync(_second, "move");
        await _second.LinksAsync("promote move");
        await _second.ProduceAsync("clicks", ["""{"page":"a"}"""]);
        await Eventually.EqualAsync(["""a={"N":6}"""], () => TotalsAsync(_second));
    }

    private static int OffsetOf(JsonNode? message) => (int)message!["offset"]!;

    private static async Task<string[]> TotalsAsync(DevSite site) =>
        [.. (await site.ReadAsync("TOTALS")).GroupBy(row => row.Split('=')[0], (_, rows) => rows.Last())
            .Where(row => !row.EndsWith('=')).Order()];

    private static async Task StopSinkAsync(DevSite site)
    {
        await site.ConnectAsync("PUT sink/stop");
        await Eventually.TrueAsync(async () => (await site.Admin.DescribeGroupAsync("connect-sink")).Members is []);
    }

    private static async Task<long> SinkOffsetAsync(DevSite site) =>
        (await site.Admin.ListGroupOffsetsAsync("connect-sink")).Values.Sum(committed => committed.Offset);

    // The messages are acknowledged, in flight, delayed, dead and new.
    private async Task StartQueueAsync()
    {
        await _first.QueueAsync("PUT work", new { topic_name = "jobs" });
        await _first.ProduceAsync("jobs", ["0", "1", "2", "3"]);
        var messages = await _first.ReceiveAsync("work", 4);
        await _first.SettleAsync("work", "acknowledge", messages[0]);
        await _first.SettleAsync("work", "retry", messages[2], delayMs: 1000);
        await _first.SettleAsync("work", "reject", messages[3]);
        await _first.ProduceAsync("jobs", ["4"]);
    }

    private async Task StartFailingWebhookAsync()
    {
        var attempts = 0;
        _endpoint.Respond = request => request.Path == "/hook" && Interlocked.Increment(ref attempts) > 0
            ? (500, "")
            : (200, "");
        await _first.QueueAsync(
            "PUT pushed", new { topic_name = "hooks", max_attempts = 100, retry_backoff_max_ms = 2000 });
        await _first.QueueAsync("PUT pushed/webhook", new { url = $"{_endpoint.Url}/hook" });
        await _first.ProduceAsync("hooks", ["event"]);
        await Eventually.TrueAsync(() => attempts > 0);
    }

    private async Task StartQueriesAsync()
    {
        await _first.ProduceAsync("clicks", Enumerable.Repeat("""{"page":"a"}""", 5));
        await _first.SqlAsync("""
            CREATE STREAM clicks (page STRING) WITH (KAFKA_TOPIC='clicks', VALUE_FORMAT='JSON');
            CREATE TABLE totals AS SELECT page, COUNT(*) AS n FROM clicks GROUP BY page;
            CREATE STREAM copy AS SELECT * FROM clicks;
            """);
        await AssertResultsAsync(_first, clicks: 5);
    }

    private Dictionary<string, string> SinkOf(string topic) => new()
    {
        ["connector.class"] = "io.confluent.connect.http.HttpSinkConnector",
        ["topics"] = topic,
        ["http.api.url"] = $"{_endpoint.Url}/sink",
        ["value.converter"] = "StringConverter",
    };

    private async Task StartSinkAsync()
    {
        await _first.ProduceAsync("numbers", ["1", "2"]);
        await _first.ConnectAsync("PUT sink/config", SinkOf("numbers"));
        await Eventually.TrueAsync(() => _endpoint.Accepted.Count == 2);
        // A stop commits the offsets.
        await StopSinkAsync(_first);
        Assert.Equal(2, await SinkOffsetAsync(_first));
        await _first.ConnectAsync("PUT sink/resume");
    }

    /// <summary>Returns the offsets that the stop has committed.</summary>
    private async Task<string> StopSourceAsync()
    {
        await Eventually.TrueAsync(async () => (await _first.ReadAsync("numbers")).Count > 0);
        await _first.ConnectAsync("PUT source/stop");
        await Eventually.TrueAsync(async () =>
            $"{(await _first.ConnectAsync("GET source/status"))!["connector"]!["state"]}" == "STOPPED");
        return await Eventually.MatchAsync(
            async () => $"{await _first.ConnectAsync("GET source/offsets")}", offsets => offsets.Contains("partition"));
    }

    private async Task AssertContinuesAsync(DevSite site, int clicks, int numbers)
    {
        await site.ProduceAsync("clicks", ["""{"page":"a"}"""]);
        await site.ProduceAsync("numbers", [$"{numbers}"]);
        await AssertResultsAsync(site, clicks);
        await Eventually.AssertAsync(() =>
        {
            var sent = _endpoint.Accepted.Where(request => request.Path == "/sink").Select(request => request.Body);
            Assert.Equal(Enumerable.Range(1, numbers).Select(number => $"{number}"), sent);
            return Task.CompletedTask;
        });
    }

    private static async Task AssertResultsAsync(DevSite site, int clicks)
    {
        await Eventually.EqualAsync([$$"""a={"N":{{clicks}}}"""], () => TotalsAsync(site));
        await Eventually.EqualAsync(clicks, async () => (await site.ReadAsync("COPY")).Count);
    }

    /// <summary>Waits for the standby copies, and until the target mirrors exactly the source's query topics.</summary>
    private async Task UntilCopiedAsync(DevSite target, string name)
    {
        static IEnumerable<string> OfQueries(IEnumerable<string> topics) =>
            topics.Where(topic => topic.Contains("query_")).Order();
        var source = target == _first ? _second : _first;
        foreach (var kind in (TopicKind[])[TopicKinds.Queues, TopicKinds.SqlCommands, TopicKinds.ConnectConfigs])
        {
            var standby = new StandbyTopic(kind, name, kind.NameFor(ServiceAccount.DefaultServiceId));
            var records = (await source.ReadAsync(standby.SourceTopic)).Count;
            await Eventually.TrueAsync(async () => (await target.ReadAsync(standby.Name)).Count >= records);
        }
        await Eventually.TrueAsync(async () =>
        {
            var wanted = OfQueries((await source.Admin.ListTopicsAsync()).Select(topic => topic.Name));
            return (await new LinkAdmin(target.Admin).ListAsync(default)).Exists(link => link.Name == name
                && link.Mirrors.Count >= 4 && link.Mirrors.All(one => one.Lag == 0)
                && OfQueries(link.Mirrors.Select(mirror => mirror.Topic.Name)).SequenceEqual(wanted));
        });
    }

    private Task UntilIdleAsync() => _second.UntilLinkAsync("move", link =>
        link.Mirrors.Max(mirror => mirror.IdlePeriod?.FromMs ?? long.MaxValue)
        < link.Mirrors.Min(mirror => mirror.IdlePeriod?.UntilMs ?? 0) - 1000);
}
