using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Platform.Api.Hosting;
using Platform.Api.SchemaRegistry.Leadership;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>Another server has the address under which a follower knows the registry's leader.</summary>
public sealed class ForeignLeaderTests : IAsyncLifetime
{
    private const string Schema = """{"schema":"\"string\""}""";

    // Not shared, because the follower of another test would cause an election when it leaves.
    private readonly ClusterFixture _cluster = new();

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_write_waits_for_the_next_leader_and_a_delete_fails()
    {
        await using var follower = await StartFollowerAsync();
        using var foreign = new RecordingServer { Respond = _ => (200, """{"id":777}""") };
        var leadership = follower.Services.GetRequiredService<RegistryLeadership>();
        var leader = leadership.Leader!;
        leadership.Set(leader with { Host = "127.0.0.1", Port = new Uri(foreign.Url).Port }, isLeader: false);

        var writing = CallAsync(follower, HttpMethod.Post, "/subjects/waiting/versions", Schema);
        await Eventually.TrueAsync(() => Task.FromResult(foreign.Accepted.Count > 0));
        var deleted = await CallAsync(follower, HttpMethod.Delete, "/subjects/first");
        leadership.Set(leader, isLeader: false);

        Assert.Equal(1, (await writing).Body.GetProperty("id").GetInt32());
        Assert.Equal(50003, deleted.ErrorCode());
    }

    [Fact]
    public async Task A_registry_of_another_group_does_not_run_a_forwarded_write()
    {
        await using var follower = await StartFollowerAsync();
        await using var foreign = await StartAsync(
            options => options with { RegistryGroupId = "foreign", SchemasTopic = "_foreign" });
        await CallAsync(foreign, HttpMethod.Post, "/subjects/own/versions", Schema);
        var leader = follower.Services.GetRequiredService<RegistryLeadership>().Leader!;

        var response = await follower.Services.GetRequiredService<LeaderClient>().RegisterAsync(
            leader with { Port = foreign.Addresses().Registry!.Port },
            "stray", Encoding.UTF8.GetBytes(Schema), login: null, default);

        Assert.True(response.IsNotLeader);
        Assert.Equal("""["own"]""", (await CallAsync(foreign, HttpMethod.Get, "/subjects")).Body.GetRawText());
    }

    [Theory]
    [InlineData("sr-1-7c3f0a52-5f0e-4d0b-9d55-0e1c2a3b4c5d")]
    [InlineData("platform-api-election-7c3f0a52-5f0e-4d0b-9d55-0e1c2a3b4c5d")]
    public async Task The_unmarked_response_of_a_Confluent_or_older_leader_is_accepted(string memberId)
    {
        using var server = new RecordingServer { Respond = _ => (200, """{"id":7}""") };
        var identity = new RegistryIdentity(1, "127.0.0.1", new Uri(server.Url).Port, true, "http", IsLeader: true);
        var assignment = RegistryAssignment.Decode(RegistryAssignment.Elect([(memberId, identity)]).Encode());

        var response = await _cluster.Services.GetRequiredService<LeaderClient>()
            .RegisterAsync(assignment!.Leader!, "older", Encoding.UTF8.GetBytes(Schema), login: null, default);

        Assert.Equal(200, response.Status);
    }

    private static async Task<(int Status, JsonElement Body)> CallAsync(
        WebApplication app, HttpMethod method, string path, string? body = null)
    {
        using var client = new HttpClient { BaseAddress = app.Addresses().Registry };
        return await client.CallAsync(method, path, body);
    }

    private async Task<WebApplication> StartFollowerAsync()
    {
        await _cluster.Registry.CallAsync(HttpMethod.Post, "/subjects/first/versions", Schema);
        await using var admin = _cluster.Nodes.Admin();
        var group = new RegistryGroup(admin.Cluster, "schema-registry");
        // A registry that finds the group empty takes the lead.
        await Eventually.TrueAsync(async () => (await group.MembersAsync(default)).Count > 0);
        var follower = await StartAsync(options => options);
        await CallAsync(follower, HttpMethod.Put, "/config/first", """{"compatibility":"NONE"}""");
        return follower;
    }

    private async Task<WebApplication> StartAsync(Func<ApiOptions, ApiOptions> configure)
    {
        var options = new ApiOptions { BootstrapServers = _cluster.BootstrapServers, RegistryPort = 0, RestPort = 0 };
        var app = CheckedApi.Build(configure(options));
        await app.StartAsync();
        await ApiHost.WhenReadyAsync(app, default);
        return app;
    }
}
