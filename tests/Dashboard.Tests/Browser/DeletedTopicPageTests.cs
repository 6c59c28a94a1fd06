using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

[Trait("Suite", "Slow")]
public sealed class DeletedTopicPageTests(Chromium chromium) : PlatformPage(chromium)
{
    private ILocator Dialog => Page.GetByRole(AriaRole.Dialog);

    private ILocator Rows => Page.Locator(".deleted-topics tbody tr");

    [Fact]
    public async Task A_deleted_topic_replaces_the_topic_that_took_its_name_which_is_then_purged()
    {
        await WithTopicAsync("orders", messages: 3);
        await Page.OpenAsync("/c/local/topics/orders");
        await Page.ClickActionAsync("Delete topic");
        await Expect(Dialog).ToContainTextAsync("you can restore the topic");
        await Page.FillAsync("#confirm-name", "orders");
        await InDialog("Delete topic").ClickAsync();
        await Expect(Page.Locator("h1")).ToHaveTextAsync("Topics");
        await WithTopicAsync("orders", messages: 1);

        await Page.GetByRole(AriaRole.Link, new() { Name = "Recently deleted" }).ClickAsync();
        await Expect(Rows).ToContainTextAsync("User:ANONYMOUS");
        await Button("Undelete").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("A topic named orders exists");
        await Expect(InDialog("Undelete")).ToBeDisabledAsync();
        await Dialog.GetByRole(AriaRole.Checkbox).ClickAsync();
        await InDialog("Undelete").ClickAsync();
        await Expect(Page.Locator(".mud-snackbar").Last).ToContainTextAsync("Undeleted topic orders.", Patient);
        Assert.Equal(3, (await Admin.ListOffsetsAsync([new("orders", 0)], OffsetSpec.Latest)).Values.Single().Offset);

        await Expect(Rows.Locator("td.num").Nth(1)).ToHaveTextAsync("1");
        // A notification that is fading out would fail the contrast check.
        await Page.OpenAsync("/c/local/deleted-topics");
        await Expect(Rows).ToContainTextAsync("orders");
        await Page.AssertUsableAsync();
        await Button("Purge").ClickAsync();
        await Page.FillAsync("#confirm-name", "orders");
        await InDialog("Purge topic").ClickAsync();
        await Expect(Page.Locator(".empty")).ToContainTextAsync("No deleted topics");
        await Page.OpenAsync("/c/local/audit");
        await Expect(Page.Locator("tbody tr")).ToContainTextAsync(["purge the deleted topic", "undelete the topic and delete the existing one"]);
    }

    [Fact]
    public async Task A_dead_letter_topic_keeps_its_prefix_while_masking_rules_exist()
    {
        await WithTopicAsync("dlq.refunds", messages: 0);
        await Admin.DeleteTopicsAsync(["dlq.refunds"]).ThrowIfAnyFailed();
        await Page.OpenAsync("/c/local/deleted-topics");

        await Button("Undelete").ClickAsync();
        await Page.FillAsync("#undelete-name", "refunds");
        await InDialog("Undelete").ClickAsync();

        await Expect(Dialog).ToContainTextAsync("the new name must also match dlq.*");
    }

    [Fact]
    public async Task A_masked_topic_is_undeleted_only_under_a_name_that_is_masked_too()
    {
        await WithTopicAsync("cards", messages: 0);
        await Admin.DeleteTopicsAsync(["cards"]).ThrowIfAnyFailed();
        await Page.OpenAsync("/c/local/deleted-topics");

        await Button("Undelete").ClickAsync();
        await Page.FillAsync("#undelete-name", "plain");
        await InDialog("Undelete").ClickAsync();
        await Expect(Dialog).ToContainTextAsync("the new name must also match cards*");
        await Page.FillAsync("#undelete-name", "cards-2");
        await InDialog("Undelete").ClickAsync();

        await Expect(Page.Locator(".mud-snackbar")).ToContainTextAsync("Undeleted topic cards as cards-2.", Patient);
        Assert.Equal(["cards-2"], (await Admin.ListTopicsAsync()).Select(topic => topic.Name));
    }

    [Fact]
    public async Task The_delete_dialogs_offer_a_permanent_deletion_and_say_why_undelete_is_off()
    {
        await Admin.CreateTopicsAsync([new NewTopic("a", 1, 1), new NewTopic("b", 1, 1), new NewTopic("c", 1, 1)]).ThrowIfAnyFailed();
        await Page.OpenAsync("/c/local/topics/a");
        await Page.ClickActionAsync("Delete topic");
        await DeletePermanentlyAsync("a");
        // The rows move when the deleted topic leaves the list, which would make a click miss.
        await Expect(Page.GetByRole(AriaRole.Checkbox, new() { NameRegex = new("^Select [abc]$") })).ToHaveCountAsync(2);
        await Page.GetByRole(AriaRole.Checkbox, new() { Name = "Select b", Exact = true }).ClickAsync();
        await Button("Delete topics").ClickAsync();
        await DeletePermanentlyAsync("delete 1 topic");
        await Expect(Page.Locator("[data-bulk-summary]")).ToHaveTextAsync("1 succeeded, 0 failed.");
        Assert.Empty((await Admin.ListDeletedTopicsAsync()).Topics);

        await Admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ConfigResource.Broker(1)] = [AlterConfig.Set("platform.topic.undelete.ms", "0")],
        }).ThrowIfAnyFailed();
        await Page.OpenAsync("/c/local/topics/c");
        await Page.ClickActionAsync("Delete topic");
        await Expect(Dialog).ToContainTextAsync("Undelete is off: platform.topic.undelete.ms is 0.");
        await Page.OpenAsync("/c/local/deleted-topics");
        await Expect(Page.Locator(".empty")).ToContainTextAsync("platform.topic.undelete.ms is 0");
    }

    protected override Task<DashboardOptions> OptionsAsync(DashboardOptions options) =>
        Task.FromResult(options with { Masking = ["cards* value.number replace"] });

    private async Task DeletePermanentlyAsync(string confirmation)
    {
        await Dialog.GetByRole(AriaRole.Checkbox).ClickAsync();
        await Expect(Dialog).ToContainTextAsync("This permanently deletes");
        await Page.FillAsync("#confirm-name", confirmation);
        await InDialog("Delete permanently").ClickAsync();
    }
}

[Trait("Suite", "Slow")]
public sealed class ReadOnlyDeletedTopicPageTests(Chromium chromium) : PlatformPage(chromium)
{
    [Fact]
    public async Task A_read_only_dashboard_lists_deleted_topics_and_disables_their_actions()
    {
        await WithTopicAsync("orders", messages: 0);
        await Admin.DeleteTopicsAsync(["orders"]).ThrowIfAnyFailed();

        await Page.OpenAsync("/c/local/deleted-topics");

        await Expect(Page.Locator(".deleted-topics button[aria-label*='read-only']:disabled")).ToHaveTextAsync(["Undelete", "Purge"]);
    }

    protected override Task<DashboardOptions> OptionsAsync(DashboardOptions options) => Task.FromResult(options with { IsReadOnly = true });
}
