using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>The overview of a cluster without topics.</summary>
public sealed class EmptyClusterTests(Chromium chromium) : PlatformPage(chromium)
{
    [Fact]
    public async Task One_button_starts_the_demo_and_the_charts_appear()
    {
        await Page.OpenAsync("/c/local");

        await Button("Start demo").ClickAsync();

        await Expect(Page.GetByRole(AriaRole.Heading, new() { Name = "Throughput" })).ToContainTextAsync("Throughput", Patient);
        await Expect(Button("Start demo")).ToHaveCountAsync(0);
    }

    protected override Task<DashboardOptions> OptionsAsync(DashboardOptions options) =>
        Task.FromResult(options with { StartDemo = _ => WithTopicAsync("demo-orders", messages: 1) });
}
