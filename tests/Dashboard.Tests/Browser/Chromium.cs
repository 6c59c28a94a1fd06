using System.Globalization;
using Microsoft.Playwright;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>
/// One browser for all tests of a collection: Debian's chromium without its windows, which costs a quarter, or the one that CHROMIUM_PATH names.
/// </summary>
public sealed class Chromium : IAsyncLifetime
{
    private const int PatienceMs = 30_000;

    private static readonly string[] Arguments =
    [
        "--headless", "--disable-gpu", "--no-first-run", "--disable-background-networking",
        "--disable-component-update", "--disable-sync", "--font-render-hinting=none", "--disable-software-rasterizer",
        // A page is closed before its optimized code would pay off.
        "--js-flags=--max-lazy --no-turbofan --no-maglev",
    ];

    private IPlaywright _playwright = null!;
    private IBrowser _browser = null!;

    public async Task InitializeAsync()
    {
        // As long as for clicks. Playwright's 5 seconds are over too soon on a busy machine.
        Assertions.SetDefaultExpectTimeout(PatienceMs);
        _playwright = await Playwright.CreateAsync();
        _browser = await _playwright.Chromium.LaunchAsync(new() { ExecutablePath = Tools.Chromium, Args = Arguments });
    }

    public async Task DisposeAsync()
    {
        // Playwright waits without a timeout for the browser and for its driver. Both also end with the test process.
        var closed = Task.Run(async () =>
        {
            await _browser.DisposeAsync();
            _playwright.Dispose();
        });
        if (await Task.WhenAny(closed, Task.Delay(PatienceMs)) == closed)
            await closed;
    }

    /// <summary>A page of a person who was never here, who likes it dark.</summary>
    public async Task<IPage> NewPageAsync(Uri site, string zone = "UTC")
    {
        var context = await _browser.NewContextAsync(new()
        {
            BaseURL = site.ToString(),
            ColorScheme = ColorScheme.Dark,
            // The CA of a test is not installed in the browser.
            IgnoreHTTPSErrors = site.Scheme == Uri.UriSchemeHttps,
            Locale = "en-US",
            // Animations take a third of the CPU time without a GPU. DashboardPagesTests turns them on.
            ReducedMotion = ReducedMotion.Reduce,
            TimezoneId = zone,
            ViewportSize = new() { Width = 1440, Height = 900 },
        });
        var page = await context.NewPageAsync();
        page.SetDefaultTimeout(PatienceMs);
        if (SlowNetwork.DelayMsOfRun is { } delayMs)
            await page.DelayAnswersAsync(delayMs);
        return page;
    }
}

[CollectionDefinition(Name)]
public sealed class BrowserCollection : ICollectionFixture<Chromium>
{
    public const string Name = "browser";
}

/// <summary>Tests that start brokers of their own run beside the others: both mostly wait for the next second.</summary>
[CollectionDefinition(Name)]
public sealed class PlatformCollection : ICollectionFixture<Chromium>
{
    public const string Name = "browser with brokers";
}

internal static class Pages
{
    /// <summary>Opens a page and waits until it answers to clicks.</summary>
    public static async Task OpenAsync(this IPage page, string path)
    {
        await page.GotoAsync(path);
        await Assertions.Expect(page.Locator(".shell")).ToHaveAttributeAsync("data-live", "true");
    }

    /// <summary>Fills a field of date and time. It takes only the browser's own spelling, which has no seconds when they are 0.</summary>
    public static Task FillTimeAsync(this IPage page, string selector, DateTimeOffset time) =>
        page.FillAsync(selector, time.ToString(time.Second == 0 ? "yyyy-MM-ddTHH:mm" : "yyyy-MM-ddTHH:mm:ss", CultureInfo.InvariantCulture));

    /// <summary>Filters what the page lists, as people do who know the keys.</summary>
    public static async Task FilterAsync(this IPage page, string text)
    {
        var filter = page.Locator(".filter-box input").First;
        await filter.WaitForAsync();
        await page.Keyboard.PressAsync("/");
        await Assertions.Expect(filter).ToBeFocusedAsync();
        await page.Keyboard.TypeAsync(text);
        await Assertions.Expect(filter).ToHaveValueAsync(text);
    }
}
