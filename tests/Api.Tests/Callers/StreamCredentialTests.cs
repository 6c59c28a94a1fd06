using Platform.Client.Admin;
using Platform.Protocol;

namespace Platform.Api.Tests.Callers;

public sealed class StreamCredentialTests(SecuredCluster cluster) : IClassFixture<SecuredCluster>
{
    [Fact]
    public async Task A_stream_ends_when_its_password_has_changed()
    {
        using var bob = cluster.Rest(SecuredCluster.Bobs);
        var token = await TokenAsync(bob, "his", "{}");
        using var browser = cluster.Rest(login: null);
        using var direct = await OpenAsync(bob, "/v3/topics/his/records");
        using var byToken = await OpenAsync(browser, $"/v3/topics/his/records?stream_token={token}");

        await cluster.Admin.SetScramPasswordAsync("bob", "another");
        cluster.Time.Advance(TimeSpan.FromMinutes(1));

        await UntilClosedAsync(direct);
        await UntilClosedAsync(byToken);
        Assert.Equal(401, (await browser.CallAsync(HttpMethod.Get, $"/v3/topics/his/records?stream_token={token}")).Status);
    }

    [Fact]
    public async Task An_upload_ends_when_its_password_has_changed()
    {
        await cluster.Admin.SetScramPasswordAsync("uploader", "first");
        using var uploader = cluster.Rest("uploader:first");
        using var socket = new System.Net.Sockets.TcpClient(uploader.BaseAddress!.Host, uploader.BaseAddress.Port);
        Assert.Equal(200, (await uploader.CallAsync(HttpMethod.Get, "/v3/topics")).Status);
        await socket.GetStream().WriteAsync(Encoding.ASCII.GetBytes(
            $"POST /v3/topics/his/values HTTP/1.1\r\nHost: localhost\r\nAuthorization: {SecuredCluster.Header("uploader:first")}\r\n"
            + "Content-Type: application/x-ndjson\r\nTransfer-Encoding: chunked\r\n\r\n8\r\n\n\n\n\n\n\n\n\n\r\n"));

        await cluster.Admin.SetScramPasswordAsync("uploader", "second");
        cluster.Time.Advance(TimeSpan.FromMinutes(1));

        using var response = new StreamReader(socket.GetStream());
        Assert.Equal("HTTP/1.1 401 Unauthorized", await response.ReadLineAsync().WaitAsync(Eventually.Timeout));
    }

    [Fact]
    public async Task The_error_for_a_caller_without_Write_names_that_ACL()
    {
        await cluster.Admin.SetScramPasswordAsync("viewer", "secret");
        await cluster.Admin.CreateAclsAsync([new AclBinding(
            AclResourceType.Topic, "hers", AclPatternType.Literal, "User:viewer", "*", AclOperation.Read, AclPermission.Allow)]);
        using var viewer = cluster.Rest("viewer:secret");

        var response = await viewer.CallAsync(HttpMethod.Post, "/v3/topics/hers/values", "1", "application/json");

        Assert.Contains("requires Write on the topic", response.Body.Text());
    }

    [Fact]
    public async Task A_token_allows_only_reading_its_topic_as_its_creator()
    {
        using var alice = cluster.Rest(SecuredCluster.Alices);
        using var browser = cluster.Rest(login: null);
        var own = $"stream_token={await TokenAsync(alice, "hers", "{}")}";
        var foreign = $"stream_token={await TokenAsync(alice, "his", "{}")}";

        Assert.Equal(200, (await browser.CallAsync(HttpMethod.Get, $"/v3/topics/hers/records?wait_ms=0&{own}")).Status);
        Assert.Equal(403, (await browser.CallAsync(HttpMethod.Get, $"/v3/topics/his/records?{foreign}")).Status);
        Assert.Equal(401, (await browser.CallAsync(HttpMethod.Get, $"/v3/topics/his/records?{own}")).Status);
        Assert.Equal(401, (await browser.CallAsync(HttpMethod.Get, $"/v3/topics/hers/records?group=hers&{own}")).Status);
        Assert.Equal(401, (await browser.CallAsync(HttpMethod.Get, $"/v3/topics/hers/records?{own}A")).Status);
        Assert.Equal(401, (await browser.CallAsync(HttpMethod.Delete, $"/v3/topics/hers?{own}")).Status);
    }

    [Fact]
    public async Task A_stream_ends_when_its_token_expires()
    {
        using var alice = cluster.Rest(SecuredCluster.Alices);
        using var browser = cluster.Rest(login: null);
        var path = $"/v3/topics/hers/records?stream_token={await TokenAsync(alice, "hers", """{"lifetime_ms":8000}""")}";
        using var stream = await OpenAsync(browser, path);

        await UntilClosedAsync(stream);

        await Eventually.TrueAsync(async () => (await browser.CallAsync(HttpMethod.Get, path)).Body.Text().Contains("has expired"));
    }

    private static async Task<string> TokenAsync(HttpClient caller, string topic, string body) =>
        (await caller.CallAsync(HttpMethod.Post, $"/v3/topics/{topic}/stream-tokens", body, "application/json"))
        .Body.GetProperty("token").GetString()!;

    private static async Task<HttpResponseMessage> OpenAsync(HttpClient client, string path)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path) { Headers = { { "Accept", "text/event-stream" } } };
        return (await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead)).EnsureSuccessStatusCode();
    }

    private static Task UntilClosedAsync(HttpResponseMessage stream) =>
        stream.Content.CopyToAsync(Stream.Null).WaitAsync(Eventually.Timeout);
}
