using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;

namespace Platform.Dashboard.Shared;

/// <summary>
/// Changes the query in the browser's address. The browser makes the change, because the address that the server knows is a round trip
/// old: a choice built on it would undo the one before, or bring somebody back to a page that they have just left.
/// </summary>
internal sealed class PageAddress(NavigationManager navigation, IJSRuntime browser)
{
    /// <summary>Sets one parameter, or takes it out when it is empty.</summary>
    public void Set(string name, string? value) => Set(new Dictionary<string, object?> { [name] = value });

    /// <summary>The same for several at once.</summary>
    /// <param name="changes">Values by name.</param>
    /// <param name="addsToHistory">True when the back button undoes it.</param>
    public void Set(Dictionary<string, object?> changes, bool addsToHistory = false) => _ = SendAsync(changes, addsToHistory);

    private Task SendAsync(Dictionary<string, object?> changes, bool addsToHistory) =>
        browser.TryInvokeVoidAsync("platform.setQuery", navigation.Uri, changes, addsToHistory);
}
