using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>People type and click faster than a distant console answers. Nothing that they did is undone by a late answer.</summary>
[Trait("Suite", "Slow")]
public sealed class SlowNetworkTests(Chromium chromium) : ConsolePage(chromium)
{
    private static readonly LocatorPressSequentiallyOptions Typist = new() { Delay = 70 };

    private protected override IClusterSource Cluster { get; } = new FakeCluster().WithBrokers(1, 2, 3).WithTopic("orders").WithTopic("payments");

    private ILocator Filter => Page.Locator(".filter-box input");

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        await Page.DelayAnswersAsync(SlowNetwork.AcrossAnOceanMs);
    }

    [Theory]
    [InlineData("payments", 70)]
    [InlineData("a-name-that-is-typed-faster-than-the-filter-reports-it", 25)]
    public async Task A_filter_keeps_every_key(string text, int msPerKey)
    {
        await Page.OpenAsync("/c/test/topics");

        await Filter.PressSequentiallyAsync(text, new() { Delay = msPerKey });

        await Expect(Page).ToHaveURLAsync($"/c/test/topics?q={text}");
        await Expect(Page.Locator(".live-grid")).Not.ToContainTextAsync("orders");
        await Expect(Filter).ToHaveValueAsync(text);
    }

    [Fact]
    public async Task The_heading_of_a_new_page_does_not_take_the_focus_from_its_filter()
    {
        await Page.OpenAsync("/c/test");
        await Page.Keyboard.TypeAsync("gt");

        // The heading asks for the focus one round trip after it is there, so no time may be lost.
        await Page.WaitForFunctionAsync("() => document.querySelector('.filter-box input')");
        await Page.Keyboard.TypeAsync("/payments", new() { Delay = Typist.Delay });

        await Expect(Page).ToHaveURLAsync("/c/test/topics?q=payments");
        await Expect(Filter).ToBeFocusedAsync();
    }

    [Fact]
    public async Task A_link_still_clears_the_filter()
    {
        await Page.OpenAsync("/c/test/topics");
        await Filter.PressSequentiallyAsync("pay", Typist);
        await Expect(Page).ToHaveURLAsync("/c/test/topics?q=pay");

        await Page.ClickAsync("[data-go=t]");

        await Expect(Page.Locator(".live-grid")).ToContainTextAsync("orders");
        await Expect(Filter).ToHaveValueAsync("");
    }

    [Fact]
    public async Task A_field_of_a_dialog_keeps_every_key()
    {
        await Page.OpenAsync("/c/test/topics");
        await Page.GetByRole(AriaRole.Button, new() { Name = "Create topic" }).ClickAsync();

        await Page.Locator("#topic-name").PressSequentiallyAsync("shipments-of-today", Typist);

        await Expect(Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("shipments-of-today");
        await Expect(Page.Locator("#topic-name")).ToHaveValueAsync("shipments-of-today");
    }

    [Fact]
    public async Task A_date_keeps_every_key_though_each_one_changes_the_address()
    {
        await Page.OpenAsync("/c/test/topics/orders/messages?from=time&at=2020-01-01T10:00:00");

        await Page.Locator("#messages-time").PressSequentiallyAsync("12242026", Typist);

        await Expect(Page).ToHaveURLAsync(new Regex("at=2026-12-24T10"));
        await Expect(Page.Locator("#messages-time")).ToHaveValueAsync(new Regex("^2026-12-24T10:00"));
    }

    [Fact]
    public async Task The_back_button_still_changes_a_field()
    {
        await Page.OpenAsync("/c/test/topics/orders/messages?from=offset&at=5");
        await Page.FillAsync("#messages-offset", "7");
        await Page.Keyboard.PressAsync("Tab");
        await Expect(Page).ToHaveURLAsync(new Regex("at=7$"));

        await Page.GoBackAsync();

        await Expect(Page.Locator("#messages-offset")).ToHaveValueAsync("5");
    }

    [Fact]
    public async Task A_second_choice_keeps_the_first()
    {
        await Page.OpenAsync("/c/test/topics");

        await Page.GetByLabel("Internal topics").ClickAsync();
        await Page.GetByLabel("Under-replicated or offline").ClickAsync();

        await Expect(Page).ToHaveURLAsync("/c/test/topics?internal=1&urp=1");
    }

    [Fact]
    public async Task A_second_click_on_a_column_turns_the_order_around()
    {
        await Page.OpenAsync("/c/test/topics");

        await Page.Locator("th button").Filter(new() { HasText = "Topic" }).DblClickAsync();

        await Expect(Page).ToHaveURLAsync("/c/test/topics?sort=-Name");
        await Expect(Page.Locator(".live-grid tbody tr").First).ToContainTextAsync("payments");
    }

    [Fact]
    public async Task A_choice_does_not_bring_back_a_page_that_was_left()
    {
        await Page.OpenAsync("/c/test/topics");

        await Page.GetByLabel("Internal topics").ClickAsync();
        await Page.ClickAsync("[data-go=b]");

        // Answers arrive in order: with the heading, the one to the choice is there too.
        await Expect(Page.Locator("h1")).ToContainTextAsync("Brokers");
        await Expect(Page).ToHaveURLAsync("/c/test/brokers");
    }

    [Fact]
    public async Task The_search_gets_what_was_typed_before_it_opened()
    {
        await Page.OpenAsync("/c/test");

        await Page.Keyboard.PressAsync("Control+k");
        await Page.Keyboard.TypeAsync("pay\n");

        await Expect(Page.Locator("h1")).ToContainTextAsync("payments");
    }

    [Fact]
    public async Task A_field_that_suggests_keeps_every_key()
    {
        await Page.OpenAsync("/c/test/topics");
        await Page.GetByRole(AriaRole.Button, new() { Name = "Create topic" }).ClickAsync();
        await Expect(Page.Locator("#topic-name")).ToBeFocusedAsync();

        await Page.Locator("#setting-name").PressSequentiallyAsync("min.insync.replicas", new() { Delay = 130 });
        await Page.Locator("#setting-value").PressSequentiallyAsync("2", Typist);
        await Page.GetByRole(AriaRole.Button, new() { Name = "Add", Exact = true }).ClickAsync();

        await Expect(Page.Locator(".chosen-setting")).ToHaveTextAsync("min.insync.replicas 2");
    }

    [Fact]
    public async Task A_count_is_erased_and_typed_again()
    {
        await Page.OpenAsync("/c/test/topics/orders");
        await Page.ClickActionAsync("Change replication factor");

        await Page.ClickAsync("#copies");
        await Page.Keyboard.PressAsync("End");
        await Page.Keyboard.PressAsync("Backspace");
        await Expect(Page.Locator("[data-plan]")).ToContainTextAsync("No changes");
        await Page.Keyboard.PressAsync("2");

        await Expect(Page.Locator("[data-plan]")).Not.ToContainTextAsync("No changes");
        await Expect(Page.Locator("#copies")).ToHaveValueAsync("2");
    }
}
