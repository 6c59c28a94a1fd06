using Platform.Client.Producing;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

public sealed class TopicActionTests(Chromium chromium) : PlatformPage(chromium)
{
    [Fact]
    public async Task A_topic_is_deleted_only_when_its_name_is_typed()
    {
        await WithTopicAsync("orders", messages: 3);
        await Page.OpenAsync("/c/local/topics/orders");

        await Page.ClickActionAsync("Delete topic");
        await Expect(Page.Locator("[data-losses]")).ToContainTextAsync("About 3 records", Patient);
        await Page.FillAsync("#confirm-name", "order");
        await Expect(InDialog("Delete topic")).ToBeDisabledAsync();
        await Page.FillAsync("#confirm-name", "orders");
        await InDialog("Delete topic").ClickAsync();

        await Expect(Page.Locator(".mud-snackbar")).ToContainTextAsync("Deleted topic orders", Patient);
        await Expect(Page.Locator("h1")).ToHaveTextAsync("Topics");
        Assert.Empty(await Admin.ListTopicsAsync());
    }

    [Fact]
    public async Task Enter_creates_a_topic_before_the_button_is_on()
    {
        await Page.DelayAnswersAsync(SlowNetwork.AcrossAnOceanMs);
        await Page.OpenAsync("/c/local/topics");
        await Button("Create topic").ClickAsync();

        await Page.Locator("#topic-name").PressAsync("Enter");
        await Page.Keyboard.InsertTextAsync("orders");
        await Page.Keyboard.PressAsync("Enter");

        await Expect(Page.Locator("h1")).ToHaveTextAsync("orders");
    }

    [Fact]
    public async Task Records_are_deleted_and_the_topic_stays()
    {
        await WithTopicAsync("orders", messages: 4, partitions: 2);
        await Page.OpenAsync("/c/local/topics/orders");

        await Page.ClickActionAsync("Delete records");
        await InDialog("Preview").ClickAsync();
        await Page.FillAsync("#confirm-name", "orders");
        await InDialog("Delete records").ClickAsync();

        await Expect(Page.Locator(".mud-snackbar")).ToContainTextAsync("Deleted 4 records from orders", Patient);
        var starts = await Admin.ListOffsetsAsync([new TopicPartition("orders", 0), new TopicPartition("orders", 1)], OffsetSpec.Earliest);
        Assert.All(starts.Values, start => Assert.Equal(2, start.Offset));
    }

    [Fact]
    public async Task Only_what_is_older_than_a_time_is_deleted()
    {
        await WithTopicAsync("orders", messages: 0);
        await using var producer = new KafkaProducer(new ProducerOptions { BootstrapServers = BootstrapServers });
        foreach (var day in (int[])[-3, -2, 0])
        {
            var at = DateTimeOffset.UtcNow.AddDays(day).ToUnixTimeMilliseconds();
            await producer.SendAsync(new ProducerRecord("orders", "a message"u8.ToArray()) { Timestamp = at });
        }
        await Page.OpenAsync("/c/local/topics/orders");

        await Page.ClickActionAsync("Delete records");
        await Page.ChooseAsync("Records to delete", "Older than a timestamp");
        await Page.FillTimeAsync("#purge-time", DateTimeOffset.UtcNow.AddDays(-1));
        await InDialog("Preview").ClickAsync();
        await Expect(Page.Locator("[data-losses]")).ToContainTextAsync("2 records in 1 partition", Patient);
        await Page.FillAsync("#confirm-name", "orders");
        await InDialog("Delete records").ClickAsync();

        await Expect(Page.Locator(".mud-snackbar")).ToContainTextAsync("Deleted 2 records from orders", Patient);
        Assert.Equal(2, (await Admin.ListOffsetsAsync([new("orders", 0)], OffsetSpec.Earliest)).Values.Single().Offset);
    }

    [Fact]
    public async Task A_topic_gets_more_partitions()
    {
        await WithTopicAsync("orders", messages: 0);
        await Page.OpenAsync("/c/local/topics/orders");

        await Page.ClickActionAsync("Add partitions");
        await Page.FillAsync("#partitions-total", "4");
        await Page.Keyboard.PressAsync("Tab");
        await InDialog("Add 3 partitions").ClickAsync();

        await Expect(Page.Locator(".mud-snackbar")).ToContainTextAsync("orders now has 4 partitions", Patient);
        await Expect(Page.Locator(".facts")).ToContainTextAsync("4 partitions", Patient);
    }

    [Fact]
    public async Task A_setting_is_changed_after_its_change_was_shown_and_no_other_is_touched()
    {
        await WithTopicAsync("orders", messages: 0);
        var topic = ConfigResource.Topic("orders");
        await Page.OpenAsync("/c/local/topics/orders/settings");
        // Somebody else changes another setting while this page is open.
        var other = new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>> { [topic] = [AlterConfig.Set("segment.ms", "60000")] };
        await Admin.IncrementalAlterConfigsAsync(other).ThrowIfAnyFailed();

        await Page.FilterAsync("retention.ms");
        await Button("Change retention.ms").ClickAsync();
        await Page.GetByLabel("retention.ms", new() { Exact = true }).FillAsync("86400000");
        await Button("Set").ClickAsync();
        await Button("Review and apply").ClickAsync();
        await Expect(Page.Locator("[data-diff]")).ToContainTextAsync("7 d (604800000)", Patient);
        await Expect(Page.Locator("[data-diff]")).ToContainTextAsync("1 d (86400000)", Patient);
        await InDialog("Apply").ClickAsync();

        await Expect(Page.Locator(".mud-snackbar")).ToContainTextAsync("1 config changed", Patient);
        var entries = (await Admin.DescribeConfigsAsync([topic]))[0].Entries.ToDictionary(entry => entry.Name, entry => entry.Value);
        Assert.Equal("86400000", entries["retention.ms"]);
        Assert.Equal("60000", entries["segment.ms"]);
        await Page.OpenAsync("/c/local/audit");
        var changes = Page.Locator("tbody tr", new() { HasText = "retention.ms" });
        await Expect(changes).ToContainTextAsync(["change retention.ms from 604800000 to 86400000"]);
        await Expect(changes).ToContainTextAsync("retention.ms=86400000", Patient);
        await Expect(changes).ToHaveCountAsync(1);
        var ofOthers = Page.Locator("tbody tr", new() { HasText = "segment.ms=60000" });
        await Expect(ofOthers).ToContainTextAsync("User:ANONYMOUS");
    }

    [Fact]
    public async Task A_setting_that_the_cluster_refuses_is_not_offered_to_be_applied()
    {
        await WithTopicAsync("orders", messages: 0);
        await Page.OpenAsync("/c/local/topics/orders/settings");

        await Page.FilterAsync("retention.ms");
        await Button("Change retention.ms").ClickAsync();
        await Page.GetByLabel("retention.ms", new() { Exact = true }).FillAsync("a week");
        await Button("Set").ClickAsync();
        await Button("Review and apply").ClickAsync();

        await Expect(Page.GetByRole(Microsoft.Playwright.AriaRole.Alert)).ToContainTextAsync("Could not change the configs", Patient);
        await Expect(InDialog("Apply")).ToBeDisabledAsync();
    }

    [Fact]
    public async Task Every_message_is_read_for_the_statistics()
    {
        await WithTopicAsync("orders", messages: 7, partitions: 2);
        await Page.OpenAsync("/c/local/topics/orders/statistics");

        await Button("Start analysis").ClickAsync();

        await Expect(Page.Locator("[data-scan]")).ToContainTextAsync("Scanned 7 messages (", Patient);
        await Expect(Page.Locator("[data-statistics] tbody tr")).ToHaveCountAsync(3);
        await Expect(Page.Locator("[data-statistics] tbody tr").First).ToContainTextAsync("All");
    }

    [Fact]
    public async Task What_a_topic_is_for_stands_on_its_page_as_it_was_written()
    {
        const string text = "Orders of the shop.\n<b>Owner</b>: 'checkout' \"team\"";
        await WithTopicAsync("orders", messages: 0);
        await Page.OpenAsync("/c/local/topics/orders");

        await Page.ClickActionAsync("Edit documentation");
        await Page.FillAsync("#topic-text", text);
        await Button("Save").ClickAsync();
        await Expect(Page.Locator("[data-documentation]")).ToHaveTextAsync(text, new() { Timeout = 30_000 });
        var entries = (await Admin.DescribeConfigsAsync([ConfigResource.Topic("orders")]))[0].Entries;
        Assert.Equal(text, entries.Single(entry => entry.Name == "platform.topic.documentation").Value);

        await Page.ClickActionAsync("Edit documentation");
        await Page.FillAsync("#topic-text", "");
        await Button("Save").ClickAsync();

        await Expect(Page.Locator("[data-documentation]")).ToHaveCountAsync(0);
    }
}
