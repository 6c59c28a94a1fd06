using System.Text.RegularExpressions;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>An operator has the broker pages open while a broker fails and returns.</summary>
public sealed class DownBrokerPageTests(Chromium chromium) : PlatformPage(chromium)
{
    protected override int Brokers => 2;

    protected override Dictionary<string, string> Settings => new()
    {
        ["broker.heartbeat.interval.ms"] = "500",
        ["broker.session.timeout.ms"] = "4000",
    };

    [Fact]
    public async Task The_quorum_and_the_page_of_the_broker_follow_its_failure_without_a_reload()
    {
        await Admin.CreateTopicsAsync([new NewTopic("orders", 2, 2)]).ThrowIfAnyFailed();
        await Page.OpenAsync("/c/local/brokers");
        var observer = Page.Locator("[data-quorum] tr", new() { HasText = "observer" });
        await Expect(observer).ToContainTextAsync("s ago");

        await Nodes.KillAsync(2);

        await Expect(observer.Locator(".error-text")).ToHaveTextAsync(new Regex(@"^\d+ s ago$"));
        await Page.OpenAsync("/c/local/brokers/2");
        await Expect(Page.Locator(".empty h2")).ToHaveTextAsync("Broker 2 is down");
        await Expect(Page.Locator(".facts")).Not.ToContainTextAsync("on disk");

        await Nodes.StartAsync(2);

        await Expect(Page.Locator(".log-dir")).ToContainTextAsync("orders");
    }
}
