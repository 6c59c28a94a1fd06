using Microsoft.AspNetCore.Builder;
using Microsoft.Playwright;
using Platform.Dashboard.Hosting;
using Platform.Dashboard.Tests.Records.Decoding;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>A schema registry that hangs, or none at all, costs the pages of schemas and nothing else.</summary>
[Collection(BrowserCollection.Name), Requires(Need.Browser)]
[Trait("Suite", "Slow")]
public sealed class SilentRegistryTests(Chromium chromium)
{
    private static readonly LocatorAssertionsToContainTextOptions Patient = new() { Timeout = 30_000 };

    [Fact]
    public async Task A_registry_that_hangs_is_told_and_asked_again()
    {
        await using var registry = await RegistryStub.StartAsync();
        var hang = new TaskCompletionSource();
        registry.Add(1, "orders-value", "AVRO", "\"string\"").Hang = hang;
        await using var app = await StartAsync(() => registry.Address);
        var page = await chromium.NewPageAsync(DashboardHost.AddressOf(app));

        await page.OpenAsync("/c/local/topics/orders");
        await Expect(page.Locator("h1")).ToHaveTextAsync("orders");
        await page.GetByRole(AriaRole.Link, new() { Name = "Schemas" }).ClickAsync();
        await Expect(page.Locator(".empty")).ToContainTextAsync("the schema registry did not respond within 5 seconds", Patient);
        hang.SetResult();
        await page.GetByRole(AriaRole.Button, new() { Name = "Retry" }).ClickAsync();

        await Expect(page.Locator(".live-grid")).ToContainTextAsync("orders-value", Patient);
        await page.Context.DisposeAsync();
    }

    [Fact]
    public async Task Without_a_registry_the_page_says_which_setting_names_one()
    {
        await using var app = await StartAsync(null);
        var page = await chromium.NewPageAsync(DashboardHost.AddressOf(app));

        await page.OpenAsync("/c/local/schemas");

        await Expect(page.Locator(".empty")).ToContainTextAsync("schema.registry.url", Patient);
        await page.Context.DisposeAsync();
    }

    private static async Task<WebApplication> StartAsync(Func<Uri?>? registry)
    {
        var app = DashboardHost.Build(new DashboardOptions { DashboardPort = 0, BootstrapServers = "127.0.0.1:1", SchemaRegistry = registry },
            new FakeCluster().WithBrokers(1).WithTopic("orders"));
        await app.StartAsync();
        return app;
    }
}
