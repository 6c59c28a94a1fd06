namespace Platform.Dashboard.Features.Schemas;

/// <summary>How much a new version may differ from those before it.</summary>
/// <param name="Name">As registries call it.</param>
/// <param name="Meaning">What it allows, and who is to be upgraded first.</param>
internal sealed record CompatibilityLevel(string Name, string Meaning)
{
    public static IReadOnlyList<CompatibilityLevel> All { get; } =
    [
        new("BACKWARD", "Consumers with the new schema can read data written with the previous version. Upgrade consumers first."),
        new("BACKWARD_TRANSITIVE", "Consumers with the new schema can read data written with any earlier version. Upgrade consumers first."),
        new("FORWARD", "Consumers with the previous version can read data written with the new schema. Upgrade producers first."),
        new("FORWARD_TRANSITIVE", "Consumers with any earlier version can read data written with the new schema. Upgrade producers first."),
        new("FULL", "The new schema is backward and forward compatible with the previous version. Upgrade in any order."),
        new("FULL_TRANSITIVE", "The new schema is backward and forward compatible with all earlier versions. Upgrade in any order."),
        new("NONE", "Compatibility checks are disabled. A new version may break consumers and producers."),
    ];

    public static string MeaningOf(string? name) => All.FirstOrDefault(level => level.Name == name)?.Meaning ?? "";
}
