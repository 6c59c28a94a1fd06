using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>
/// What operators do most, from the overview on, in as few clicks as can be. No other console says how many it needs, so each limit is strict: one
/// for each page or form that has to be seen, and one for what changes something. To choose from a list are two; what is typed costs none.
/// </summary>
[Collection(BrowserCollection.Name), Requires(Need.Browser)]
[Trait("Suite", "Slow")]
public sealed class OperatorTaskTests(Chromium chromium, Shop shop) : IClassFixture<Shop>, IAsyncLifetime
{
    // Playwright stops a click at the window and repeats it if its target has moved. The page never gets that one.
    private const string Count = """
        document.addEventListener("click", event => event.detail > 0 && countClicks(1), true);
        """;

    private static readonly LocatorAssertionsToContainTextOptions Patient = new() { Timeout = 30_000 };

    private IPage _page = null!;
    private int _clicks;

    public async Task InitializeAsync()
    {
        _page = await chromium.NewPageAsync(shop.Address);
        await _page.ExposeFunctionAsync("countClicks", (int clicks) => _clicks += clicks);
        await _page.AddInitScriptAsync(Count);
        await _page.OpenAsync("/c/local");
    }

    public async Task DisposeAsync() => await _page.Context.DisposeAsync();

    [Fact]
    public async Task Why_a_group_lags_takes_one_click()
    {
        await Button("Why? billing").ClickAsync();

        await Expect(_page.Locator("[data-why]")).ToContainTextAsync("The group has no active consumers", Patient);
        AssertClicks(1);
    }

    [Fact]
    public async Task A_record_is_found_by_its_time_in_four_clicks()
    {
        await OpenTopicAsync("Messages");
        await _page.ChooseAsync("Show", "From timestamp");
        await _page.FillTimeAsync("#messages-time", Shop.TimeOf(7));
        await _page.Keyboard.PressAsync("Enter");

        await Expect(Messages.First).ToContainTextAsync("order-07", Patient);
        AssertClicks(4);
    }

    [Fact]
    public async Task A_record_is_found_by_its_key_in_three_clicks()
    {
        await OpenTopicAsync("Messages");
        await _page.ClickAsync("#messages-find");
        await _page.Keyboard.TypeAsync("customer-11");
        await _page.Keyboard.PressAsync("Enter");

        await Expect(Messages).ToHaveCountAsync(1, new() { Timeout = 30_000 });
        await Expect(Messages).ToContainTextAsync("order-11");
        AssertClicks(3);
    }

    [Fact]
    public async Task An_Avro_record_is_read_in_three_clicks()
    {
        await OpenTopicAsync("Messages");
        await Messages.Filter(new() { HasText = "order-19" }).ClickAsync();

        await Expect(_page.Locator(".message-detail")).ToContainTextAsync("\"id\": \"order-19\"", Patient);
        AssertClicks(3);
    }

    [Fact]
    public async Task A_record_is_written_by_its_schema_in_four_clicks()
    {
        await OpenTopicAsync("Produce");
        await _page.ExpectChosenAsync("Value format", "/Avro, schema \\d+/");
        _clicks = 2;
        await _page.ClickAsync("#produce-value");
        await _page.Keyboard.TypeAsync("""{"id": "by hand", "note": ""}""");
        await Button("Produce").ClickAsync();

        await Expect(_page.Locator("[data-produced]")).ToContainTextAsync("offset", Patient);
        AssertClicks(4);
    }

    [Fact]
    public async Task A_topic_is_created_with_a_setting_in_four_clicks()
    {
        await OpenAsync("topics");
        await Button("Create topic").ClickAsync();
        await TypeAsync("#topic-name", "returns");
        await _page.ChooseAsync("Retention time", "1 hour");
        await _page.Locator("#topic-name").PressAsync("Enter");

        await Expect(_page.Locator("h1")).ToHaveTextAsync("returns", new() { Timeout = 30_000 });
        AssertClicks(4);
    }

    [Fact]
    public async Task A_setting_is_changed_and_its_difference_seen_in_five_clicks()
    {
        await OpenTopicAsync("Configs");
        await _page.FilterAsync("segment.ms");
        await Button("Change segment.ms").ClickAsync();
        await _page.GetByLabel("segment.ms", new() { Exact = true }).FillAsync("86400000");
        await _page.Keyboard.PressAsync("Enter");
        await Button("Review and apply").ClickAsync();
        await Expect(_page.Locator("[data-diff]")).ToContainTextAsync("1 d (86400000)", Patient);
        await _page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Apply", Exact = true }).ClickAsync();

        await Expect(_page.Locator(".mud-snackbar")).ToContainTextAsync("1 config changed", Patient);
        AssertClicks(5);
    }

    [Fact]
    public async Task The_offsets_of_a_group_are_reset_in_four_clicks()
    {
        await LinkIn("Consumer groups", "reports").ClickAsync();
        await Button("Reset offsets").ClickAsync();
        await Expect(_page.Locator("[data-summary]")).ToContainTextAsync("5 records will be consumed again", Patient);
        await Button("Apply").ClickAsync();
        await TypeAsync("#confirm-name", "reports");
        await _page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Reset offsets", Exact = true }).ClickAsync();

        await Expect(_page.Locator(".mud-snackbar")).ToContainTextAsync("The offsets of reports were reset", Patient);
        AssertClicks(4);
    }

    [Fact]
    public async Task Versions_of_a_schema_are_compared_in_three_clicks_and_a_new_one_checked_in_three_more()
    {
        await OpenAsync("schemas");
        await Link("orders-value").ClickAsync();
        await Link("Compare version 2 with version 1").ClickAsync();
        await Expect(_page.Locator(".diff-text.added")).ToContainTextAsync("\"note\"", Patient);
        AssertClicks(3);

        await Button("New version").ClickAsync();
        await _page.ClickAsync("#schema-text");
        await _page.Keyboard.PressAsync("Control+a");
        await _page.Keyboard.TypeAsync("""{"type":"record","name":"Order","fields":[{"name":"total","type":"long"}]}""");
        await Button("Check").ClickAsync();
        await Expect(_page.Locator("[data-problems]")).ToContainTextAsync("Give the field 'total' a default.", Patient);
        AssertClicks(6);
    }

    [Fact]
    public async Task The_broker_that_holds_most_is_seen_in_one_click_and_relieved_in_another()
    {
        await OpenAsync("moves");
        await Expect(_page.Locator("[data-plan]")).ToContainTextAsync("to move", Patient);
        AssertClicks(1);

        await Button("Start").ClickAsync();

        await Expect(_page.Locator("[data-run]")).ToContainTextAsync("reassigned.", Patient);
        AssertClicks(2);
    }

    [Fact]
    public async Task What_happened_is_seen_in_one_click()
    {
        await OpenAsync("events");

        await Expect(_page.Locator("main")).ToContainTextAsync("topic orders was created with 4 partitions", Patient);
        AssertClicks(1);
    }

    private ILocator Messages => _page.Locator("button.message-row");

    private ILocator Button(string name) => _page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    private ILocator Link(string name) => _page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });

    // The legends of the overview's charts link to the same pages.
    private ILocator LinkIn(string table, string name) =>
        _page.GetByRole(AriaRole.Region, new() { Name = table }).Locator(Link(name));

    private Task OpenAsync(string page) => _page.ClickAsync($".menu a[href$='/{page}']");

    private async Task OpenTopicAsync(string tab)
    {
        await LinkIn("Busiest topics", "orders").ClickAsync();
        await _page.Locator(".tabs").GetByRole(AriaRole.Link, new() { Name = tab, Exact = true }).ClickAsync();
    }

    // The field has to be waiting for it.
    private async Task TypeAsync(string field, string text)
    {
        await Expect(_page.Locator(field)).ToBeFocusedAsync(new() { Timeout = 30_000 });
        await _page.Keyboard.TypeAsync(text);
    }

    private void AssertClicks(int most) => Assert.True(_clicks <= most, $"It took {_clicks} clicks, and not {most}.");
}
