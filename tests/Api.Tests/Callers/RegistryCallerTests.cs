using Microsoft.AspNetCore.Builder;
using Platform.Api.Hosting;
using Platform.Api.Http;

namespace Platform.Api.Tests.Callers;

/// <summary>What callers may do with schemas follows from what they may do with topics.</summary>
public sealed class RegistryCallerTests(SecuredCluster cluster) : IClassFixture<SecuredCluster>
{
    private const string Schema = """{"schema":"\"string\""}""";

    [Fact, Against(Attempt.CallWithoutALogin)]
    public async Task Nobody_gets_an_answer_without_a_password()
    {
        using var nobody = cluster.Registry(login: null);

        using var answer = await nobody.GetAsync(new Uri("/subjects", UriKind.Relative));
        var body = await nobody.CallAsync(HttpMethod.Get, "/subjects");

        Assert.Equal(MediaTypes.Registry, answer.Content.Headers.ContentType!.MediaType);
        Assert.Equal((401, 40101), (body.Status, body.ErrorCode()));
        Assert.NotEmpty(answer.Headers.WwwAuthenticate);
    }

    [Fact]
    public async Task Who_may_write_a_topic_registers_its_schemas()
    {
        using var alice = cluster.Registry(SecuredCluster.Alices);
        using var bob = cluster.Registry(SecuredCluster.Bobs);

        var hers = await alice.CallAsync(HttpMethod.Post, "/subjects/hers-value/versions", Schema, MediaTypes.Registry);
        var his = await bob.CallAsync(HttpMethod.Post, "/subjects/hers-value/versions", Schema, MediaTypes.Registry);

        Assert.True(hers.Status == 200, hers.Body.Text());
        Assert.Equal((403, 40301), (his.Status, his.ErrorCode()));
    }

    [Fact]
    public async Task Who_may_read_a_topic_finds_its_schemas_by_name_and_by_number()
    {
        using var alice = cluster.Registry(SecuredCluster.Alices);
        using var bob = cluster.Registry(SecuredCluster.Bobs);
        var registered = await alice.CallAsync(HttpMethod.Post, "/subjects/hers-key/versions",
            """{"schema":"{\"type\":\"enum\",\"name\":\"Only\",\"symbols\":[\"HERS\"]}"}""", MediaTypes.Registry);

        foreach (var path in (string[])["/subjects/hers-key/versions/latest", $"/schemas/ids/{registered.Body.GetProperty("id")}"])
            Assert.Equal((200, 403), ((await alice.CallAsync(HttpMethod.Get, path)).Status, (await bob.CallAsync(HttpMethod.Get, path)).Status));
    }

    [Fact]
    public async Task What_belongs_to_no_topic_needs_the_cluster()
    {
        using var alice = cluster.Registry(SecuredCluster.Alices);
        using var admin = cluster.Registry(SecuredCluster.Admins);

        foreach (var (method, path, body) in new[]
        {
            (HttpMethod.Get, "/subjects", null), (HttpMethod.Put, "/config", """{"compatibility":"BACKWARD"}"""),
            (HttpMethod.Post, "/subjects/com.example.Order/versions", Schema),
        })
        {
            Assert.Equal(403, (await alice.CallAsync(method, path, body, MediaTypes.Registry)).Status);
            Assert.Equal(200, (await admin.CallAsync(method, path, body, MediaTypes.Registry)).Status);
        }
    }

    [Fact]
    public async Task An_alias_opens_no_other_subject()
    {
        using var alice = cluster.Registry(SecuredCluster.Alices);
        using var bob = cluster.Registry(SecuredCluster.Bobs);
        await bob.CallAsync(HttpMethod.Post, "/subjects/his-value/versions", Schema, MediaTypes.Registry);

        await alice.CallAsync(HttpMethod.Put, "/config/hers-other-value", """{"alias":"his-value"}""", MediaTypes.Registry);

        Assert.Equal(403, (await alice.CallAsync(HttpMethod.Get, "/subjects/hers-other-value/versions/latest")).Status);
    }

    [Fact]
    public async Task Records_register_schemas_as_their_sender()
    {
        using var bob = cluster.Rest(SecuredCluster.Bobs);

        var answer = await bob.CallAsync(HttpMethod.Post, cluster.Cluster + "/topics/his/records",
            """{"value":{"type":"AVRO","subject":"hers-value","schema":"\"long\"","data":1}}""");

        Assert.Equal(40301, answer.ErrorCode());
    }

    [Fact, Against(Attempt.PasswordInTheClear)]
    public async Task A_password_is_not_passed_on_without_TLS()
    {
        using var alice = cluster.Registry(SecuredCluster.Alices);
        Assert.Equal(200, (await alice.CallAsync(HttpMethod.Post, "/subjects/hers-value/versions", Schema, MediaTypes.Registry)).Status);
        await using var follower = CheckedApi.Build(cluster.Options);
        await follower.StartAsync();
        await ApiHost.WhenReadyAsync(follower, CancellationToken.None);
        using var there = SecuredCluster.Client(follower.Addresses().Registry, SecuredCluster.Alices);

        var read = await there.CallAsync(HttpMethod.Get, "/subjects/hers-value/versions/latest");
        var written = await there.CallAsync(HttpMethod.Put, "/config/hers-value", """{"compatibility":"NONE"}""", MediaTypes.Registry);

        Assert.Equal(200, read.Status);
        Assert.Equal((500, 50003), (written.Status, written.ErrorCode()));
        Assert.Contains("ssl.keystore.location", written.Body.Text(), StringComparison.Ordinal);
    }
}
