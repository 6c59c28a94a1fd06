using Microsoft.Playwright;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>Operates MudBlazor's selects, which are not native elements.</summary>
internal static class Selects
{
    /// <summary>The select with this label. Its text is the selected option.</summary>
    public static ILocator Select(this IPage page, string label) => page.GetByRole(AriaRole.Combobox, new() { Name = label, Exact = true });

    /// <summary>Opens the select with this label and clicks an option.</summary>
    public static async Task ChooseAsync(this IPage page, string label, string option)
    {
        await page.Select(label).ClickAsync();
        await page.GetByRole(AriaRole.Option, new() { Name = option, Exact = true }).ClickAsync();
    }
}
