using Microsoft.Playwright;
using Platform.Dashboard.Tests.SignIn;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>The dashboard behind nginx, configured with the manual's example, on a port other than 80 and with sign-in.</summary>
[Collection(BrowserCollection.Name), Requires(Need.Browser, Need.Nginx)]
public sealed class ReverseProxyTests(Chromium chromium) : IAsyncLifetime
{
    private static readonly string Example =
        Manual.Read("dashboard.md").Split("```nginx\n")[1].Split("```")[0];

    private NginxProcess? _nginx;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_nginx is not null)
            await _nginx.DisposeAsync();
    }

    [Theory]
    [InlineData("/kafka")]
    [InlineData("")]
    [Trait("Suite", "Slow")]
    public async Task Sign_in_pages_and_charts_work_and_request_nothing_outside_the_prefix(string prefix)
    {
        await using var dashboard = await SecuredConsole.StartAsync(options => options with { PathPrefix = prefix });
        var page = await chromium.NewPageAsync(await StartNginxAsync(dashboard.Address, Example.Replace("/kafka", prefix)));
        await using var context = page.Context;
        var failed = new List<string>();
        page.Response += (_, response) => failed.AddRange(response.Status >= 400 ? [$"{response.Status} {new Uri(response.Url).AbsolutePath}"] : []);

        await SignInAsync(page, prefix);

        await Expect(page.Locator("live-chart[data-title='ISR'] .chart-key b").First).ToHaveTextAsync("0", new() { Timeout = 30_000 });
        await page.GetByRole(AriaRole.Region, new() { Name = "Busiest topics" })
            .GetByRole(AriaRole.Link, new() { Name = "orders" }).ClickAsync();
        await page.WaitForURLAsync($"**{prefix}/c/test/topics/orders");
        Assert.Empty(failed);

        await page.GetByRole(AriaRole.Button, new() { Name = "Sign out viewer" }).ClickAsync();
        // WaitForURLAsync can miss the load event of a page that has just opened.
        await Expect(page).ToHaveURLAsync($"{prefix}/login", new() { Timeout = 30_000 });
        // Signing out closes the page's connection. Blazor may try to reconnect before the browser has left the page, and must be rejected.
        Assert.Empty(failed.Except([$"401 {prefix}/c/test/_blazor/negotiate"]));
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task The_page_reports_a_proxy_that_does_not_forward_web_sockets()
    {
        await using var dashboard = await SecuredConsole.StartAsync(options => options with { PathPrefix = "/kafka" });
        var withoutUpgrade = string.Join('\n', Example.Split('\n').Where(line => !line.Contains("upgrade", StringComparison.OrdinalIgnoreCase)));
        var page = await chromium.NewPageAsync(await StartNginxAsync(dashboard.Address, withoutUpgrade));
        await using var context = page.Context;

        await SignInAsync(page, "/kafka");

        await Expect(page.GetByText("The live connection is down")).ToBeVisibleAsync(new() { Timeout = 30_000 });
        await Expect(page.Locator(".live-on")).ToBeHiddenAsync();
    }

    private static async Task SignInAsync(IPage page, string prefix)
    {
        await page.GotoAsync($"{prefix}/");
        await page.FillAsync("#name", "viewer");
        await page.FillAsync("#password", "viewer!");
        await page.PressAsync("#password", "Enter");
        await Expect(page.Locator(".shell")).ToHaveAttributeAsync("data-live", "true", new() { Timeout = 30_000 });
    }

    private async Task<Uri> StartNginxAsync(Uri dashboard, string location)
    {
        _nginx = await NginxProcess.StartAsync($"upstream dashboard {{ server {dashboard.Authority}; }}", location);
        return _nginx.Url;
    }
}
