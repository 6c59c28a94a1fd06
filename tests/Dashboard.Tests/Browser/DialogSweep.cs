using Microsoft.Playwright;
using Xunit.Sdk;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>Clicks each action of a page, and checks the dialog or menu that it opens with axe-core.</summary>
/// <param name="page">The browser.</param>
/// <param name="inputs">Fills the form of an action with valid values, so that its plan can be checked too.</param>
internal sealed class DialogSweep(IPage page, IReadOnlyDictionary<string, Func<Task>> inputs)
{
    private const string Dialog = ".mud-dialog";
    private const string Menu = ".mud-popover-open";
    private const string Actions = "main button.mud-button-root:not([type=submit]):enabled:visible";
    private const string MenuItems = $"{Menu} .mud-menu-item:not(.mud-disabled, [aria-disabled=true], a)";

    // An action that opens no dialog shows nothing to wait for. So the test counts the events that the server has not
    // finished handling. The handler of a dialog's button finishes only after it has shown the dialog.
    private const string CountPendingEvents = """
        () => {
          const { prototype } = DotNet.DotNetObject;
          const invoke = prototype.invokeMethodAsync;
          window.pendingEvents = 0;
          prototype.invokeMethodAsync = function (method, ...values) {
            const result = invoke.call(this, method, ...values);
            if (method === "DispatchEventAsync") {
              pendingEvents++;
              result.finally(() => pendingEvents--);
            }
            return result;
          };
        }
        """;

    private const string LabelOf = "all => all.map(one => one.ariaLabel ?? one.textContent.trim())";

    private readonly HashSet<string> _clicked = [];

    /// <summary>The labels of the actions that have opened a dialog.</summary>
    public List<string> Opened { get; } = [];

    /// <summary>The labels of the actions whose dialog has shown a plan.</summary>
    public List<string> Planned { get; } = [];

    public List<string> Violations { get; } = [];

    public async Task StartAsync(string path)
    {
        await page.OpenAsync(path);
        await page.EvaluateAsync(CountPendingEvents);
    }

    /// <summary>Tries the actions of a page that no earlier page of the same section had.</summary>
    public async Task VisitAsync(string path, string section)
    {
        await NavigateAsync(path);
        // After a failed sampling round, the server ignores clicks before the browser shows the buttons as disabled.
        _clicked.ExceptWith(await ClickActionsAsync(path, section));
        await ClickActionsAsync(path, section);
    }

    /// <summary>Checks the dialog of a button outside of the page's content.</summary>
    public async Task VisitButtonAsync(string selector)
    {
        await ClickAsync(page.Locator(selector));
        await page.Locator(Dialog).WaitForAsync();
        await CheckDialogAsync(selector);
    }

    /// <summary>Checks the drawer that a URL opens.</summary>
    public async Task VisitDrawerAsync(string path, string content)
    {
        await NavigateAsync(path);
        await page.Locator($".side-drawer {content}").First.WaitForAsync();
        await CheckAsync(path, ".side-drawer.mud-drawer--open");
    }

    /// <summary>Returns the actions that have neither opened anything nor left the page.</summary>
    private async Task<List<string>> ClickActionsAsync(string path, string section)
    {
        var address = page.Url;
        var withoutEffect = new List<string>();
        while (await ClickNextAsync(Actions, section) is { } label)
        {
            if (await page.Locator(Dialog).CountAsync() > 0)
                await CheckDialogAsync(label);
            else if (await page.Locator(Menu).CountAsync() > 0)
                await VisitMenuAsync(label, section);
            else if (page.Url == address)
                withoutEffect.Add($"{section} {label}");
            if (page.Url != address)
                await NavigateAsync(path);
        }
        return withoutEffect;
    }

    private async Task VisitMenuAsync(string label, string section)
    {
        await CheckAsync(label, Menu);
        while (await ClickNextAsync(MenuItems, section) is { } item)
        {
            await CheckDialogAsync(item);
            await ClickAsync(page.Locator(Actions).Filter(new() { HasText = label }).First);
        }
        await page.Locator(".mud-overlay").Last.DispatchEventAsync("click");
        await Expect(page.Locator(Menu)).ToHaveCountAsync(0);
    }

    // Without a reload, the browser keeps axe-core and its connection.
    private async Task NavigateAsync(string path)
    {
        await page.EvaluateAsync("path => Blazor.navigateTo(path)", path);
        await Expect(page.Locator(".skip-link")).ToHaveAttributeAsync("href", $"{new Uri(new(page.Url), path)}#main");
        await Expect(page.Locator("main :is(.skeleton, [data-progress])")).ToHaveCountAsync(0);
    }

    private async Task<string?> ClickNextAsync(string selector, string section)
    {
        var labels = await page.Locator(selector).EvaluateAllAsync<string[]>(LabelOf);
        var index = Array.FindIndex(labels, label => _clicked.Add($"{section} {label}"));
        if (index < 0)
            return null;
        await ClickAsync(page.Locator(selector).Nth(index));
        return labels[index];
    }

    private async Task ClickAsync(ILocator action)
    {
        await action.DispatchEventAsync("click");
        await page.WaitForFunctionAsync($"() => pendingEvents === 0 || document.querySelector('{Dialog}')");
    }

    private async Task CheckDialogAsync(string label)
    {
        if (await page.Locator(Dialog).CountAsync() == 0)
            return;
        Opened.Add(label);
        await CheckStepAsync(label);
        if (inputs.TryGetValue(label, out var fill))
        {
            await fill();
            await page.ReviewAsync("");
            await CheckStepAsync(label);
        }
        await page.Locator(Dialog).PressAsync("Escape");
        await Expect(page.Locator(Dialog)).ToHaveCountAsync(0);
    }

    // A form without fields requests its plan when it opens.
    private async Task CheckStepAsync(string label)
    {
        await Expect(page.Locator("#change-form > [role=status]")).ToHaveCountAsync(0);
        if (await page.Locator("[data-plan]").CountAsync() > 0)
            Planned.Add(label);
        await CheckAsync(label, Dialog);
    }

    private async Task CheckAsync(string label, string selector)
    {
        try
        {
            await page.AssertUsableAsync(within: selector);
        }
        catch (XunitException violation)
        {
            Violations.Add($"{label}: {violation.Message}");
        }
        await page.SetViewportSizeAsync(1440, 900);
        await Expect(page.Locator(".menu.mud-drawer--open")).ToBeAttachedAsync();
    }
}
