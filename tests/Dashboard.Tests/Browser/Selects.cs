using Microsoft.Playwright;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>Operates MudBlazor's selects, which are not native elements.</summary>
internal static class Selects
{
    /// <summary>Opens the select with this label and clicks an option.</summary>
    public static async Task ChooseAsync(this IPage page, string label, string option)
    {
        await Select(page, label).ClickAsync();
        await page.GetByRole(AriaRole.Option, new() { Name = option, Exact = true }).ClickAsync();
    }

    /// <summary>Waits until the select shows an option, given as text or /pattern/. MudBlazor renders it either as an input or as a div.</summary>
    public static Task ExpectChosenAsync(this IPage page, string label, string option) =>
        Assertions.Expect(Select(page, label)).ToMatchAriaSnapshotAsync($"- combobox \"{label}\": {option}");

    private static ILocator Select(IPage page, string label) => page.GetByRole(AriaRole.Combobox, new() { Name = label, Exact = true });
}
