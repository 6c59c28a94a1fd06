using Platform.Serialization.Languages;

namespace Platform.Api.SchemaRegistry.Compatibility;

/// <summary>
/// A level and a policy that do not go together. Nobody can set them so, but a subject may get one of them from further out
/// later; then no schema fits.
/// </summary>
internal sealed record PolicyConflict(CompatibilityLevel Level, CompatibilityPolicy Policy) : IIncompatibility
{
    public string ErrorType => "POLICY_CONFLICTS_WITH_LEVEL";

    public string Pointer => "";

    public string Fix => "Set compatibilityLevel to BACKWARD, FULL or one of their transitive forms, or set compatibilityPolicy to STRICT or LENIENT.";

    /// <summary>The conflict in some rules, or null.</summary>
    public static PolicyConflict? In(CompatibilityRules rules) =>
        rules.Level.Allows(rules.Policy) ? null : new PolicyConflict(rules.Level, rules.Policy);

    public string Explain(string reader, string writer) =>
        $"The compatibilityPolicy {Policy} cannot be combined with the compatibilityLevel {Level}, because tables require backward compatibility";

    public string Describe(string reader, string writer) =>
        $"{{errorType:\"{ErrorType}\", description:\"{Explain(reader, writer)}\"}}";
}
