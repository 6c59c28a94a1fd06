using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Actions;

/// <summary>A destructive action, to be confirmed by typing its name.</summary>
/// <param name="Title">What will be done, such as "Delete topic". The button says the same.</param>
/// <param name="Name">What has to be typed.</param>
/// <param name="Act">Does it. Returns what went wrong, or null.</param>
public sealed record Confirmation(string Title, string Name, Func<Task<string?>> Act)
{
    /// <summary>What will be lost, in figures of the moment; asked again each second.</summary>
    public Func<ClusterSnapshot?, IReadOnlyList<string>> Losses { get; init; } = _ => [];

    /// <summary>What else to know.</summary>
    public string Warning { get; init; } = "This cannot be undone.";

    /// <summary>What is said when it is done.</summary>
    public string Done { get; init; } = "Done.";

    /// <summary>A variant of the action that a checkbox with this label selects; null if there is none.</summary>
    public (string Label, Confirmation Variant)? Alternative { get; init; }
}
