using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

public sealed class AlertPageTests(Chromium chromium) : ConsolePage(chromium)
{
    private protected override IClusterSource Cluster { get; } = new MovingCluster(
        new FakeCluster { Disk = new DiskRoom(100L << 30, 9L << 30) }.WithBrokers(1, 2).WithTopic("payments", 1, [2, 1], isr: [2]), "payments");

    [Fact]
    public async Task What_is_known_is_muted_until_a_date_and_counts_for_nothing()
    {
        await Page.OpenAsync("/c/test/alerts");
        var disk = Page.Locator(".finding", new() { HasText = "A disk of broker 1 is 91% full" });
        await Expect(disk).ToContainTextAsync("(9.00 GiB free)", new() { Timeout = 30_000 });

        await MuteAsync(disk, "a larger one is ordered");
        await MuteAsync(Page.Locator(".finding", new() { HasText = "under-replicated" }), "");

        await Expect(disk).ToContainTextAsync("Muted until", Patient);
        await Expect(disk).ToContainTextAsync("a larger one is ordered", Patient);
        await Page.OpenAsync("/c/test");
        await Expect(Page.Locator(".verdict")).ToContainTextAsync("No problems other than 2 muted alerts", Patient);

        await Page.OpenAsync("/c/test/alerts");
        await disk.GetByRole(AriaRole.Button, new() { Name = "Unmute" }).ClickAsync();
        await Expect(disk).ToContainTextAsync("Lower retention.ms", Patient);

        await Page.OpenAsync("/c/test/audit");
        await Expect(Page.Locator("tbody tr", new() { HasText = "mute until" })).ToHaveCountAsync(2);
        await Expect(Page.Locator("tbody tr").First).ToContainTextAsync("unmute", Patient);
    }

    [Fact]
    public async Task A_time_that_is_over_mutes_nothing()
    {
        await Page.OpenAsync("/c/test/alerts");

        await Page.GetByRole(AriaRole.Button, new() { Name = "Mute" }).First.ClickAsync();
        await Page.FillAsync("#mute-until", "2020-01-01T00:00");
        await DialogButton("Mute").ClickAsync();

        await Expect(Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("Enter a date and time in the future", Patient);
    }

    private async Task MuteAsync(ILocator finding, string reason)
    {
        await finding.GetByRole(AriaRole.Button, new() { Name = "Mute" }).ClickAsync();
        await Page.GetByRole(AriaRole.Button, new() { Name = "1 week" }).ClickAsync();
        await Page.FillAsync("#mute-reason", reason);
        await DialogButton("Mute").ClickAsync();
        await Expect(Page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);
    }

    private ILocator DialogButton(string name) => Page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = name, Exact = true });
}
