using Platform.Api.SchemaRegistry.Registration;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Subjects;

/// <summary>Works out the registration that a change of tags, metadata and rules amounts to.</summary>
internal static class TagChanges
{
    // The result always says its version in its metadata, so that it differs from the schema before.
    public static RegisterSchemaRequest Apply(StoredSchema schema, ModifyTagsRequest change) => new(
        schema.Text, schema.SchemaType, schema.References,
        SchemaMetadata.WithVersion(change.Metadata?.OrNull() ?? schema.Metadata, change.NewVersion ?? 0),
        Rules(schema, change), change.NewVersion, SchemaTagsToAdd: change.TagsToAdd,
        SchemaTagsToRemove: change.TagsToRemove);

    private static RuleSet? Rules(StoredSchema schema, ModifyTagsRequest change)
    {
        var rules = RuleSet.Merge(change.RuleSet ?? schema.Rules, change.RulesToMerge);
        if (rules is null || change.RulesToRemove is not { Count: > 0 } removed)
            return rules;
        return rules with
        {
            MigrationRules = Without(rules.MigrationRules, removed),
            DomainRules = Without(rules.DomainRules, removed),
            EncodingRules = Without(rules.EncodingRules, removed),
        };
    }

    private static IReadOnlyList<Rule>? Without(IReadOnlyList<Rule>? rules, IReadOnlyList<string> removed) =>
        rules?.Where(rule => !removed.Contains(rule.Name)).ToList();
}
