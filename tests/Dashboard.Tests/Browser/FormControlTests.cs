using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>Selects and text fields whose value is in the URL, on a slow network.</summary>
[Trait("Suite", "Slow")]
public sealed class FormControlTests(Chromium chromium) : ConsolePage(chromium)
{
    private readonly FakeCluster _cluster = new FakeCluster().WithBrokers(1).WithTopic("orders")
        .WithGroup("billing", "Stable", 1, "orders", 0).WithGroup("reports", "Empty", 0, "orders", 0);

    private protected override IClusterSource Cluster => _cluster;

    private ILocator State => Page.GetByRole(AriaRole.Combobox, new() { Name = "State" });

    public override async Task InitializeAsync()
    {
        for (var i = 0; i < 500; i++)
            _cluster.WithGroup($"app-{i}", "Stable", 1, "orders", 0);
        await base.InitializeAsync();
        await Page.DelayAnswersAsync(SlowNetwork.AcrossAnOceanMs);
    }

    [Fact]
    public async Task A_select_sets_the_url_and_follows_a_link()
    {
        await Page.OpenAsync("/c/test/groups");
        await Expect(State).ToHaveValueAsync("All states");

        await Page.ChooseAsync("State", "Empty (1)");
        await Expect(Page).ToHaveURLAsync("/c/test/groups?state=Empty");
        await Expect(Page.Locator(".live-grid a.name")).ToHaveTextAsync(["reports"]);
        await Expect(State).ToHaveValueAsync("Empty (1)");

        await Page.ClickAsync("[data-go=g]");
        await Expect(State).ToHaveValueAsync("All states");
    }

    [Fact]
    public async Task A_long_list_is_searched()
    {
        await Page.OpenAsync("/c/test/reset?group=reports&to=Group");
        var group = Page.GetByLabel("Group", new() { Exact = true });
        await Expect(group).ToHaveValueAsync("Choose a group");

        await group.ClickAsync();
        await Expect(Page.GetByRole(AriaRole.Option)).ToHaveCountAsync(100);
        await Expect(Page.GetByText("Type to find the others.")).ToBeVisibleAsync();
        await group.FillAsync("app-499");
        await Page.GetByRole(AriaRole.Option, new() { Name = "app-499" }).ClickAsync();

        await Expect(Page).ToHaveURLAsync(new Regex("at=app-499$"));
        await Expect(group).ToHaveValueAsync("app-499");
    }

    [Fact]
    public async Task A_fully_typed_option_is_selected_when_the_user_leaves_the_field()
    {
        await Page.OpenAsync("/c/test/reset?group=reports&to=Group");
        var group = Page.GetByLabel("Group", new() { Exact = true });

        await group.ClickAsync();
        await group.FillAsync("app-49");
        await Expect(Page.GetByRole(AriaRole.Option)).ToHaveCountAsync(11);
        await Page.ClickAsync("h1");

        await Expect(Page).ToHaveURLAsync(new Regex("at=app-49$"));
        await Expect(group).ToHaveValueAsync("app-49");
    }

    [Fact]
    public async Task Keys_typed_into_a_select_are_not_shortcuts()
    {
        await Page.OpenAsync("/c/test/groups");
        await State.FocusAsync();

        await Page.Keyboard.PressAsync("/");

        await Expect(State).ToBeFocusedAsync();
    }

    [Fact]
    public async Task A_date_keeps_every_key()
    {
        await Page.OpenAsync("/c/test/reset?group=reports&to=Time&at=2020-01-01T10:00:00");

        await Page.Locator("#reset-at").PressSequentiallyAsync("12242026", new() { Delay = 70 });

        await Expect(Page).ToHaveURLAsync(new Regex("at=2026-12-24T10"));
        await Expect(Page.Locator("#reset-at")).ToHaveValueAsync(new Regex("^2026-12-24T10:00"));
    }

    [Fact]
    public async Task A_text_field_keeps_keys_typed_before_its_earlier_value_returns()
    {
        await Page.OpenAsync("/c/test/reset?group=reports&to=Offset");

        await Page.Locator("#reset-at").PressSequentiallyAsync("1\n2345678901\n", new() { Delay = 70 });

        await Expect(Page).ToHaveURLAsync(new Regex("at=12345678901$"));
        await Expect(Page.Locator("#reset-at")).ToHaveValueAsync("12345678901");
    }
}
