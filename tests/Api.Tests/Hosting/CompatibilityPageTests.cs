namespace Platform.Api.Tests.Hosting;

/// <summary>docs/reference/compatibility-http.md names every call.</summary>
public sealed class CompatibilityPageTests(ApiFixture api) : IClassFixture<ApiFixture>
{
    [Fact]
    public async Task Every_call_of_the_document_is_on_the_page()
    {
        var (_, document) = await api.Rest.CallAsync(HttpMethod.Get, "/openapi/v1.json");
        var page = Manual.Read("compatibility-http.md");

        var missing = from path in document.GetProperty("paths").EnumerateObject()
                      where !path.Name.StartsWith("/health", StringComparison.Ordinal) && path.Name is not ("/" or "/metrics")
                      from operation in path.Value.EnumerateObject()
                      let call = $"`{operation.Name.ToUpperInvariant()} {path.Name}`"
                      where !page.Contains(call, StringComparison.Ordinal)
                      select call;

        Assert.Empty(missing);
    }
}
