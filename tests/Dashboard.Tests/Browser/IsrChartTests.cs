using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>An operator has the overview open while a broker fails and returns.</summary>
[Requires(Need.Linux)]
public sealed class IsrChartTests(Chromium chromium) : PlatformPage(chromium)
{
    // A canvas has no elements, so the script records the labels of the value axis and the colors of the curves.
    private const string Drawn = """
        expected => {
          const chart = document.querySelector("live-chart[data-title='ISR']");
          const context = chart.canvas.getContext("2d");
          const drawn = new Set();
          context.fillText = text => context.textAlign === "right" && drawn.add(text);
          context.stroke = () => context.lineWidth > 1 && drawn.add(context.strokeStyle);
          chart.draw();
          delete context.fillText;
          delete context.stroke;
          return [...drawn].join(" ") === expected;
        }
        """;

    private const string Green = "#3fca8b";
    private const string Amber = "#f2b23e";

    protected override int Brokers => 2;

    protected override Dictionary<string, string> Settings => new()
    {
        ["platform.http.listener"] = $"127.0.0.{{id}}:{Ports.Free()}",
        ["broker.heartbeat.interval.ms"] = "500",
        ["broker.session.timeout.ms"] = "4000",
    };

    [Fact]
    public async Task The_isr_chart_rises_and_recovers_without_a_reload()
    {
        await Admin.CreateTopicsAsync([new NewTopic("orders", 4, 2)]).ThrowIfAnyFailed();
        await Page.OpenAsync("/c/local");
        var underReplicated = Page.Locator("live-chart[data-title='ISR'] .chart-key b").First;
        await Expect(underReplicated).ToHaveTextAsync("0", new() { Timeout = Patient.Timeout });
        await Page.WaitForFunctionAsync(Drawn, $"0 1 2 3 4 {Green}");

        await Nodes.KillAsync(2);

        await Expect(underReplicated).ToHaveTextAsync("4", new() { Timeout = Patient.Timeout });
        await Page.WaitForFunctionAsync(Drawn, $"0 2 4 6 8 {Green} {Amber}");
        await Expect(Page.Locator(".verdict")).ToContainTextAsync("Broker 2 is down. Of 4 partitions: 4 under-replicated.", Patient);
        foreach (var title in new[] { "Throughput", "Consumer lag", "ISR" })
            await Expect(Page.Locator($"live-chart[data-title='{title}']")).ToBeInViewportAsync(new() { Ratio = 1 });

        await Nodes.StartAsync(2);

        await Expect(underReplicated).ToHaveTextAsync("0", new() { Timeout = Patient.Timeout });
    }

    [Fact]
    public async Task The_open_overview_lists_new_events()
    {
        await WithTopicAsync("orders", messages: 1);
        await Page.OpenAsync("/c/local");
        await Expect(Page.Locator("section", new() { HasText = "What has happened" })).ToContainTextAsync("orders", Patient);

        // With another partition count, the event is not folded into the first one.
        await Admin.CreateTopicsAsync([new NewTopic("payments", 3, 2)]).ThrowIfAnyFailed();

        await Expect(Page.Locator("section", new() { HasText = "What has happened" })).ToContainTextAsync("payments", Patient);
        await Expect(Page.Locator("[data-chart-events*='payments']")).ToBeAttachedAsync();

        await Admin.CreateTopicsAsync([new NewTopic("refunds", 2, 2), new NewTopic("returns", 2, 2)]).ThrowIfAnyFailed();

        await Expect(Page.Locator("table.events")).ToContainTextAsync("refunds", new() { UseInnerText = true, Timeout = Patient.Timeout });
        await Expect(Page.Locator("table.events")).ToContainTextAsync("returns", new() { UseInnerText = true, Timeout = Patient.Timeout });
    }
}
