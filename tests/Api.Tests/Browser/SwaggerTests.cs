using Microsoft.Playwright;
using Platform.Api.Tests.EndToEnd;
using Platform.Dashboard.Tests.Browser;
using static Microsoft.Playwright.Assertions;

namespace Platform.Api.Tests.Browser;

/// <summary>A person opens Swagger UI at a port and tries calls, with what the page has filled in.</summary>
[Collection(BrowserCollection.Name), Requires(Need.Browser)]
[Trait("Suite", "Slow")]
public sealed class SwaggerTests(Chromium chromium, ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    private static readonly LocatorAssertionsToHaveTextOptions Patient = new() { Timeout = 30_000 };

    [Theory]
    [InlineData("http", "postTopic 201", "getTopics 200")]
    [InlineData("registry", "register 200", "list 200", "getSchemaByVersion 200", "testCompatibilityForSubject 200")]
    [InlineData("rest-v3", "createKafkaTopic 201", "produceRecord 200", "getKafkaTopic 200", "updateKafkaTopicConfig 204")]
    [InlineData("rest-v2", "produceToTopicV2 200", "listTopicsV2 200", "createConsumerV2 200", "subscribeV2 204")]
    public async Task Calls_are_tried_out_on_the_page(string document, params string[] calls)
    {
        var site = (document == "registry" ? cluster.Registry : cluster.Rest).BaseAddress!;
        var page = await chromium.NewPageAsync(site);
        var elsewhere = new List<string>();
        page.Request += (_, request) =>
        {
            if (!request.Url.StartsWith("data:", StringComparison.Ordinal) && new Uri(request.Url).Authority != site.Authority)
                elsewhere.Add(request.Url);
        };

        await page.GotoAsync("/swagger");
        await page.GetByLabel("Select a definition").SelectOptionAsync(new SelectOptionValue { Label = TitleOf(document) });
        foreach (var call in calls)
            await TryAsync(page, call.Split(' ')[0], call.Split(' ')[1]);

        await Expect(page.Locator(".information-container .version-stamp")).ToHaveTextAsync("OAS 3.0");
        Assert.Empty(elsewhere);
        await page.Context.DisposeAsync();
    }

    private static string TitleOf(string document) => document switch
    {
        "registry" => "Platform: schema registry",
        "http" => "Platform: topics and queues",
        "rest-v2" => "Platform: REST proxy v2",
        _ => "Platform: REST proxy v3",
    };

    private static async Task TryAsync(IPage page, string id, string status)
    {
        var call = page.Locator($".opblock[id$='-{id}']");
        // In a long document, Swagger UI renders only the operations near the viewport.
        await Eventually.TrueAsync(async () =>
        {
            await page.EvaluateAsync("scrollTo(0, scrollY + innerHeight < document.body.scrollHeight - 1 ? scrollY + 400 : 0)");
            await page.EvaluateAsync("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
            return await call.CountAsync() > 0;
        });
        await call.Locator(".opblock-summary-control").ClickAsync();
        await call.GetByRole(AriaRole.Button, new() { Name = "Try it out" }).ClickAsync();
        await call.GetByRole(AriaRole.Button, new() { Name = "Execute" }).ClickAsync();
        await Expect(call.Locator(".live-responses-table .response-col_status").Last).ToHaveTextAsync(status, Patient);
    }
}
