using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>Everything can be reached without a mouse.</summary>
public sealed class KeyboardTests(Chromium chromium) : ConsolePage(chromium)
{
    private static readonly LocatorAssertionsToHaveTextOptions InTime = new() { Timeout = 30_000 };

    private ILocator Heading => Page.Locator("h1");

    private protected override IClusterSource Cluster { get; } =
        new FakeCluster().WithBrokers(1).WithTopic("orders").WithTopic("payments").WithGroup("billing", "Stable", 1, "orders", 0);

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        await Page.OpenAsync("/c/test");
    }

    [Fact]
    public async Task The_search_opens_what_is_chosen_in_it()
    {
        await Page.Keyboard.PressAsync("Control+k");
        await Expect(Page.Locator("#palette")).ToBeFocusedAsync();
        await Page.Keyboard.TypeAsync("pay");
        await Expect(Page.Locator("#palette-found [aria-selected=true] .palette-name")).ToHaveTextAsync("payments", InTime);
        await Page.Keyboard.PressAsync("Enter");

        await Expect(Heading).ToHaveTextAsync("payments", InTime);
        await Expect(Page.Locator("#palette")).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task Two_keys_lead_to_a_page_and_a_question_mark_tells_which()
    {
        await Page.Keyboard.TypeAsync("gt");
        await Expect(Heading).ToHaveTextAsync("Topics", InTime);
        await Page.Keyboard.TypeAsync("gg");
        await Expect(Heading).ToHaveTextAsync("Consumer groups", InTime);

        await Page.Keyboard.PressAsync("?");

        await Expect(Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("Go to Topics");
    }

    [Fact]
    public async Task Nothing_happens_while_somebody_types()
    {
        await Page.OpenAsync("/c/test/topics");
        await Page.FilterAsync("gb?/");

        await Expect(Page.Locator(".filter-box input").First).ToHaveValueAsync("gb?/");
        await Expect(Heading).ToHaveTextAsync("Topics");
        await Expect(Page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task Single_keys_can_be_turned_off()
    {
        await Page.Keyboard.PressAsync("?");
        // A dialog listens for Escape from when it has the focus.
        await Expect(Page.GetByRole(AriaRole.Button, new() { Name = "Close", Exact = true })).ToBeFocusedAsync();
        await Page.ClickAsync("[data-keys-toggle]");
        await Page.Keyboard.PressAsync("Escape");
        await Expect(Page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);

        await Page.Keyboard.TypeAsync("gt");
        await Page.Keyboard.PressAsync("Control+k");

        await Expect(Page.Locator("#palette")).ToBeFocusedAsync();
        await Expect(Heading).ToHaveTextAsync("Overview");
    }
}
