using System.Text.Json.Serialization;
using Platform.Api.SchemaRegistry.Compatibility;

namespace Platform.Api.SchemaRegistry.Subjects;

/// <summary>The result of a compatibility check. The messages are present only with verbose=true.</summary>
internal sealed record CompatibilityCheckResponse(
    [property: JsonPropertyName("is_compatible")] bool IsCompatible, IReadOnlyList<string>? Messages,
    IReadOnlyList<CompatibilityReason>? Reasons = null);

/// <summary>An incompatibility, with its type, location, explanation and remedy.</summary>
/// <param name="ErrorType">The type of the incompatibility.</param>
/// <param name="Pointer">The location in the schema.</param>
/// <param name="Explanation">A description of the incompatibility.</param>
/// <param name="Fix">A suggested change to the new schema.</param>
/// <param name="Version">The earlier version that is incompatible.</param>
/// <param name="Direction">BACKWARD if the new schema cannot read old data, and FORWARD if the old schema cannot read new data.</param>
internal sealed record CompatibilityReason(
    string ErrorType, string Pointer, string Explanation, string Fix, int Version, string Direction)
{
    public static CompatibilityReason From(CompatibilityProblem problem) => new(
        problem.Reason?.ErrorType ?? "SCHEMA_TYPE_CHANGED", problem.Reason?.Pointer ?? "", problem.Explanation,
        problem.Reason?.Fix ?? "Keep the schema type, or register under another subject.", problem.Version,
        problem.IsForward ? "FORWARD" : "BACKWARD");
}

/// <summary>The incompatibilities between two versions, in both directions.</summary>
internal sealed record SchemaDiffResponse(
    string Subject, int From, int To,
    [property: JsonPropertyName("is_backward_compatible")] bool IsBackwardCompatible,
    [property: JsonPropertyName("is_forward_compatible")] bool IsForwardCompatible,
    IReadOnlyList<CompatibilityReason> Reasons);
