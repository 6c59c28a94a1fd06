using Microsoft.AspNetCore.Builder;
using Platform.Api.Hosting;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>Keys that clients share with the registry: it makes and decrypts them, through any replica. The service is
/// local-kms, a secret that is set for the key.</summary>
public sealed class SharedKeysTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    private const string Keks = "/dek-registry/v1/keks";

    private Task<(int Status, JsonElement Body)> Call(HttpMethod method, string path, string? body = null) =>
        cluster.Registry.CallAsync(method, Keks + path, body);

    private Task<(int Status, JsonElement Body)> CreateKek(string name, string secret = "s1", string shared = "true", string query = "") =>
        Call(HttpMethod.Post, query, $$"""
            {"name":"{{name}}","kmsType":"local-kms","kmsKeyId":"any","kmsProps":{"secret":"{{secret}}","region":"eu"},"shared":{{shared}}}
            """);

    private static string Material(JsonElement dek) => dek.GetProperty("keyMaterial").GetString()!;

    private static string Encrypted(JsonElement dek) => dek.GetProperty("encryptedKeyMaterial").GetString()!;

    [Theory]
    [InlineData("AES128_GCM", "1A10", 16)]
    [InlineData("AES256_GCM", "1A20", 32)]
    [InlineData("AES256_SIV", "1240", 64)]
    public async Task The_registry_makes_a_key_as_clients_take_it(string algorithm, string header, int bytes)
    {
        await CreateKek("made");

        var made = await Call(HttpMethod.Post, "/made/deks", $$"""{"subject":"orders-value","algorithm":"{{algorithm}}"}""");
        var read = await Call(HttpMethod.Get, $"/made/deks/orders-value?algorithm={algorithm}");

        var material = Convert.FromBase64String(Material(made.Body));
        Assert.Equal((header, 2 + bytes), (Convert.ToHexString(material[..2]), material.Length));
        Assert.Equal(made.Body.GetRawText(), read.Body.GetRawText());
    }

    [Fact]
    public async Task Another_replica_decrypts_what_the_topic_tells_it()
    {
        await using var other = await StartOtherAsync();
        using var replica = new HttpClient { BaseAddress = other.Addresses().Registry };
        await CreateKek("replicated");

        var made = await replica.CallAsync(HttpMethod.Post, Keks + "/replicated/deks/s", """{"subject":"s"}""");
        var there = await replica.CallAsync(HttpMethod.Get, Keks + "/replicated/deks/s/versions/latest");
        var here = await Call(HttpMethod.Get, "/replicated/deks/s");
        // Where it was written it is read at once, elsewhere when the topic has told it.
        while (here.Status == 404)
            here = await Call(HttpMethod.Get, "/replicated/deks/s");

        Assert.True(made.Status == 200, made.Body.Text());
        Assert.Equal([Material(made.Body), Material(made.Body)], [Material(here.Body), Material(there.Body)]);
    }

    [Fact]
    public async Task A_key_is_made_once_and_comes_back_as_it_was()
    {
        await CreateKek("once");
        var made = await Call(HttpMethod.Post, "/once/deks", """{"subject":"s"}""");

        var again = await Call(HttpMethod.Post, "/once/deks", """{"subject":"s"}""");
        await Call(HttpMethod.Delete, "/once/deks/s");
        var back = await Call(HttpMethod.Post, "/once/deks", """{"subject":"s"}""");

        Assert.Equal(40971, again.ErrorCode());
        Assert.Equal(Material(made.Body), Material(back.Body));
    }

    [Fact]
    public async Task Encrypted_anew_a_key_stays_the_same()
    {
        await CreateKek("anew");
        var made = await Call(HttpMethod.Post, "/anew/deks/s", """{"subject":"s"}""");

        var anew = await Call(HttpMethod.Post, "/anew/deks/s?rewrap=true", """{"subject":"s"}""");

        Assert.Equal(Material(made.Body), Material(anew.Body));
        Assert.NotEqual(Encrypted(made.Body), Encrypted(anew.Body));
    }

    [Fact]
    public async Task No_client_puts_a_key_of_its_own_in_the_place_of_one_that_the_registry_made()
    {
        await CreateKek("kept");
        var made = await Call(HttpMethod.Post, "/kept/deks/s", """{"subject":"s"}""");

        var refused = await Call(HttpMethod.Post, "/kept/deks/s?rewrap=true", """{"subject":"s","encryptedKeyMaterial":"b3RoZXI="}""");
        var read = await Call(HttpMethod.Get, "/kept/deks/s");

        Assert.Equal((40971, Encrypted(made.Body)), (refused.ErrorCode(), Encrypted(read.Body)));
    }

    [Fact]
    public async Task Of_many_who_ask_for_the_same_key_at_once_one_has_it_made()
    {
        await CreateKek("raced");

        var answers = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ =>
            Call(HttpMethod.Post, "/raced/deks/s?rewrap=true", """{"subject":"s"}""")));
        var read = await Call(HttpMethod.Get, "/raced/deks/s");

        Assert.All(answers.Where(answer => answer.Status != 200), refused => Assert.Equal(40971, refused.ErrorCode()));
        Assert.All(answers.Where(answer => answer.Status == 200), made => Assert.Equal(Material(read.Body), Material(made.Body)));
    }

    [Fact]
    public async Task Who_imports_keys_is_not_told_what_is_in_them()
    {
        await CreateKek("imported");
        await cluster.Registry.CallAsync(HttpMethod.Put, "/mode/imported-value", """{"mode":"IMPORT"}""");

        var made = await Call(HttpMethod.Post, "/imported/deks", """{"subject":"imported-value"}""");

        Assert.Equal((200, false), (made.Status, made.Body.TryGetProperty("keyMaterial", out _)));
    }

    [Fact]
    public async Task Sharing_is_tried_on_demand_and_before_a_key_is_made_known()
    {
        await CreateKek("tried");
        await CreateKek("own", shared: "false");

        var tried = await Call(HttpMethod.Post, "/tried/test");
        var notShared = await Call(HttpMethod.Post, "/own/test");
        var refused = await CreateKek("untried", secret: "", query: "?testSharing=true");
        var unknown = await Call(HttpMethod.Get, "/untried");

        Assert.Equal((200, "tried"), (tried.Status, tried.Body.GetProperty("name").GetString()));
        Assert.Equal((42271, 50070, 40470), (notShared.ErrorCode(), refused.ErrorCode(), unknown.ErrorCode()));
    }

    [Fact]
    public async Task Credentials_of_a_shared_key_are_never_shown_and_stay_when_others_change()
    {
        var made = await CreateKek("hidden", secret: "hush");
        await Call(HttpMethod.Put, "/hidden", """{"kmsProps":{"region":"us"}}""");
        var works = await Call(HttpMethod.Post, "/hidden/test");
        var laidOpen = await Call(HttpMethod.Put, "/hidden", """{"shared":false}""");

        Assert.Equal("""{"region":"eu"}""", made.Body.GetProperty("kmsProps").GetRawText());
        Assert.Equal((200, """{"region":"us"}"""), (works.Status, works.Body.GetProperty("kmsProps").GetRawText()));
        Assert.Equal("""{"region":"us"}""", laidOpen.Body.GetProperty("kmsProps").GetRawText());
    }

    [Fact]
    public async Task A_key_that_the_service_no_longer_decrypts_is_an_error_and_no_wrong_key()
    {
        await CreateKek("changed");
        await Call(HttpMethod.Post, "/changed/deks", """{"subject":"s"}""");
        await Call(HttpMethod.Put, "/changed", """{"kmsProps":{"secret":"another"}}""");

        var read = await Call(HttpMethod.Get, "/changed/deks/s");

        Assert.Equal((500, 50070), (read.Status, read.ErrorCode()));
        Assert.Equal("local-kms failed to decrypt with 'any' for the key 'changed': the key was encrypted with another secret, or is corrupt. "
            + "Set the secret that it was encrypted with.", read.Body.GetProperty("message").GetString());
    }

    private async Task<WebApplication> StartOtherAsync()
    {
        var app = CheckedApi.Build(new ApiOptions { BootstrapServers = cluster.BootstrapServers, RegistryPort = 0, RestPort = 0 });
        await app.StartAsync();
        await ApiHost.WhenReadyAsync(app, CancellationToken.None);
        return app;
    }
}
