using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>The Alerts page lists every alert that the menu counts.</summary>
public sealed class AlertCountTests(Chromium chromium) : ConsolePage(chromium)
{
    private readonly FakeCluster _cluster =
        new FakeCluster { Disk = new DiskRoom(100L << 30, 9L << 30) }.WithBrokers(1).WithTopic("orders");

    private protected override IClusterSource Cluster => _cluster;

    protected override DashboardOptions Options =>
        base.Options with { Alerts = new AlertLimits { Hold = TimeSpan.Zero, Calm = TimeSpan.FromHours(1) } };

    [Fact]
    public async Task Alerts_that_wait_to_resolve_and_an_unreachable_cluster_are_listed()
    {
        var count = Page.Locator(".nav-count.alarm");
        await Page.OpenAsync("/c/test/alerts");
        await Expect(count).ToHaveTextAsync("1");

        _cluster.Disk = null;

        await Expect(Page.Locator(".finding")).ToContainTextAsync("No longer detected: A disk of broker 1 is 91% full");
        await Expect(count).ToHaveTextAsync("1");

        _cluster.Failure = new KafkaException(ErrorCode.NetworkException, "no broker responds");

        await Expect(count).ToHaveTextAsync("2");
        await Expect(Page.Locator(".finding")).ToHaveCountAsync(2);
    }
}
