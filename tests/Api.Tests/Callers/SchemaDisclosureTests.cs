using System.Buffers.Binary;
using Platform.Api.Http;
using Platform.Client.Admin;
using Platform.Protocol;

namespace Platform.Api.Tests.Callers;

/// <summary>No route reveals Bob's schema to Alice, who may see his topic but not read it.</summary>
public sealed class SchemaDisclosureTests(SecuredCluster cluster) : IClassFixture<SecuredCluster>, IAsyncLifetime
{
    private const string HiddenField = "hidden_bonus";
    private const string Salary = $$"""{"type":"record","name":"Salary","fields":[{"name":"{{HiddenField}}","type":"long"}]}""";
    private const string Order = """{"type":"record","name":"Order","fields":[{"name":"pay","type":"Salary"}]}""";

    private readonly HttpClient _registry = cluster.Registry(SecuredCluster.Alices);
    private readonly HttpClient _rest = cluster.Rest(SecuredCluster.Alices);
    private int _salaryId;

    public async Task InitializeAsync()
    {
        await cluster.Admin.CreateAclsAsync(
            [new(AclResourceType.Topic, "his", AclPatternType.Literal, "User:alice", "*", AclOperation.Describe, AclPermission.Allow)]);
        _salaryId = await RegisterAsAdminAsync("his-value", Body(Salary));
    }

    public Task DisposeAsync()
    {
        _registry.Dispose();
        _rest.Dispose();
        return Task.CompletedTask;
    }

    [Theory]
    [InlineData("/subjects/hers-key/versions", "his-value")]
    [InlineData("/subjects/hers-key/versions?dry_run=true", "his-value")]
    [InlineData("/subjects/hers-key", "his-value")]
    [InlineData("/compatibility/subjects/hers-key/versions", "his-value")]
    [InlineData("/compatibility/subjects/hers-key/versions/latest", "his-value")]
    [InlineData("/contexts/.other/subjects/hers-key/versions", ":.:his-value")]
    [InlineData("/subjects/hers-key/versions", "missing-value")]
    public async Task A_schema_cannot_refer_to_a_subject_that_its_sender_may_not_read(string path, string referenced)
    {
        var answer = await _registry.CallAsync(HttpMethod.Post, path, Body(Order, referenced), MediaTypes.Registry);

        Assert.Equal(40301, answer.ErrorCode());
    }

    [Fact]
    public async Task A_reference_that_an_administrator_registered_is_usable_but_not_resolved()
    {
        await cluster.Admin.CreateTopicsAsync([new NewTopic("hers-orders", 1, 1)]).ThrowIfAnyFailed();
        var id = await RegisterAsAdminAsync("hers-orders-value", Body(Order, "his-value"));

        var found = await _registry.CallAsync(HttpMethod.Post, "/subjects/hers-orders-value", Body(Order, "his-value"), MediaTypes.Registry);
        var indirect = await _registry.CallAsync(
            HttpMethod.Post, "/subjects/hers-key/versions", Body("\"Order\"", "hers-orders-value"), MediaTypes.Registry);

        Assert.Equal((200, 403), (found.Status, indirect.Status));
        string[] paths =
        [
            "/subjects/hers-orders-value/versions/1", "/subjects/hers-orders-value/versions/latest/schema", "/subjects/hers-orders-value/metadata",
            $"/schemas/ids/{id}", $"/schemas/ids/{id}/schema", $"/schemas/guids/{found.Body.GetProperty("guid")}",
        ];
        foreach (var path in paths)
        {
            Assert.Equal(200, (await _registry.CallAsync(HttpMethod.Get, path)).Status);
            Assert.Equal(403, (await _registry.CallAsync(HttpMethod.Get, $"{path}?format=resolved")).Status);
        }
        Assert.DoesNotContain(HiddenField, await _rest.GetStringAsync("/openapi/topics.json"));
    }

    [Fact]
    public async Task The_topic_document_has_only_the_schemas_that_the_caller_may_read()
    {
        using var bob = cluster.Rest(SecuredCluster.Bobs);
        await cluster.Admin.CreateTopicsAsync([new NewTopic("hers-alias", 1, 1)]).ThrowIfAnyFailed();
        var alias = await _registry.CallAsync(HttpMethod.Put, "/config/hers-alias-value", """{"alias":"his-value"}""", MediaTypes.Registry);

        Assert.Equal(200, alias.Status);
        Assert.DoesNotContain(HiddenField, await _rest.GetStringAsync("/openapi/topics.json"));
        Assert.Contains(HiddenField, await bob.GetStringAsync("/openapi/topics.json"));
    }

    [Fact]
    public async Task Records_cannot_be_produced_with_a_schema_that_the_caller_may_not_read()
    {
        foreach (var choice in (string[])[$"\"schema_id\":{_salaryId}", "\"subject\":\"his-value\"", "\"subject\":\"his-value\",\"schema_version\":1"])
        {
            var v3 = await _rest.CallAsync(HttpMethod.Post, $"{cluster.Cluster}/topics/hers/records", $$"""{"value":{ {{choice}},"data":{} } }""");
            Assert.Equal(40301, v3.ErrorCode());
        }

        var v2 = await _rest.CallAsync(HttpMethod.Post, "/topics/hers",
            $$"""{"value_schema_id":{{_salaryId}},"records":[{"value":{} }]}""", "application/vnd.kafka.avro.v2+json");
        Assert.Equal(40301, v2.ErrorCode());
    }

    [Fact]
    public async Task A_record_is_decoded_only_for_callers_who_may_read_its_schema()
    {
        using var admin = cluster.Rest(SecuredCluster.Admins);
        var value = new byte[6];
        BinaryPrimitives.WriteInt32BigEndian(value.AsSpan(1), _salaryId);
        var records = $"{cluster.Cluster}/topics/hers/records";
        await _rest.CallAsync(HttpMethod.Post, records, $$"""{"value":{"type":"BINARY","data":"{{Convert.ToBase64String(value)}}"} }""");

        foreach (var (path, accept) in new[]
        {
            ($"{records}?offset=earliest", MediaTypes.Json), ("/topics/hers/partitions/0/records?offset=0", "application/vnd.kafka.avro.v2+json"),
        })
        {
            // A read returns no records if its first fetch takes longer than the default timeout.
            await Eventually.AssertAsync(async () => Assert.Contains(HiddenField, await GetAsync(admin, path, accept)));
            Assert.DoesNotContain(HiddenField, await GetAsync(_rest, path, accept));
        }
    }

    [Fact]
    public async Task The_typed_routes_require_the_same_permissions()
    {
        using var admin = cluster.Rest(SecuredCluster.Admins);
        using var anonymous = cluster.Rest(login: null);
        const string record = $$"""{"value":{"data":{"{{HiddenField}}":1} } }""";
        var foreign = $$"""{"value":{"schema_id":{{_salaryId}},"data":{"{{HiddenField}}":1} } }""";
        Assert.Equal(200, (await admin.CallAsync(HttpMethod.Post, "/v3/topics/his/records", record)).Status);
        var written = await admin.CallAsync(HttpMethod.Post, $"{cluster.Cluster}/topics/hers/records", foreign);
        await RegisterAsAdminAsync("hers-value", Body("\"string\""));

        var page = await _rest.GetStringAsync($"/v3/topics/hers/records?offset={written.Body.GetProperty("offset")}");

        Assert.Contains("\"raw\"", page);
        Assert.DoesNotContain(HiddenField, page);
        Assert.Equal(401, (await anonymous.CallAsync(HttpMethod.Get, "/v3/topics/his/records")).Status);
        Assert.Equal(403, (await _rest.CallAsync(HttpMethod.Get, "/v3/topics/his/records")).Status);
        Assert.Equal(403, (await _rest.CallAsync(HttpMethod.Post, "/v3/topics/his/records", """{"value":null}""")).Status);
        Assert.Equal(403, (await _rest.CallAsync(HttpMethod.Post, "/v3/topics/hers/records", foreign)).Status);
    }

    [Fact]
    public async Task An_id_reveals_only_the_subjects_that_the_caller_may_read()
    {
        var sharedId = await RegisterAsAdminAsync("his-key", Body("\"string\""));
        await RegisterAsAdminAsync("hers-value", Body("\"string\""));

        var subjects = await _registry.CallAsync(HttpMethod.Get, $"/schemas/ids/{sharedId}/subjects");
        var denied = await _registry.CallAsync(HttpMethod.Get, $"/schemas/ids/{_salaryId}");

        Assert.Equal("""["hers-value"]""", subjects.Body.Text());
        Assert.DoesNotContain("his-value", denied.Body.Text());
    }

    [Fact]
    public async Task Metrics_require_Describe_on_the_cluster()
    {
        using var admin = cluster.Rest(SecuredCluster.Admins);

        Assert.Equal(403, (await _rest.CallAsync(HttpMethod.Get, "/metrics")).Status);
        Assert.Contains("platform_api_request_duration_seconds", await admin.GetStringAsync("/metrics"));
    }

    private static async Task<string> GetAsync(HttpClient client, string path, string accept)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path) { Headers = { { "Accept", accept } } };
        using var response = await client.SendAsync(request);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    private async Task<int> RegisterAsAdminAsync(string subject, string body)
    {
        using var admin = cluster.Registry(SecuredCluster.Admins);
        var answer = await admin.CallAsync(HttpMethod.Post, $"/subjects/{subject}/versions", body, MediaTypes.Registry);
        Assert.True(answer.Status == 200, answer.Body.Text());
        return answer.Body.GetProperty("id").GetInt32();
    }

    private static string Body(string schema, params string[] referenced) => JsonSerializer.Serialize(
        new { schema, references = referenced.Select(subject => new { name = "Salary", subject, version = 1 }) });
}
