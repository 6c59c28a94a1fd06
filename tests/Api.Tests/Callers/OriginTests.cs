using Microsoft.AspNetCore.Builder;
using Platform.Api.Hosting;
using Platform.Api.Http;

namespace Platform.Api.Tests.Callers;

/// <summary>Pages of other origins, in browsers that know a password, and proxies that say where a request came from.</summary>
public sealed class OriginTests(SecuredCluster cluster) : IClassFixture<SecuredCluster>
{
    [Theory, Against(Attempt.PageOfAnotherSite)]
    [InlineData("https://console.example", 200)]
    [InlineData("https://elsewhere.example", 403)]
    [InlineData("null", 403)]
    [InlineData("own", 200)]
    public async Task Only_pages_of_named_origins_use_a_password_that_the_browser_knows(string origin, int status)
    {
        using var alice = cluster.Rest(SecuredCluster.Alices);
        using var request = new HttpRequestMessage(HttpMethod.Post, "/topics/hers")
        {
            Content = new StringContent("""{"records":[{"value":1}]}""", Encoding.UTF8, MediaTypes.KafkaV2Json),
        };
        request.Headers.Add("Origin", origin == "own" ? alice.BaseAddress!.GetLeftPart(UriPartial.Authority) : origin);

        using var answer = await alice.SendAsync(request);

        Assert.Equal(status, (int)answer.StatusCode);
    }

    [Theory, Against(Attempt.PageOfAnotherSite)]
    [InlineData("https://console.example", "authorization, content-type")]
    [InlineData("*", "content-type")]
    public async Task Pages_send_logins_only_where_their_origin_is_named(string allowed, string headers)
    {
        await using var api = CheckedApi.Build(cluster.Options with { AllowedOrigins = [allowed] });
        await api.StartAsync();
        using var client = SecuredCluster.Client(api.Addresses().Rest, login: null);
        using var question = new HttpRequestMessage(HttpMethod.Options, "/v3/clusters")
        {
            Headers =
            {
                { "Origin", "https://console.example" }, { "Access-Control-Request-Method", "POST" },
                { "Access-Control-Request-Headers", "authorization, content-type" },
            },
        };

        using var answer = await client.SendAsync(question);

        Assert.Equal(allowed, Assert.Single(answer.Headers.GetValues("Access-Control-Allow-Origin")));
        Assert.Equal(headers, string.Join(", ", answer.Headers.GetValues("Access-Control-Allow-Headers")));
        Assert.Equal(allowed != "*", answer.Headers.Contains("Access-Control-Allow-Credentials"));
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("10.0.0.0/8", false)]
    [InlineData("127.0.0.1", true)]
    [InlineData("127.0.0.0/8", true)]
    [InlineData("*", true)]
    public async Task A_proxys_word_counts_when_it_is_named(string? proxy, bool counts)
    {
        await using var api = CheckedApi.Build(cluster.Options with { TrustedProxies = proxy is null ? null : [proxy] });
        await api.StartAsync();
        using var alice = SecuredCluster.Client(api.Addresses().Rest, SecuredCluster.Alices);
        alice.DefaultRequestHeaders.Add("X-Forwarded-Host", "kafka.example");

        var clusters = await alice.GetStringAsync(new Uri("/v3/clusters", UriKind.Relative));

        Assert.Equal(counts, clusters.Contains("http://kafka.example/v3/clusters", StringComparison.Ordinal));
    }
}
