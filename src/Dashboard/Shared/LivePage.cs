using Microsoft.AspNetCore.Components;

namespace Platform.Dashboard.Shared;

/// <summary>A page of a cluster, below its address. All that a person has chosen on it is in its address.</summary>
public abstract class LivePage : LiveComponent
{
    [Inject]
    private protected NavigationManager Navigation { get; set; } = default!;

    [Inject]
    private PageAddress Address { get; set; } = default!;

    /// <summary>Puts a choice into the address, or takes it out when it is empty. A list begins at its first page again.</summary>
    protected void Choose(string name, string? value) => Choose((name, value));

    /// <summary>The same for what is on or off.</summary>
    protected void Choose(string name, bool isOn) => Choose((name, isOn ? "1" : null));

    /// <summary>The same for several at once.</summary>
    protected void Choose(params ReadOnlySpan<(string Name, string? Value)> choices)
    {
        var query = new Dictionary<string, object?> { ["page"] = null };
        foreach (var (name, value) in choices)
            query[name] = value;
        Address.Set(query);
    }
}
