using Microsoft.Extensions.DependencyInjection;
using Platform.Client.Observability;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

public sealed class InternalNameTests(Chromium chromium) : ConsolePage(chromium)
{
    private protected override IClusterSource Cluster { get; } = new FakeCluster().WithBrokers(1)
        .WithTopic("orders", 2).WithTopic("__consumer_offsets", 50, isInternal: true)
        .WithGroup("billing", "Stable", 1, "orders", 0, 0).WithGroup("_monitoring", "Stable", 1, "orders", 0, 0);

    [Fact]
    public async Task Internal_groups_are_listed_and_counted_only_on_request()
    {
        await Page.OpenAsync("/c/test/groups");
        await Expect(Page.Locator("tbody .name")).ToHaveTextAsync(["billing"]);
        await Expect(Page.Locator(".facts")).ToContainTextAsync("1 of 1");

        await Page.GetByText("Internal groups").ClickAsync();

        await Expect(Page.Locator("tbody .name")).ToHaveCountAsync(2);
        await Expect(Page.Locator(".facts")).ToContainTextAsync("2 of 2");
    }

    [Fact]
    public async Task Routine_events_of_internal_topics_are_listed_only_on_request()
    {
        var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        ClusterEventView Event(string kind, string subject) =>
            new(nowMs++, kind, subject, $"{subject}: {kind}", [1], subject);
        App.Services.GetRequiredService<EventMonitor>().Tell(
        [
            Event("TopicCreated", "_schemas"), Event("TopicCreated", "orders"), Event("IsrShrank", "_offsets-7"),
            Event("SettingChanged", "group _schemas"),
        ]);
        var events = Page.Locator("table.events");

        foreach (var path in new[] { "/c/test", "/c/test/events" })
        {
            await Page.OpenAsync(path);
            await Expect(events).ToContainTextAsync("orders: TopicCreated");
            await Expect(events).ToContainTextAsync("_offsets-7: IsrShrank");
            await Expect(events).Not.ToContainTextAsync("_schemas");
            await Expect(Page.Locator("[data-chart-events*='_schemas']")).ToHaveCountAsync(0);
        }
        await Page.GetByText("Internal topics and groups").ClickAsync();

        await Expect(events).ToContainTextAsync("_schemas: TopicCreated");
    }

    [Theory]
    [InlineData("", "2 partitions")]
    [InlineData("?internal=1", "52 partitions")]
    public async Task The_topic_list_counts_the_partitions_of_the_listed_topics(string query, string partitions)
    {
        await Page.OpenAsync($"/c/test/topics{query}");

        await Expect(Page.Locator(".facts > span").Nth(1)).ToHaveTextAsync(partitions);
    }
}
