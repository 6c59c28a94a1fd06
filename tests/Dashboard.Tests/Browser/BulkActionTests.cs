using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

public sealed class BulkActionTests(Chromium chromium) : PlatformPage(chromium)
{
    private ILocator Results => Page.Locator(".bulk-results tbody tr");

    [Fact]
    public async Task Selected_topics_are_deleted_and_audited_but_internal_topics_cannot_be_selected()
    {
        string[] topics = ["_schemas", "a", "b", "kept"];
        await Admin.CreateTopicsAsync([.. topics.Select(name => new NewTopic(name, 1, 1))]).ThrowIfAnyFailed();
        await Page.OpenAsync("/c/local/topics?internal=1");
        await Expect(Page.Locator(".live-grid a.name")).ToHaveCountAsync(4);

        await Checkbox("Select all rows on this page").ClickAsync();
        await Expect(Page.Locator(".bulk-bar")).ToContainTextAsync("3 topics selected");
        await Expect(Checkbox("Select _schemas")).ToHaveCountAsync(0);
        await Checkbox("Select kept").ClickAsync();
        await Button("Delete topics").ClickAsync();
        await Expect(Page.Locator("[data-losses] li").First).ToHaveTextAsync("a, b");
        await Expect(InDialog("Delete topics")).ToBeDisabledAsync();
        await Page.FillAsync("#confirm-name", "delete 2 topics");
        await InDialog("Delete topics").ClickAsync();

        await Expect(Page.Locator("[data-bulk-summary]")).ToHaveTextAsync("2 succeeded, 0 failed.");
        await InDialog("Close").ClickAsync();
        await Expect(Page.Locator(".bulk-bar")).ToHaveCountAsync(0);
        await Expect(Page.Locator(".live-grid a.name")).ToHaveTextAsync(["_schemas", "kept"]);
        await Page.OpenAsync("/c/local/audit");
        await Expect(Page.Locator("tbody tr", new() { HasText = "delete the topic" })).ToHaveCountAsync(2);
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_topic_that_cannot_be_purged_does_not_stop_the_others_and_stays_selected()
    {
        var compacted = new NewTopic("customers", 1, 1) { Configs = new Dictionary<string, string?> { ["cleanup.policy"] = "compact" } };
        await Admin.CreateTopicsAsync([compacted]).ThrowIfAnyFailed();
        await WithTopicAsync("orders", messages: 4, partitions: 2);
        await Page.DelayAnswersAsync(SlowNetwork.AcrossAnOceanMs);
        await Page.OpenAsync("/c/local/topics");

        await Checkbox("Select orders").ClickAsync();
        await Checkbox("Select customers").ClickAsync();
        await Expect(Page.Locator(".bulk-bar")).ToContainTextAsync("2 topics selected");
        await Page.AssertAccessibleAsync("with a selection");
        await Button("Delete records").ClickAsync();
        await Page.FillAsync("#confirm-name", "purge 2 topics");
        await InDialog("Delete records").ClickAsync();

        await Expect(Page.Locator("[data-bulk-summary]")).ToHaveTextAsync("1 succeeded, 1 failed.");
        await Expect(Results).ToContainTextAsync(["the cleanup.policy of customers must include delete", "Done"]);
        var starts = await Admin.ListOffsetsAsync([new("orders", 0), new("orders", 1)], OffsetSpec.Earliest);
        Assert.All(starts.Values, start => Assert.Equal(2, start.Offset));
        await InDialog("Close").ClickAsync();
        await Expect(Checkbox("Select orders")).Not.ToBeCheckedAsync();
        await Expect(Checkbox("Select customers")).ToBeCheckedAsync();
        await Page.AssertUsableAsync();
    }

    private ILocator Checkbox(string name) => Page.GetByRole(AriaRole.Checkbox, new() { Name = name, Exact = true });
}
