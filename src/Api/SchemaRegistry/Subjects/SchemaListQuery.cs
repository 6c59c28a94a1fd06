using Microsoft.AspNetCore.Mvc;
using Platform.Api.SchemaRegistry.Associations;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Subjects;

/// <summary>Which versions of which subjects a list shows, and what it says of them.</summary>
internal sealed class SchemaListQuery
{
    /// <summary>Stands among the lifecycles for subjects that are bound to nothing.</summary>
    private const string Unbound = "NONE";

    [FromQuery(Name = "subjectPrefix")]
    public string? SubjectPrefix { get; init; }

    /// <summary>Also subjects that have an alias with the prefix; every schema then names the aliases of its subject.</summary>
    [FromQuery(Name = "aliases")]
    public bool? Aliases { get; init; }

    [FromQuery(Name = "deleted")]
    public bool? Deleted { get; init; }

    [FromQuery(Name = "latestOnly")]
    public bool? LatestOnly { get; init; }

    /// <summary>Only schemas with a rule of this type.</summary>
    [FromQuery(Name = "ruleType")]
    public string? RuleType { get; init; }

    /// <summary>Only subjects that are bound to a resource of this type: topic.</summary>
    [FromQuery(Name = "resourceType")]
    public string? ResourceType { get; init; }

    /// <summary>Only subjects that are bound as these: key, value.</summary>
    [FromQuery(Name = "associationType")]
    public string[]? AssociationTypes { get; init; }

    /// <summary>Only subjects that are bound so: STRONG, WEAK, or NONE for those that are not bound.</summary>
    [FromQuery(Name = "lifecycle")]
    public string[]? Lifecycles { get; init; }

    [FromQuery(Name = "offset")]
    public int? Offset { get; init; }

    [FromQuery(Name = "limit")]
    public int? Limit { get; init; }

    private bool AsksForAssociations => !string.IsNullOrEmpty(ResourceType) || AssociationTypes is { Length: > 0 }
        || Lifecycles is { Length: > 0 };

    /// <summary>The page of the list. Throws 42212 for a lifecycle that is none.</summary>
    public IReadOnlyList<SubjectSchemaResponse> Run(RegistryReader registry, AssociationStore associations)
    {
        var aliases = Aliases == true ? AliasesBySubject(registry) : [];
        var hasPrefix = SubjectFilter.From(SubjectPrefix);
        IEnumerable<StoredSchema> schemas = registry.Store.All(
            VisibilityRules.From(Deleted), subject => hasPrefix(subject) || aliases.ContainsKey(subject));
        if (LatestOnly == true)
            schemas = schemas.GroupBy(schema => schema.Subject, StringComparer.Ordinal).Select(versions => versions.Last());
        if (!string.IsNullOrEmpty(RuleType))
            schemas = schemas.Where(schema => schema.Rules?.All.Any(rule => rule.Type == RuleType) == true);
        var bound = AsksForAssociations ? BySubject(associations) : null;
        if (bound is not null)
            schemas = schemas.Where(schema => IsWanted(bound[schema.Subject]));
        return [.. Paging.Page(schemas, Offset, Limit).Select(schema => SubjectSchemaResponse.From(schema) with
        {
            Aliases = aliases.GetValueOrDefault(schema.Subject),
            Associations = bound?[schema.Subject].ToList() is { Count: > 0 } shown ? shown : null,
        })];
    }

    private Dictionary<string, List<string>> AliasesBySubject(RegistryReader registry)
    {
        var hasPrefix = SubjectFilter.From(SubjectPrefix);
        return registry.Store.Settings().Configs
            .Where(config => !string.IsNullOrEmpty(config.Value.Alias) && hasPrefix(config.Key))
            .GroupBy(config => registry.Resolve(config.Key), config => config.Key, StringComparer.Ordinal)
            .ToDictionary(one => one.Key, one => one.ToList(), StringComparer.Ordinal);
    }

    private ILookup<string, Association> BySubject(AssociationStore associations)
    {
        if (Lifecycles?.FirstOrDefault(one => !Is(one, Unbound) && !Is(one, Association.Strong) && !Is(one, Association.Weak))
            is { } unknown)
            throw AssociationProblems.Invalid($"lifecycle '{unknown}': use STRONG, WEAK or NONE.");
        var filter = new AssociationFilter(
            string.IsNullOrEmpty(ResourceType) ? null : ResourceType, AssociationTypes ?? [], Lifecycle: null);
        return associations.Where(filter.Shows).ToLookup(one => one.Subject, StringComparer.Ordinal);
    }

    private bool IsWanted(IEnumerable<Association> bound) => Lifecycles is not { Length: > 0 } ? bound.Any()
        : bound.Any() ? bound.Any(one => Lifecycles.Any(lifecycle => Is(lifecycle, one.Lifecycle)))
        : Lifecycles.Any(lifecycle => Is(lifecycle, Unbound));

    private static bool Is(string text, string lifecycle) =>
        string.Equals(text, lifecycle, StringComparison.OrdinalIgnoreCase);
}
