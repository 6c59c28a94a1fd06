using System.Text.Json.Serialization;
using Platform.Api.SchemaRegistry.Compatibility;

namespace Platform.Api.SchemaRegistry.Subjects;

/// <summary>Outcome of a check; the messages are there when the client asked for verbose=true.</summary>
internal sealed record CompatibilityCheckResponse(
    [property: JsonPropertyName("is_compatible")] bool IsCompatible, IReadOnlyList<string>? Messages,
    IReadOnlyList<CompatibilityReason>? Reasons = null);

/// <summary>A reason in fields: what, where, why, and what may be done.</summary>
/// <param name="ErrorType">Name of the reason.</param>
/// <param name="Pointer">Place in the schema.</param>
/// <param name="Explanation">A sentence.</param>
/// <param name="Fix">What the author of the new schema may do.</param>
/// <param name="Version">The earlier version that does not fit.</param>
/// <param name="Direction">BACKWARD when the new schema cannot read, FORWARD when the old one cannot.</param>
internal sealed record CompatibilityReason(
    string ErrorType, string Pointer, string Explanation, string Fix, int Version, string Direction)
{
    public static CompatibilityReason From(CompatibilityProblem problem) => new(
        problem.Reason?.ErrorType ?? "SCHEMA_TYPE_CHANGED", problem.Reason?.Pointer ?? "", problem.Explanation,
        problem.Reason?.Fix ?? "Keep the schema type, or register under another subject.", problem.Version,
        problem.IsForward ? "FORWARD" : "BACKWARD");
}

/// <summary>How a version differs from another: what each cannot read of the other.</summary>
internal sealed record SchemaDiffResponse(
    string Subject, int From, int To,
    [property: JsonPropertyName("is_backward_compatible")] bool IsBackwardCompatible,
    [property: JsonPropertyName("is_forward_compatible")] bool IsForwardCompatible,
    IReadOnlyList<CompatibilityReason> Reasons);
