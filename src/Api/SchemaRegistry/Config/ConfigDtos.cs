using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Config;

/// <summary>
/// Settings to change: what is absent stays, what is null is cleared. Requests say compatibility, answers
/// compatibilityLevel; both are taken.
/// </summary>
internal sealed record ConfigRequest(
    string? Compatibility = null, string? Alias = null, string? AliasForDeks = null, bool? Normalize = null,
    bool? ValidateFields = null, bool? ValidateNewSchemas = null, bool? ValidateRules = null,
    string? CompatibilityPolicy = null, string? CompatibilityGroup = null, SchemaMetadata? DefaultMetadata = null,
    SchemaMetadata? OverrideMetadata = null, RuleSet? DefaultRuleSet = null, RuleSet? OverrideRuleSet = null);

/// <summary>Mode of a subject or of all, in requests and answers.</summary>
internal sealed record ModeBody(string? Mode);
