using Platform.Client.Consuming;
using Platform.Client.Metadata;
using Platform.Client.Sharing;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

public sealed class GroupActionTests(Chromium chromium) : PlatformPage(chromium)
{
    private static readonly TopicPartition Orders = new("orders", 0);

    [Fact]
    public async Task Offsets_are_reset_as_the_preview_says()
    {
        await WithGroupAsync(at: 8);
        await Page.OpenAsync("/c/local/groups/billing");

        await Button("Reset offsets").ClickAsync();
        await Page.ChooseAsync("Reset to", "Specific offset");
        await Page.FillAsync("#reset-at", "3");
        await Page.Keyboard.PressAsync("Enter");
        await Expect(Page.Locator("[data-summary]")).ToContainTextAsync("5 records will be consumed again", Patient);
        Assert.Equal(8, await CommittedAsync());
        await Button("Apply").ClickAsync();
        await Page.FillAsync("#confirm-name", "billing");
        await InDialog("Reset offsets").ClickAsync();

        await Expect(Page.Locator(".mud-snackbar")).ToContainTextAsync("The offsets of billing were reset", Patient);
        Assert.Equal(3, await CommittedAsync());
        await Button("Undo").ClickAsync();
        await Expect(Page.Locator("[data-plan]")).ToContainTextAsync("5 records skipped", Patient);
    }

    [Theory]
    [InlineData("to=Time", "Enter a date and time")]
    [InlineData("to=Offset&at=x", "Enter an offset")]
    public async Task A_reset_without_its_target_has_no_preview(string query, string hint)
    {
        await Page.OpenAsync($"/c/local/reset?group=billing&{query}");

        await Expect(Page.GetByText(hint)).ToBeVisibleAsync();
        await Expect(Button("Apply")).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task A_share_group_goes_back_and_forgets_a_topic_like_any_other()
    {
        await WithGroupAsync(at: 8);
        await using (var worker = new KafkaShareConsumer(new ConsumerOptions { BootstrapServers = BootstrapServers, GroupId = "workers" }))
        {
            worker.Subscribe(["orders"]);
            while (await Admin.DescribeShareGroupAsync("workers") is null)
                await worker.PollAsync(TimeSpan.FromMilliseconds(100));
        }
        await Admin.AlterShareGroupOffsetsAsync("workers", new Dictionary<TopicPartition, OffsetAndMetadata> { [Orders] = new(8) }).ThrowIfAnyFailed();
        await Page.OpenAsync("/c/local/reset?group=workers&to=Offset&at=3&topic=orders");

        await Button("Apply").ClickAsync();
        await Page.FillAsync("#confirm-name", "workers");
        await InDialog("Reset offsets").ClickAsync();

        await Expect(Page.Locator(".mud-snackbar")).ToContainTextAsync("The offsets of workers were reset", Patient);
        Assert.Equal(3, (await Admin.ListShareGroupOffsetsAsync("workers"))[Orders].Offset);
        await Page.OpenAsync("/c/local/groups/workers");
        await Button("Delete offsets for orders").ClickAsync();
        await Page.FillAsync("#confirm-name", "orders");
        await InDialog("Delete offsets").ClickAsync();
        await Expect(Page.Locator(".mud-snackbar")).ToContainTextAsync("The offsets of workers for orders were deleted", Patient);
    }

    [Fact]
    public async Task A_group_forgets_a_topic()
    {
        await WithGroupAsync(at: 8);
        await Page.OpenAsync("/c/local/groups/billing");

        await Button("Delete offsets for orders").ClickAsync();
        await Page.FillAsync("#confirm-name", "orders");
        await InDialog("Delete offsets").ClickAsync();

        await Expect(Page.Locator(".mud-snackbar")).ToContainTextAsync("The offsets of billing for orders were deleted", Patient);
        Assert.Empty(await Admin.ListGroupOffsetsAsync("billing"));
    }

    [Fact]
    public async Task A_group_is_deleted_only_when_its_name_is_typed()
    {
        await WithGroupAsync(at: 8);
        await Page.OpenAsync("/c/local/groups/billing");

        await Button("Delete group").ClickAsync();
        await Expect(Page.Locator("[data-losses]")).ToContainTextAsync("The group has a lag of 2 records", Patient);
        await Page.FillAsync("#confirm-name", "billing");
        await InDialog("Delete group").ClickAsync();

        await Expect(Page.Locator(".mud-snackbar")).ToContainTextAsync("Group billing was deleted", Patient);
        Assert.DoesNotContain(await Admin.ListGroupsAsync(), group => group.GroupId == "billing");
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_deleted_group_is_restored_from_the_offset_history()
    {
        await WithGroupAsync(at: 8);
        await Page.OpenAsync("/c/local/groups/billing");
        await Button("Delete group").ClickAsync();
        await Page.FillAsync("#confirm-name", "billing");
        await InDialog("Delete group").ClickAsync();
        await Expect(Page.Locator(".mud-snackbar")).ToContainTextAsync("Group billing was deleted", Patient);
        await Page.OpenAsync("/c/local/groups");

        await Page.GetByText("Offset history").ClickAsync();
        await Page.SetViewportSizeAsync(Usability.PhoneWidth, 844);
        await Expect(Page.GetByText("Preview undo")).ToBeInViewportAsync(new() { Ratio = 1 });
        await Page.GetByText("Preview undo").ClickAsync();
        await Expect(Page.Locator("[data-plan]")).ToContainTextAsync("offset restored", Patient);
        await Page.AssertUsableAsync();
        await Button("Undo change").ClickAsync();
        await Page.FillAsync("#confirm-name", "billing");
        await InDialog("Undo change").ClickAsync();

        await Expect(Page.Locator(".mud-snackbar")).ToContainTextAsync("The previous offsets of billing were restored", Patient);
        Assert.Equal(8, await CommittedAsync());
        await Page.OpenAsync("/c/local/audit");
        await Expect(Page.Locator("main")).ToContainTextAsync("undo offset change 0", Patient);
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task What_happens_to_a_group_is_among_the_events()
    {
        await WithGroupAsync(at: 8);
        await Page.OpenAsync("/c/local/groups/billing");
        await Expect(Page.Locator("main")).ToContainTextAsync("Lag 2", Patient);

        await Admin.AlterGroupOffsetsAsync("billing", new Dictionary<TopicPartition, OffsetAndMetadata> { [Orders] = new(3) }).ThrowIfAnyFailed();
        await Page.OpenAsync("/c/local/events?q=billing");
        await Expect(Page.Locator(".events")).ToContainTextAsync("The offsets of group billing were reset: 5 records will be consumed again", Patient);

        await Admin.DeleteGroupsAsync(["billing"]).ThrowIfAnyFailed();
        await Expect(Page.Locator(".events")).ToContainTextAsync("Group billing was deleted, or its offsets expired", Patient);
    }

    [Fact]
    public async Task A_group_tells_why_it_was_rebalanced_and_the_doctor_answers_programs()
    {
        await WithGroupAsync(at: 8);
        await using (var consumer = new KafkaConsumer(new ConsumerOptions
        {
            BootstrapServers = BootstrapServers,
            GroupId = "billing",
            ClientId = "till-1",
            GroupProtocol = GroupProtocol.Consumer,
        }))
        {
            consumer.Subscribe(["orders"]);
            while (consumer.Assignment.Count == 0)
                await consumer.PollAsync(TimeSpan.FromMilliseconds(100));
        }

        await Page.OpenAsync("/c/local/groups/billing");
        var why = Page.Locator(".panel", new() { HasText = "Rebalances" });
        await Expect(why).ToContainTextAsync("joined", Patient);
        await Expect(why).ToContainTextAsync("left", Patient);
        await Page.AssertUsableAsync();

        var answer = await Page.Context.APIRequest.GetAsync("/c/local/doctor?group=billing");
        Assert.Equal("billing lags behind by 2 records.", (await answer.JsonAsync())!.Value.GetProperty("summary").GetString());
        Assert.Equal(404, (await Page.Context.APIRequest.GetAsync("/c/local/doctor?group=nobody")).Status);
    }

    private async Task WithGroupAsync(long at)
    {
        await WithTopicAsync("orders", messages: 10);
        await Admin.AlterGroupOffsetsAsync("billing", new Dictionary<TopicPartition, OffsetAndMetadata> { [Orders] = new(at) }).ThrowIfAnyFailed();
    }

    private async Task<long> CommittedAsync() => (await Admin.ListGroupOffsetsAsync("billing"))[Orders].Offset;
}
