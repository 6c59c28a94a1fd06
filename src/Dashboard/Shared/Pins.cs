using Microsoft.JSInterop;

namespace Platform.Dashboard.Shared;

/// <summary>The topics and groups that the person in front of a browser has pinned. They are kept there, for each cluster apart.</summary>
public sealed class Pins(IJSRuntime browser)
{
    private HashSet<string> _all = new(StringComparer.Ordinal);

    /// <summary>Raised when the browser has reported pins. They arrive after the first render of a page.</summary>
    internal event Action? Loaded;

    /// <summary>True for what is pinned.</summary>
    /// <param name="kind">What it is, such as <c>topic</c>.</param>
    /// <param name="name">Its name.</param>
    public bool Has(string kind, string name) => _all.Count > 0 && _all.Contains(Key(kind, name));

    /// <summary>Reads what the browser keeps.</summary>
    public async Task LoadAsync()
    {
        Take(await browser.TryInvokeAsync<string[]>("platform.pins"));
        if (_all.Count > 0)
            Loaded?.Invoke();
    }

    /// <summary>Pins something, or lets it go.</summary>
    public async Task ToggleAsync(string kind, string name) =>
        Take(await browser.TryInvokeAsync<string[]>("platform.togglePin", Key(kind, name)));

    private static string Key(string kind, string name) => $"{kind}/{name}";

    private void Take(string[]? pins) => _all = new HashSet<string>(pins ?? [.. _all], StringComparer.Ordinal);
}
