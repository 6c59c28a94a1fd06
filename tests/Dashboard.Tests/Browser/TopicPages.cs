using Microsoft.Playwright;

namespace Platform.Dashboard.Tests.Browser;

internal static class TopicPages
{
    /// <summary>Opens the Actions menu of a topic page and clicks an item.</summary>
    public static async Task ClickActionAsync(this IPage page, string action)
    {
        await page.GetByRole(AriaRole.Button, new() { Name = "Actions", Exact = true }).ClickAsync();
        await page.GetByRole(AriaRole.Menuitem, new() { Name = action, Exact = true }).ClickAsync();
    }
}
