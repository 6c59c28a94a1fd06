using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Exporters;

/// <summary>What is done at the destination. Everything may be done again.</summary>
internal enum ExportAction
{
    /// <summary>The version is there, and not deleted.</summary>
    Put,

    /// <summary>The version is there, be it deleted or not.</summary>
    Ensure,

    /// <summary>The version is deleted softly.</summary>
    DeleteVersion,

    /// <summary>All versions are deleted softly.</summary>
    DeleteSubject,

    /// <summary>The subject has these settings.</summary>
    PutConfig,

    /// <summary>The subject has no settings of its own.</summary>
    DeleteConfig,
}

/// <summary>One thing to do at the destination.</summary>
/// <param name="Action">What.</param>
/// <param name="Subject">The subject as it is called there.</param>
/// <param name="Version">The version, where one is meant.</param>
internal sealed record ExportStep(ExportAction Action, string Subject, int Version = 0)
{
    public RegisterSchemaRequest? Schema { get; init; }

    public RegistryConfig? Config { get; init; }
}

/// <summary>What comes next.</summary>
/// <param name="NextOffset">Where the copier stands when it is done.</param>
/// <param name="Steps">To be done in order; none when everything is copied.</param>
internal sealed record ExportPlan(long NextOffset, IReadOnlyList<ExportStep> Steps);

/// <summary>
/// Decides what a destination needs next. Follows the order in which things were changed last, and sends them as they are now, so
/// that a copier that was away sends no history that nobody needs, and one that begins again repeats what it has done.
/// </summary>
internal sealed class ExportPlanner(SchemaStore store, ChangeIndex changes, ExportScope scope)
{
    private const int PageSize = 100;

    /// <summary>What is to be done for the first change from an offset on that matters to the destination.</summary>
    public ExportPlan Next(long from)
    {
        while (true)
        {
            var page = changes.From(from, PageSize);
            foreach (var (offset, change) in page)
            {
                from = offset + 1;
                if (Steps(change) is { Count: > 0 } steps)
                    return new ExportPlan(from, steps);
            }
            if (page.Count < PageSize)
                return new ExportPlan(from, []);
        }
    }

    private List<ExportStep> Steps(ChangeKey change) => change.Type switch
    {
        SchemaKeyTypes.Schema => OfVersion(change.Subject, change.Version),
        SchemaKeyTypes.Config => OfConfig(change.Subject),
        _ => OfDeletion(change.Subject),
    };

    private List<ExportStep> OfVersion(string subject, int version)
    {
        var schema = store.Find(subject, version);
        // What is gone for good is deleted softly there: data that was written with it may live on at the destination.
        if (schema is null)
            return scope.Includes(subject) ? [new(ExportAction.DeleteVersion, scope.Target(subject), version)] : [];
        if (!IsWanted(schema))
            return [];
        var steps = new List<ExportStep>();
        AddReferences(schema, [], steps);
        if (!schema.Deleted)
            return [.. steps, Bring(ExportAction.Put, schema)];
        return [.. steps, Bring(ExportAction.Ensure, schema), Delete(schema)];
    }

    private List<ExportStep> OfConfig(string subject)
    {
        if (SubjectNames.IsNameless(subject) || !scope.Includes(subject))
            return [];
        var target = scope.Target(subject);
        return store.ConfigOf(subject) is { } config
            ? [new(ExportAction.PutConfig, target) { Config = Moved(config) }]
            : [new(ExportAction.DeleteConfig, target)];
    }

    // An alias would lead what is still to come to another subject, so it stays behind.
    private RegistryConfig Moved(RegistryConfig config) => config with
    {
        Alias = null,
        AliasForDeks = null,
        DefaultRuleSet = scope.Target(config.DefaultRuleSet),
        OverrideRuleSet = scope.Target(config.OverrideRuleSet),
    };

    // Of a whole subject. It may have got new versions since.
    private List<ExportStep> OfDeletion(string subject)
    {
        var versions = store.Versions(subject, Visibility.LiveAndDeleted);
        return scope.Includes(subject) && versions.All(schema => schema.Deleted)
            ? [new(ExportAction.DeleteSubject, scope.Target(subject))]
            : [.. versions.Where(schema => schema.Deleted && IsWanted(schema)).Select(Delete)];
    }

    // Also what others refer to that are asked for: they could not be read without it.
    private bool IsWanted(StoredSchema schema)
    {
        var seen = new HashSet<(string, int)>();
        var open = new Stack<StoredSchema>([schema]);
        while (open.TryPop(out var next))
        {
            if (scope.Includes(next.Subject))
                return true;
            if (!seen.Add((next.Subject, next.Version)))
                continue;
            foreach (var referrer in store.ReferencedBy(next.Subject, next.Version, Visibility.LiveAndDeleted))
                open.Push(referrer);
        }
        return false;
    }

    // Depth first. Their own turn may have come long ago, when nobody wanted them, or come later, because they were deleted since.
    private void AddReferences(StoredSchema schema, HashSet<(string, int)> seen, List<ExportStep> into)
    {
        var context = SubjectNames.ContextOf(schema.Subject);
        foreach (var reference in schema.References)
        {
            var referred = store.Find(SubjectNames.Qualify(context, reference.Subject), reference.Version);
            if (referred is null || !seen.Add((referred.Subject, referred.Version)))
                continue;
            AddReferences(referred, seen, into);
            into.Add(Bring(ExportAction.Ensure, referred));
        }
    }

    private ExportStep Delete(StoredSchema schema) =>
        new(ExportAction.DeleteVersion, scope.Target(schema.Subject), schema.Version);

    private ExportStep Bring(ExportAction action, StoredSchema schema) =>
        new(action, scope.Target(schema.Subject), schema.Version)
        {
            Schema = new RegisterSchemaRequest(schema.Text, schema.SchemaType,
                schema.References.Count == 0 ? null : [.. schema.References.Select(scope.Target)],
                schema.Metadata, scope.Target(schema.Rules), schema.Version, schema.Id),
        };
}
