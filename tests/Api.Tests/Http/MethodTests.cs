using System.Net;

namespace Platform.Api.Tests.Http;

/// <summary>Methods that no endpoint names, and values in a query that cannot be read.</summary>
public sealed class MethodTests(ApiFixture api) : IClassFixture<ApiFixture>
{
    private static async Task<HttpResponseMessage> SendAsync(HttpClient client, HttpMethod method, string path)
    {
        using var request = new HttpRequestMessage(method, path);
        return await client.SendAsync(request);
    }

    [Theory]
    [InlineData("/schemas/types", 200)]
    [InlineData("/subjects/nobody/versions", 404)]
    [InlineData("/nowhere", 404)]
    public async Task HEAD_is_answered_like_GET_without_the_body(string path, int status)
    {
        using var get = await SendAsync(api.Registry, HttpMethod.Get, path);
        using var head = await SendAsync(api.Registry, HttpMethod.Head, path);

        Assert.Equal((status, status), ((int)get.StatusCode, (int)head.StatusCode));
        Assert.Equal(get.Content.Headers.ContentType, head.Content.Headers.ContentType);
        Assert.Empty(await head.Content.ReadAsByteArrayAsync());
    }

    // It would take records from the instance, or never end.
    [Theory]
    [InlineData("/consumers/g/instances/i/records")]
    [InlineData("/v3/clusters/c/topics/t/records")]
    public async Task HEAD_reads_no_records(string path)
    {
        using var head = await SendAsync(api.Rest, HttpMethod.Head, path);

        Assert.Equal(HttpStatusCode.MethodNotAllowed, head.StatusCode);
    }

    [Fact]
    public async Task OPTIONS_names_the_methods_of_a_path()
    {
        using var options = await SendAsync(api.Registry, HttpMethod.Options, "/config");
        using var nowhere = await SendAsync(api.Registry, HttpMethod.Options, "/nowhere");

        Assert.Equal(HttpStatusCode.NoContent, options.StatusCode);
        Assert.Equal(["DELETE", "GET", "OPTIONS", "PUT"], options.Content.Headers.Allow.Order(StringComparer.Ordinal));
        Assert.Equal(HttpStatusCode.NotFound, nowhere.StatusCode);
    }

    [Theory]
    [InlineData("/subjects?deleted=perhaps", "deleted is 'perhaps', but must be true or false.")]
    [InlineData("/schemas?limit=many", "limit is 'many', but must be a 32-bit integer.")]
    [InlineData("/config/s?defaultToGlobal=1", "defaultToGlobal is '1', but must be true or false.")]
    public async Task A_value_of_the_wrong_type_is_named(string path, string message)
    {
        var answer = await api.Registry.CallAsync(HttpMethod.Get, path);

        Assert.Equal((400, message), (answer.ErrorCode(), answer.Body.GetProperty("message").GetString()));
    }

    [Fact]
    public async Task Who_accepts_nothing_but_problems_reads_the_problem()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/subjects/nobody/versions");
        request.Headers.Accept.ParseAdd("application/problem+json");

        using var answer = await api.Registry.SendAsync(request);

        Assert.Equal((HttpStatusCode.NotFound, "application/problem+json"),
            (answer.StatusCode, answer.Content.Headers.ContentType!.MediaType));
    }
}
