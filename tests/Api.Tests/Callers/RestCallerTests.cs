using System.Net;
using Platform.Api.Hosting;
using Platform.Api.Http;
using Platform.Api.Security;
using Platform.Api.Tests.EndToEnd;
using Platform.Client.Admin;
using Platform.Protocol;

namespace Platform.Api.Tests.Callers;

/// <summary>Callers of the REST proxy log in, and everything is done as them: the rules of the cluster decide what they may.</summary>
public sealed class RestCallerTests(SecuredCluster cluster) : IClassFixture<SecuredCluster>
{
    private const string Record = """{"value":{"type":"JSON","data":"hello"}}""";
    private const string Json2 = "application/vnd.kafka.json.v2+json";

    [Theory, Against(Attempt.CallWithoutALogin)]
    [InlineData("/v3/clusters", MediaTypes.Json)]
    [InlineData("/topics", MediaTypes.KafkaV2)]
    [InlineData("/openapi/v1.json", MediaTypes.Json)]
    [InlineData("/nowhere", MediaTypes.Json)]
    public async Task Nobody_gets_an_answer_without_a_password(string path, string contentType)
    {
        using var nobody = cluster.Rest(login: null);

        using var answer = await nobody.GetAsync(new Uri(path, UriKind.Relative));

        Assert.Equal(HttpStatusCode.Unauthorized, answer.StatusCode);
        Assert.Equal(["Basic realm=\"platform\", charset=\"UTF-8\"", "Bearer realm=\"platform\""],
            answer.Headers.WwwAuthenticate.Select(way => way.ToString()));
        Assert.Equal(contentType, answer.Content.Headers.ContentType!.MediaType);
        Assert.Equal(40101, JsonElement.Parse(await answer.Content.ReadAsStringAsync()).GetProperty("error_code").GetInt32());
    }

    [Theory]
    [InlineData("alice:guess")]
    [InlineData("nobody:wonder")]
    [InlineData("alice:")]
    [InlineData("alice")]
    [InlineData("alice:wonder\0more")]
    public async Task A_wrong_login_is_refused(string login)
    {
        using var stranger = cluster.Rest(login);

        var answer = await stranger.CallAsync(HttpMethod.Get, cluster.Cluster);

        Assert.Equal((401, 40101), (answer.Status, answer.ErrorCode()));
        Assert.DoesNotContain("guess", answer.Body.Text(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Probes_and_browsers_that_ask_first_need_no_password()
    {
        using var nobody = cluster.Rest(login: null);
        using var preflight = new HttpRequestMessage(HttpMethod.Options, "/v3/clusters")
        {
            Headers = { { "Origin", "https://console.example" }, { "Access-Control-Request-Method", "GET" } },
        };

        using var live = await nobody.GetAsync(new Uri("/health/live", UriKind.Relative));
        using var allowed = await nobody.SendAsync(preflight);

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.NoContent), (live.StatusCode, allowed.StatusCode));
    }

    [Fact]
    public async Task A_caller_sees_the_topics_that_rules_show()
    {
        using var alice = cluster.Rest(SecuredCluster.Alices);

        var v3 = await alice.CallAsync(HttpMethod.Get, cluster.Cluster + "/topics");
        var v2 = await alice.CallAsync(HttpMethod.Get, "/topics");

        Assert.Equal(["hers"], v3.Body.GetProperty("data").EnumerateArray().Select(topic => topic.GetProperty("topic_name").GetString()));
        Assert.Equal(["hers"], v2.Body.EnumerateArray().Select(topic => topic.GetString()));
    }

    [Fact, Against(Attempt.ThingsOfAnotherCaller)]
    public async Task A_caller_writes_where_rules_allow_it()
    {
        using var alice = cluster.Rest(SecuredCluster.Alices);
        using var bob = cluster.Rest(SecuredCluster.Bobs);

        var hers = await alice.CallAsync(HttpMethod.Post, cluster.Cluster + "/topics/hers/records", Record);
        var his = await bob.CallAsync(HttpMethod.Post, cluster.Cluster + "/topics/hers/records", Record);
        var older = await bob.CallAsync(HttpMethod.Post, "/topics/hers", """{"records":[{"value":1}]}""", Json2);

        Assert.Equal((200, 200), (hers.Status, hers.ErrorCode()));
        Assert.Equal((403, 40301), (his.Status, his.ErrorCode()));
        Assert.Equal((403, 40301), (older.Status, older.ErrorCode()));
    }

    [Theory]
    [InlineData(SecuredCluster.Bobs, 403, "ALTER permission")]
    [InlineData(SecuredCluster.Admins, 503, "connect.url")]
    public async Task Only_a_caller_with_Alter_on_the_cluster_gets_as_far_as_the_worker_of_a_link(
        string login, int status, string message)
    {
        using var caller = cluster.Rest(login);

        var answer = await caller.CallAsync(HttpMethod.Post, cluster.Cluster + "/links?link_name=move", "{}");

        Assert.Equal(status, answer.Status);
        Assert.Contains(message, answer.Body.Text(), StringComparison.Ordinal);
    }

    [Fact, Against(Attempt.ThingsOfAnotherCaller)]
    public async Task A_deleted_topic_is_listed_undeleted_and_purged_with_the_callers_ACLs()
    {
        using var alice = cluster.Rest(SecuredCluster.Alices);
        using var bob = cluster.Rest(SecuredCluster.Bobs);
        var list = cluster.Cluster + "/deleted-topics";
        await alice.CallAsync(HttpMethod.Post, cluster.Cluster + "/topics", """{"topic_name":"hers-old"}""");
        await alice.CallAsync(HttpMethod.Delete, cluster.Cluster + "/topics/hers-old");
        var topic = (await alice.CallAsync(HttpMethod.Get, list)).Body.GetProperty("data")[0];
        var path = $"{list}/{topic.GetProperty("topic_id")}";

        var listedForBob = await bob.CallAsync(HttpMethod.Get, list);
        var undeletedByBob = await bob.CallAsync(HttpMethod.Post, path + ":undelete", """{"topic_name":"his-now"}""");
        var purgedByBob = await bob.CallAsync(HttpMethod.Delete, path);
        var underBobsName = await alice.CallAsync(HttpMethod.Post, path + ":undelete", """{"topic_name":"his-now"}""");
        var purged = await alice.CallAsync(HttpMethod.Delete, path);

        Assert.Equal("User:alice", topic.GetProperty("deleted_by").GetString());
        Assert.Equal(0, listedForBob.Body.GetProperty("data").GetArrayLength());
        Assert.Equal((404, 404, 403, 204), (undeletedByBob.Status, purgedByBob.Status, underBobsName.Status, purged.Status));
    }

    [Fact]
    public async Task A_transaction_is_the_callers()
    {
        using var alice = cluster.Rest(SecuredCluster.Alices);
        using var bob = cluster.Rest(SecuredCluster.Bobs);
        const string Body = """{"records":[{"topic_name":"hers","value":{"type":"JSON","data":1}}]}""";

        var hers = await alice.CallAsync(HttpMethod.Post, cluster.Cluster + "/transactions", Body);
        var his = await bob.CallAsync(HttpMethod.Post, cluster.Cluster + "/transactions", Body);

        Assert.True(hers.Status == 200, hers.Body.Text());
        Assert.Equal((403, 40301), (his.Status, his.ErrorCode()));
    }

    [Fact, Against(Attempt.ThingsOfAnotherCaller)]
    public async Task A_consumer_instance_reads_as_its_owner_and_serves_nobody_else()
    {
        using var alice = cluster.Rest(SecuredCluster.Alices);
        using var bob = cluster.Rest(SecuredCluster.Bobs);
        const string Instance = "/consumers/hers-app/instances/one";
        var created = await alice.CallAsync(HttpMethod.Post, "/consumers/hers-app",
            """{"name":"one","format":"json","auto.offset.reset":"earliest"}""", MediaTypes.KafkaV2);
        Assert.True(created.Status == 200, created.Body.Text());
        await alice.CallAsync(HttpMethod.Post, "/topics/hers", """{"records":[{"value":1}]}""", Json2);
        await alice.CallAsync(HttpMethod.Post, Instance + "/subscription", """{"topics":["hers"]}""", MediaTypes.KafkaV2);

        var his = await bob.CallAsync(HttpMethod.Get, Instance + "/subscription");
        var records = await alice.CallAsync(HttpMethod.Get, Instance + "/records");
        for (; records.Body.GetArrayLength() == 0; records = await alice.CallAsync(HttpMethod.Get, Instance + "/records"))
            Assert.Equal(200, records.Status);

        Assert.Equal((403, 40301), (his.Status, his.ErrorCode()));
        Assert.Equal("hers", records.Body[0].GetProperty("topic").GetString());
    }

    [Fact, Against(Attempt.ThingsOfAnotherCaller)]
    public async Task The_answer_to_an_idempotency_key_is_its_callers()
    {
        using var alice = cluster.Rest(SecuredCluster.Alices);
        using var bob = cluster.Rest(SecuredCluster.Bobs);
        foreach (var client in (HttpClient[])[alice, bob])
            client.DefaultRequestHeaders.Add("Idempotency-Key", "the-same");

        var hers = await alice.CallAsync(HttpMethod.Post, cluster.Cluster + "/topics/hers/records", Record);
        var his = await bob.CallAsync(HttpMethod.Post, cluster.Cluster + "/topics/hers/records", Record);

        Assert.Equal((200, 403), (hers.Status, his.Status));
    }

    [Fact]
    public async Task A_proxy_without_access_to_the_topic_of_keys_keeps_them_for_itself_and_says_so()
    {
        await using var app = CheckedApi.Build(cluster.Options with { IdempotencyKeysTopic = "forbidden" });
        await app.StartAsync();
        using var alice = SecuredCluster.Client(app.Addresses().Rest, SecuredCluster.Alices);
        alice.DefaultRequestHeaders.Add("Idempotency-Key", "local");
        var path = cluster.Cluster + "/topics/hers/records";

        var first = await alice.CallAsync(HttpMethod.Post, path, Record);
        using var retry = await alice.PostAsync(path, new StringContent(Record, Encoding.UTF8, "application/json"));

        Assert.Equal(first.Body.Text(), (await retry.Content.ReadAsStringAsync()).Trim());
        Assert.Equal(["process"], retry.Headers.GetValues("Idempotency-Scope"));
    }

    [Fact]
    public async Task A_retry_of_backdated_records_fails_if_the_caller_may_not_read_the_topic()
    {
        var configs = new Dictionary<string, string?> { ["max.message.bytes"] = "500", ["retention.ms"] = "-1" };
        await cluster.Admin.CreateTopicsAsync([new NewTopic("blind", 2, 1) { Configs = configs }]).ThrowIfAnyFailed();
        var write = new AclBinding(
            AclResourceType.Topic, "blind", AclPatternType.Literal, "User:alice", AclBinding.Wildcard,
            AclOperation.Write, AclPermission.Allow);
        await cluster.Admin.CreateAclsAsync([write]);
        using var alice = cluster.Rest(SecuredCluster.Alices);
        alice.DefaultRequestHeaders.Add("Idempotency-Key", "blind");
        // The second record is too large, so the request stays incomplete.
        var body = $$$"""
            {"records":[{"partition_id":0,"timestamp":"2020-01-01T00:00:00Z","value":{"type":"JSON","data":1}},
            {"partition_id":1,"value":{"type":"STRING","data":"{{{new string('x', 1_000)}}}"}}]}
            """;
        const string Path = "/v3/topics/blind/records:batch";
        await Eventually.EqualAsync(413, async () => (await alice.CallAsync(HttpMethod.Post, Path, body)).Status);

        var retry = await alice.CallAsync(HttpMethod.Post, Path, body);

        Assert.Equal(409, retry.Status);
        Assert.Contains("Read ACL", retry.Body.Text());
    }

    [Fact]
    public async Task A_stream_is_rejected_with_its_status_if_the_caller_may_only_describe_the_topic_or_the_group()
    {
        AclBinding Describe(AclResourceType type) =>
            new(type, "seen", AclPatternType.Literal, "User:alice", AclBinding.Wildcard, AclOperation.Describe, AclPermission.Allow);
        await cluster.Admin.CreateTopicsAsync([new NewTopic("seen", 1, 1)]).ThrowIfAnyFailed();
        await cluster.Admin.CreateAclsAsync([Describe(AclResourceType.Topic), Describe(AclResourceType.Group)]);
        using var alice = cluster.Rest(SecuredCluster.Alices);

        foreach (var path in (string[])["hers/records?group=his", "hers/records?group=seen", "seen/records"])
        {
            using var stream = await EventSource.OpenAsync(alice, $"{cluster.Cluster}/topics/{path}");
            Assert.Equal((path, 403), (path, stream.Status));
        }
    }

    [Fact]
    public async Task Another_password_counts_after_a_minute()
    {
        await cluster.Admin.SetScramPasswordAsync("carol", "first");
        using var before = cluster.Rest("carol:first");
        using var after = cluster.Rest("carol:second");
        Assert.Equal(200, (await before.CallAsync(HttpMethod.Get, cluster.Cluster)).Status);
        Assert.Equal(401, (await after.CallAsync(HttpMethod.Get, cluster.Cluster)).Status);

        await cluster.Admin.SetScramPasswordAsync("carol", "second");
        cluster.Time.Advance(BrokerLogins.GoodFor);

        Assert.Equal(401, (await before.CallAsync(HttpMethod.Get, cluster.Cluster)).Status);
        Assert.Equal(200, (await after.CallAsync(HttpMethod.Get, cluster.Cluster)).Status);
    }
}
