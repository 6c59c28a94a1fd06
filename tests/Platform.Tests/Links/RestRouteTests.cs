using System.Text.Json;
using Platform.Client.Admin;
using Platform.Hosting;
using Platform.Protocol;
using static Platform.Tests.Backups.BackupCluster;

namespace Platform.Tests.Links;

/// <summary>Confluent's v3 routes for links and mirror topics, with a real worker.</summary>
[Trait("Suite", "Slow")]
public sealed class RestRouteTests(LinkSites sites) : IClassFixture<LinkSites>
{
    [Fact]
    public async Task A_link_mirrors_an_added_topic_and_is_deleted_after_a_promotion()
    {
        const string names = """{"mirror_topic_names":["orders"]}""";
        await sites.Source.CreateTopicAsync("orders", 2);
        await sites.Source.CreateTopicAsync("not-added");
        await sites.Source.SendAsync(Record("orders", 0, "a"), Record("orders", 0, "b"));
        await sites.SucceedAsync("POST ?link_name=move", sites.LinkWith("link.mode=DESTINATION"));
        Assert.Equal(409, (await sites.SendAsync("POST ?link_name=move", sites.LinkWith())).Status);

        var added = await sites.SendAsync("POST /move/mirrors", """{"source_topic_name":"orders"}""");
        Assert.True(added.Status is 202 or 204, added.Body);

        await Eventually.AssertAsync(async () => Assert.Equal(
            """[{"partition":0,"lag":0,"last_source_fetch_offset":2},"""
            + """{"partition":1,"lag":0,"last_source_fetch_offset":0}]""",
            (await sites.SucceedAsync("GET /move/mirrors/orders")).GetProperty("mirror_lags").GetRawText()));
        var link = await sites.SucceedAsync("GET /move");
        Assert.Equal("""["orders"]""", link.GetProperty("topic_names").GetRawText());
        Assert.Equal("ACTIVE", link.GetProperty("link_state").GetString());
        var sourceId = (await sites.Source.Admin.DescribeClusterAsync()).ClusterId;
        Assert.Equal(sourceId, link.GetProperty("source_cluster_id").GetString());
        Assert.Equal(400, (await sites.SendAsync("POST /move/mirrors", """{"source_topic_name":"orders"}""")).Status);
        Assert.Equal(409, (await sites.SendAsync("DELETE /move")).Status);

        await sites.SucceedAsync("POST /move/mirrors:pause", names);
        await sites.UntilStateAsync("move", "orders", "PAUSED");
        Assert.Contains("orders", Column(await sites.SucceedAsync("GET /-/mirrors?mirror_status=PAUSED")));
        Assert.Empty(Column(await sites.SucceedAsync("GET /move/mirrors?mirror_status=ACTIVE")));
        Assert.Equal(["409"], Column(await sites.SucceedAsync("POST /move/mirrors:promote", names), "error_code"));
        await sites.SucceedAsync("POST /move/mirrors:resume", names);
        await sites.UntilStateAsync("move", "orders", "ACTIVE");
        Assert.Equal([""], Column(await sites.SucceedAsync("POST /move/mirrors:promote", names), "error_code"));
        await sites.UntilStateAsync("move", "orders", "STOPPED");

        await sites.SucceedAsync("DELETE /move");
        Assert.Equal(404, (await sites.SendAsync("GET /move")).Status);
        Assert.DoesNotContain("move", Column(await sites.SucceedAsync("GET"), "link_name"));
    }

    [Fact]
    public async Task A_promotion_waits_for_a_group_with_other_offsets_unless_the_request_allows_them()
    {
        var partition = new TopicPartition("invoices", 0);
        await sites.Source.CreateTopicAsync("invoices");
        await sites.SucceedAsync("POST ?link_name=inexact", sites.LinkWith("topics=invoices"));
        await Eventually.EqualAsync(200, async () => (await sites.SendAsync("GET /inexact/mirrors/invoices")).Status);
        foreach (var (admin, offset) in new[] { (sites.Target, 5), (sites.Source.Admin, 0) })
        {
            var offsets = new Dictionary<TopicPartition, OffsetAndMetadata> { [partition] = new(offset) };
            await admin.AlterGroupOffsetsAsync("billing", offsets).ThrowIfAnyFailed();
        }

        await sites.SucceedAsync("POST /inexact/mirrors:promote", """{"mirror_topic_names":["invoices"]}""");

        await Eventually.AssertAsync(
            async () => Assert.Contains("To promote anyway", await sites.ReadDashboardAsync("links")));
        await sites.SucceedAsync(
            "POST /inexact/mirrors:promote", """{"mirror_topic_names":["invoices"],"allow_inexact_offsets":true}""");
        await sites.UntilStateAsync("inexact", "invoices", "STOPPED");
        await sites.SucceedAsync("DELETE /inexact");
    }

    [Fact]
    public async Task A_promotion_of_all_topics_leaves_none_behind_that_the_link_cannot_create()
    {
        await sites.Source.CreateTopicAsync("partial-1");
        await sites.Source.CreateTopicAsync("partial.2");
        // In metric names, the two topics would collide.
        await sites.Target.CreateTopicsAsync([new NewTopic("partial_2", 1)]).ThrowIfAnyFailed();
        await sites.SucceedAsync("POST ?link_name=partial", sites.LinkWith("topics=partial*"));

        await Eventually.AssertAsync(async () =>
        {
            var (status, body) = await sites.SendAsync(
                "POST /partial/mirrors:promote?validate_only=true", """{"mirror_topic_name_pattern":".*"}""");
            Assert.Equal((409, true), (status, body.Contains("1 topic would stay behind", StringComparison.Ordinal)));
        });

        await sites.UntilStateAsync("partial", "partial-1", "ACTIVE");
        await sites.SucceedAsync("POST /partial/mirrors:promote", """{"mirror_topic_names":["partial-1"]}""");
        await sites.UntilStateAsync("partial", "partial-1", "STOPPED");
        await sites.SucceedAsync("DELETE /partial");
    }

    [Fact]
    public async Task A_paused_topic_keeps_the_other_selected_topics_from_being_promoted()
    {
        const string Both = """{"mirror_topic_names":["pair-1","pair-2"]}""";
        await sites.Source.CreateTopicAsync("pair-1");
        await sites.Source.CreateTopicAsync("pair-2");
        await sites.SucceedAsync("POST ?link_name=pair", sites.LinkWith("topics=pair-*"));
        await Eventually.EqualAsync(2, async () => Column(await sites.SucceedAsync("GET /pair/mirrors")).Count);
        await sites.SucceedAsync("POST /pair/mirrors:pause", """{"mirror_topic_names":["pair-2"]}""");
        await sites.UntilStateAsync("pair", "pair-2", "PAUSED");

        var results = await sites.SucceedAsync("POST /pair/mirrors:promote", Both);

        Assert.Equal(["409", "409"], Column(results, "error_code"));
        await sites.SucceedAsync("POST /pair/mirrors:failover", Both);
        await sites.SucceedAsync("DELETE /pair?force=true");
    }

    [Fact]
    public async Task A_new_link_with_the_name_of_a_deleted_one_copies_its_topics()
    {
        await sites.Source.CreateTopicAsync("wave-1");
        await sites.Source.CreateTopicAsync("wave-2");
        await sites.SucceedAsync("POST ?link_name=wave", sites.LinkWith("topics=wave-1"));
        await sites.UntilStateAsync("wave", "wave-1", "ACTIVE");
        await sites.SucceedAsync("POST /wave/mirrors:failover", """{"mirror_topic_names":["wave-1"]}""");
        await sites.UntilStateAsync("wave", "wave-1", "STOPPED");
        await sites.SucceedAsync("DELETE /wave");

        await sites.SucceedAsync("POST ?link_name=wave", sites.LinkWith("topics=wave-2"));

        await sites.UntilStateAsync("wave", "wave-2", "ACTIVE");
    }

    [Fact]
    public async Task Concurrent_changes_through_several_proxies_are_all_kept()
    {
        string[] names = ["consumer.offset.sync.ms", "metadata.sync.ms", "replication.factor"];
        await sites.SucceedAsync("POST ?link_name=shared", sites.LinkWith());

        await Task.WhenAll(names.Select(async name =>
        {
            var proxy = new ProxyLinks(() => new Dictionary<string, string> { ["connect.url"] = sites.ConnectUrl });
            await proxy.AlterAsync(sites.Target, "shared", new([new(name, "777")], ValidateOnly: false), default);
        }));

        foreach (var name in names)
            Assert.Equal("777", $"{(await sites.SucceedAsync($"GET /shared/configs/{name}")).GetProperty("value")}");
    }

    [Fact]
    public async Task A_failover_changes_only_the_matching_topics_and_nothing_with_validate_only()
    {
        const string pattern = """{"mirror_topic_name_pattern":"site-[a]"}""";
        await sites.Source.CreateTopicAsync("site-a");
        await sites.Source.CreateTopicAsync("site-ab");
        await sites.SucceedAsync("POST ?link_name=site", sites.LinkWith("topics=site-*"));
        await sites.UntilStateAsync("site", "site-a", "ACTIVE");
        await sites.UntilStateAsync("site", "site-ab", "ACTIVE");

        var validated = await sites.SucceedAsync("POST /site/mirrors:failover?validate_only=true", pattern);
        Assert.Contains("may be missing", Assert.Single(Column(validated, "warning")));
        Assert.Equal(["ACTIVE", "ACTIVE"], Column(await sites.SucceedAsync("GET /site/mirrors"), "mirror_status"));

        Assert.Equal(["site-a"], Column(await sites.SucceedAsync("POST /site/mirrors:failover", pattern)));

        await sites.UntilStateAsync("site", "site-a", "STOPPED");
        var again = await sites.SucceedAsync(
            "POST /site/mirrors:pause?validate_only=true", """{"mirror_topic_names":["site-a","site-ab","typo"]}""");
        Assert.Equal(["409", "", "40403"], Column(again, "error_code"));
        await sites.SucceedAsync("DELETE /site?force=true&validate_only=true");
        await sites.SucceedAsync("GET /site/configs");
        await sites.SucceedAsync("DELETE /site?force=true");
        Assert.Equal(404, (await sites.SendAsync("GET /site/configs")).Status);
    }

    [Fact]
    public async Task Configs_are_changed_and_reset_without_showing_or_losing_a_secret()
    {
        const string path = "/tuned/configs/consumer.offset.sync.ms";
        await sites.SucceedAsync("POST ?link_name=tuned", sites.LinkWith("source.aws.secret.access.key=sesame"));

        await sites.SucceedAsync($"PUT {path}", """{"value":"700"}""");
        await sites.SucceedAsync("PUT /tuned/configs:alter?validate_only=true",
            """{"data":[{"name":"consumer.offset.sync.ms","value":"900"}]}""");
        Assert.Equal("700", await ValueAsync(path));
        await sites.SucceedAsync($"DELETE {path}");
        Assert.Equal("5000", await ValueAsync(path));

        Assert.Equal(sites.Source.Servers, await ValueAsync("/tuned/configs/bootstrap.servers"));
        Assert.Equal("false", await ValueAsync("/tuned/configs/acl.sync.enable"));
        var secret = await sites.SucceedAsync("GET /tuned/configs/source.aws.secret.access.key");
        Assert.True(secret.GetProperty("is_sensitive").GetBoolean());
        Assert.False(secret.GetProperty("is_default").GetBoolean());
        Assert.DoesNotContain("sesame", (await sites.SucceedAsync("GET /tuned/configs")).GetRawText());

        async Task<string?> ValueAsync(string config) =>
            (await sites.SucceedAsync($"GET {config}")).GetProperty("value").GetString();
    }

    [Fact]
    public async Task A_generated_client_finds_the_configs_filters_and_fields_of_confluents_document()
    {
        const string allTopics = "/generated/configs/auto.create.mirror.topics.enable";
        await sites.Source.CreateTopicAsync("generated");
        await sites.SucceedAsync(
            "POST ?link_name=generated", sites.LinkWith("topics=generated", "link.mode=DESTINATION"));
        await sites.UntilStateAsync("generated", "generated", "ACTIVE");

        Assert.Equal("DESTINATION", await ValueAsync("/generated/configs/link.mode"));
        Assert.Equal("false", await ValueAsync(allTopics));
        Assert.Empty(Column(await sites.SucceedAsync("GET /generated/mirrors?mirror_status=LINK_PAUSED")));
        var results = await sites.SucceedAsync(
            "POST /generated/mirrors:failover", """{"mirror_topic_names":["generated"]}""");
        Assert.Equal(["0"], Column(results, "messages_truncated"));
        Assert.Equal(["[]"], Column(results, "partition_level_truncation_data"));
        await sites.SucceedAsync("PUT /generated/configs/topics.exclude", """{"value":"*"}""");
        await sites.SucceedAsync($"PUT {allTopics}", """{"value":"true"}""");
        Assert.Equal("true", await ValueAsync(allTopics));
        await sites.SucceedAsync("DELETE /generated?force=true");

        async Task<string?> ValueAsync(string config) =>
            (await sites.SucceedAsync($"GET {config}")).GetProperty("value").GetString();
    }

    [Fact]
    public async Task The_sync_configs_of_confluents_document_apply()
    {
        await sites.Source.CreateTopicAsync("synced", 1, "segment.ms=70000", "flush.ms=70000", "retention.ms=70000");

        await sites.SucceedAsync("POST ?link_name=synced", sites.LinkWith("topics=synced", "acl.sync.ms=1000",
            "topic.config.sync.ms=1000", "topic.config.sync.include=segment.ms", "mirror.start.offset.spec=earliest"));

        await sites.UntilStateAsync("synced", "synced", "ACTIVE");
        await Eventually.AssertAsync(async () => Assert.Equal(["retention.ms", "segment.ms"],
            (await sites.Target.DescribeConfigsAsync([ConfigResource.Topic("synced")]))[0].Entries
                .Where(config => config.Value == "70000").Select(config => config.Name).Order()));
        await sites.SucceedAsync("DELETE /synced?force=true");
    }

    [Fact]
    public async Task A_link_without_validation_is_accepted_before_its_source_runs()
    {
        var body = sites.LinkWith($"bootstrap.servers=127.0.0.1:{Ports.Free()}");

        var (status, _) = await sites.SendAsync("POST ?link_name=early&validate_link=false&validate_only=true", body);

        Assert.Equal(204, status);
    }

    [Theory]
    [InlineData("cluster.link.prefix=west-", "only the value '' for cluster.link.prefix")]
    [InlineData("consumer.offset.group.filters={}", "Use groups.exclude")]
    [InlineData("connector.class=FileStreamSource", "no config connector.class")]
    [InlineData("consumer.offset.sync.ms=soon", "consumer.offset.sync.ms: Invalid value")]
    [InlineData("auto.create.mirror.topics.enable=yes", "true or false")]
    [InlineData("expected.source.cluster.id=other", "not other")]
    [InlineData("security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN sasl.jaas.config=sesame", "login module")]
    [InlineData("ssl.truststore.location=/outside/ca.pem", "connector.allowed.paths")]
    [InlineData("source.admin.sasl.kerberos.keytab=/outside/keytab", "connector.allowed.paths")]
    [InlineData("sasl.oauthbearer.token.endpoint.url=file:/outside/token", "connector.allowed.paths")]
    [InlineData("sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule\trequired\tkeyTab=\"/outside/k\";",
        "connector.allowed.paths")]
    public async Task An_invalid_config_creates_no_link(string configs, string message)
    {
        var (status, body) = await sites.SendAsync("POST ?link_name=invalid", sites.LinkWith(configs.Split(' ')));

        Assert.Equal(422, status);
        Assert.Contains(message, JsonElement.Parse(body).GetProperty("message").GetString());
        Assert.DoesNotContain("sesame", body);
        Assert.Equal(404, (await sites.SendAsync("GET /invalid")).Status);
    }

    [Theory]
    [InlineData("POST", "{}", 400, "link_name")]
    [InlineData("POST ?link_name=-", "{}", 422, "another name")]
    [InlineData("POST ?link_name=new", "{}", 422, "bootstrap.servers")]
    [InlineData("POST ?link_name=new", """{"configs":[null]}""", 422, "null")]
    [InlineData("POST ?link_name=new", """{"destination_cluster_id":"other"}""", 422, "Source-initiated")]
    [InlineData("GET /typo", null, 404, "does not exist")]
    [InlineData("DELETE /typo", null, 404, "does not exist")]
    [InlineData("GET /typo/mirrors", null, 404, "does not exist")]
    [InlineData("GET /idle/mirrors/typo", null, 404, "no mirror topic typo")]
    [InlineData("GET /idle/configs/typo", null, 404, "cannot be found")]
    [InlineData("PUT /idle/configs/typo", """{"value":"1"}""", 422, "no config typo")]
    [InlineData("GET /-/mirrors?mirror_status=GOOD", null, 400, "PENDING_STOPPED")]
    [InlineData("POST /idle/mirrors", """{"source_topic_name":"*"}""", 422, "letters")]
    [InlineData("POST /idle/mirrors", """{"source_topic_name":"secret"}""", 422, "topics.exclude")]
    [InlineData("POST /idle/mirrors", """{"source_topic_name":"a","mirror_topic_name":"b"}""", 422, "rename")]
    [InlineData("POST /idle/mirrors", """{"source_topic_name":"a","replication_factor":2}""", 422, "not supported")]
    [InlineData("POST /idle/mirrors", """{"source_topic_name":"a","configs":[{"name":"b"}]}""", 422, "not supported")]
    [InlineData("POST /idle/mirrors:failover", "{}", 422, "either")]
    [InlineData("POST /idle/mirrors:failover", """{"mirror_topic_name_pattern":"("}""", 422, "regular expression")]
    public async Task A_bad_request_is_explained(string call, string? body, int status, string message)
    {
        if ((await sites.SendAsync("GET /idle")).Status == 404)
            await sites.SucceedAsync("POST ?link_name=idle", sites.LinkWith("topics.exclude=secret"));

        var response = await sites.SendAsync(call, body);

        Assert.True(response.Status == status, $"{response}");
        Assert.Contains(message, response.Body);
    }

    [Fact]
    public async Task A_validated_link_is_not_created()
    {
        await sites.SucceedAsync("POST ?link_name=validated&validate_only=true", sites.LinkWith());

        Assert.Equal(404, (await sites.SendAsync("GET /validated")).Status);
    }

    [Fact]
    public async Task A_deleted_topic_of_reports_is_created_again_with_compaction_and_all_reports()
    {
        await sites.Source.CreateTopicAsync("quiet");
        await sites.SucceedAsync("POST ?link_name=quiet", sites.LinkWith("topics=quiet"));
        await UntilReportedAsync();

        await sites.Target.DeleteTopicsAsync(["_links"]).ThrowIfAnyFailed();

        await UntilReportedAsync();
        var configs = (await sites.Target.DescribeConfigsAsync([ConfigResource.Topic("_links")]))[0].Entries;
        Assert.Equal("compact", configs.Single(config => config.Name == "cleanup.policy").Value);

        Task UntilReportedAsync() => Eventually.AssertAsync(async () =>
            Assert.Contains("\"lag\":0", (await sites.SendAsync("GET /quiet/mirrors/quiet")).Body));
    }

    private static List<string> Column(JsonElement list, string field = "mirror_topic_name") =>
        [.. list.GetProperty("data").EnumerateArray().Select(item => item.GetProperty(field).ToString())];
}
