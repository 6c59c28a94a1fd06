using Platform.Api.SchemaRegistry.Storage;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Config;

/// <summary>The configs to change. An absent field is unchanged, and null clears it. compatibilityLevel is accepted as an alias of compatibility.</summary>
internal sealed record ConfigRequest(
    string? Compatibility = null, string? Alias = null, string? AliasForDeks = null, bool? Normalize = null,
    bool? ValidateFields = null, bool? ValidateNewSchemas = null, bool? ValidateRules = null,
    string? CompatibilityPolicy = null, string? CompatibilityGroup = null, SchemaMetadata? DefaultMetadata = null,
    SchemaMetadata? OverrideMetadata = null, RuleSet? DefaultRuleSet = null, RuleSet? OverrideRuleSet = null)
{
    public static ConfigRequest From(RegistryConfig config) => new(
        config.CompatibilityLevel, config.Alias, config.AliasForDeks, config.Normalize, config.ValidateFields, config.ValidateNewSchemas,
        config.ValidateRules, config.CompatibilityPolicy, config.CompatibilityGroup, config.DefaultMetadata, config.OverrideMetadata,
        config.DefaultRuleSet, config.OverrideRuleSet);
}

/// <summary>The mode of a subject, or the global mode.</summary>
internal sealed record ModeBody(string? Mode);
