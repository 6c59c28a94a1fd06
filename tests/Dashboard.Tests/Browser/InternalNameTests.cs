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

    [Theory]
    [InlineData("", "2 partitions")]
    [InlineData("?internal=1", "52 partitions")]
    public async Task The_topic_list_counts_the_partitions_of_the_listed_topics(string query, string partitions)
    {
        await Page.OpenAsync($"/c/test/topics{query}");

        await Expect(Page.Locator(".facts > span").Nth(1)).ToHaveTextAsync(partitions);
    }
}
