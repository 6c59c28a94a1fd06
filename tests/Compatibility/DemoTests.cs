using System.Net.Http.Json;
using System.Text.RegularExpressions;

namespace Platform.Compatibility;

/// <summary>`platform dev --demo`, and the manual that the dashboard serves.</summary>
[Trait("Suite", "Slow")]
public sealed partial class DemoTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    [Fact, Requires(Need.Unix)]
    public async Task The_demo_has_three_formats_and_four_groups_of_which_only_one_lags()
    {
        await using var platform = await PlatformProcess.StartAsync(options: ["--demo"]);
        using var http = new HttpClient();

        var overview = await UntilPageContainsAsync(http, new Uri(platform.Dashboard, "/c/local"), "Group demo-analytics has a lag of");

        Assert.DoesNotContain("Group demo-fulfillment has a lag of", overview);
        Assert.DoesNotContain("Group demo-mailers has a lag of", overview);
        Assert.DoesNotContain("Group demo-invoices has a lag of", overview);
        await UntilPageContainsAsync(http, new Uri(platform.Rest, "/v3/queues/demo-invoices/dead-letters"), "REJECTED");
        Assert.Contains("demo-mailers", await http.GetStringAsync(new Uri(platform.Dashboard, "/c/local/groups")));
        Assert.True((await FirstValueAsync("demo-orders", "AVRO")).TryGetProperty("placed_at", out _));
        Assert.Contains("order-", (await FirstValueAsync("demo-payments", "PROTOBUF")).GetRawText());
        Assert.StartsWith("/products/", (await FirstValueAsync("demo-page-views", "JSONSCHEMA")).GetProperty("path").GetString());
        await UntilPageContainsAsync(http, new Uri(platform.Rest, "/v3/topics/demo-revenue/records?offset=earliest&max_records=1"), "\"offset\":0");
        Assert.Equal(0, await platform.TerminateAsync());
        Assert.DoesNotContain("demo failed", platform.Log);

        async Task<JsonElement> FirstValueAsync(string topic, string type)
        {
            var page = await http.GetFromJsonAsync<JsonElement>(new Uri(platform.Rest, $"/v3/topics/{topic}/records?offset=earliest&max_records=1"));
            var value = page.GetProperty("data")[0].GetProperty("value");
            Assert.Equal(type, value.GetProperty("type").GetString());
            return value.GetProperty("data");
        }
    }

    [Fact]
    public async Task An_empty_cluster_offers_the_demo_and_a_manual_whose_links_all_work()
    {
        await using var platform = await PlatformProcess.StartAsync();
        using var http = new HttpClient { BaseAddress = platform.Dashboard };

        var overview = await UntilPageContainsAsync(http, new Uri(platform.Dashboard, "/c/local"), "Start demo");

        Assert.Contains($"href=\"{new Uri(platform.Rest, "swagger")}\"", overview);
        var pages = new Dictionary<string, string>();
        var links = new Queue<Match>(ManualLink().Matches(overview));
        while (links.TryDequeue(out var link))
        {
            var path = link.Groups["path"].Value;
            if (!pages.TryGetValue(path, out var html))
            {
                html = pages[path] = await http.GetStringAsync(path);
                ManualLink().Matches(html).ToList().ForEach(links.Enqueue);
            }
            var expected = link.Groups["fragment"].Success ? $"id=\"{link.Groups["fragment"]}\"" : "<article";
            Assert.True(html.Contains(expected, StringComparison.Ordinal), $"{link.Value} has no target");
        }
        Assert.Contains("/c/local/manual/tutorial", pages.Keys);
    }

    private static Task<string> UntilPageContainsAsync(HttpClient http, Uri url, string text) =>
        Eventually.MatchAsync(() => http.GetStringAsync(url), page => page.Contains(text), $"'{text}' in {url}");

    [GeneratedRegex("""href="(?<path>/c/local/manual[^"#]*)(?:#(?<fragment>[^"]+))?" ?""")]
    private static partial Regex ManualLink();
}
