using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>A broker without the client table responds like Apache Kafka.</summary>
[Trait("Suite", "Slow")]
public sealed class MapWithoutClientsTests(Chromium chromium) : PlatformPage(chromium)
{
    protected override Dictionary<string, string> Settings => new() { ["platform.topic.clients.max"] = "0" };

    [Fact]
    public async Task The_map_has_the_groups_and_says_why_it_has_no_producers()
    {
        await WithTopicAsync("orders", messages: 3);
        var offsets = new Dictionary<TopicPartition, OffsetAndMetadata> { [new("orders", 0)] = new(1) };
        await Admin.AlterGroupOffsetsAsync("billing", offsets).ThrowIfAnyFailed();

        await Page.OpenAsync("/c/local/map");

        await Expect(Page.Locator(".flow-notes")).ToContainTextAsync("Producers are not shown", Patient);
        await Expect(Page.Locator(".flow-label")).ToContainTextAsync("lag 2", Patient);
        await Expect(Page.Locator(".flow-node b")).ToHaveTextAsync(["orders", "billing"]);
    }
}
