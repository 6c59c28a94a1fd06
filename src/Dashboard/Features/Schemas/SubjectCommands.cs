using Platform.Serialization.Registry;

namespace Platform.Dashboard.Features.Schemas;

/// <summary>What the pages ask of the registry, and change there.</summary>
internal static class SubjectCommands
{
    /// <summary>All subjects. Deleted ones are those that only a list with them has.</summary>
    public static async Task<(SubjectList? Answer, string? Error)> ListAsync(this SchemaCommands commands, bool withDeleted)
    {
        var rows = new Dictionary<string, SubjectRow>();
        var (level, error) = await commands.AskAsync("list the schemas", (registry, cancellation) => registry.GetCompatibilityLevelAsync(null, cancellation));
        error ??= await AddAsync(commands, rows, deleted: false);
        if (withDeleted)
            error ??= await AddAsync(commands, rows, deleted: true);
        return error is not null ? (null, error)
            : (new SubjectList([.. rows.Values.OrderBy(row => row.Name, StringComparer.OrdinalIgnoreCase)], level ?? SubjectDetails.UsualLevel), null);
    }

    /// <summary>A subject; neither an answer nor an error when there is none.</summary>
    public static Task<(SubjectDetails? Answer, string? Error)> SubjectAsync(this SchemaCommands commands, string subject) =>
        commands.AskAsync<SubjectDetails?>($"read the subject {subject}", async (registry, cancellation) =>
        {
            var (all, live) = (VersionsAsync(registry, subject, deleted: true, cancellation), VersionsAsync(registry, subject, deleted: false, cancellation));
            var (own, common) = (registry.GetCompatibilityLevelAsync(subject, cancellation), registry.GetCompatibilityLevelAsync(null, cancellation));
            await Task.WhenAll(all, live, own, common);
            return (await all).Count == 0 ? null
                : new SubjectDetails(subject, await all, (await all).Except(await live).ToHashSet(), await own, await common ?? SubjectDetails.UsualLevel);
        });

    public static Task<(RegistrySchema? Answer, string? Error)> VersionAsync(this SchemaCommands commands, string subject, int version) =>
        commands.AskAsync($"read version {version}", (registry, cancellation) => registry.GetSchemaAsync(subject, version, includeDeleted: true, cancellation));

    public static Task<(IReadOnlyList<SubjectVersion>? Answer, string? Error)> ReferrersAsync(this SchemaCommands commands, string subject, int version) =>
        commands.AskAsync("list referencing schemas", (registry, cancellation) => registry.ListReferrersAsync(subject, version, cancellation));

    /// <summary>The version that a next one is made from, and the level that this one must keep; null when there is no version yet.</summary>
    public static Task<((RegistrySchema? Newest, string? Level) Answer, string? Error)> NewestAsync(this SchemaCommands commands, string subject) =>
        commands.AskAsync<(RegistrySchema?, string?)>("read the latest version", async (registry, cancellation) =>
        {
            var level = await registry.GetCompatibilityLevelAsync(subject, cancellation)
                ?? await registry.GetCompatibilityLevelAsync(null, cancellation) ?? SubjectDetails.UsualLevel;
            return await VersionsAsync(registry, subject, deleted: false, cancellation) is [.., var latest]
                ? (await registry.GetSchemaAsync(subject, latest, includeDeleted: true, cancellation), level) : (null, level);
        });

    /// <summary>Has the registry say whether a schema could be saved.</summary>
    public static Task<(SchemaCheck? Answer, string? Error)> CheckAsync(this SchemaCommands commands, string subject, SchemaDraft draft) =>
        commands.AskAsync("check the schema", async (registry, cancellation) =>
        {
            try
            {
                return SchemaCheck.From(await registry.CheckCompatibilityAsync(subject, draft, null, cancellation));
            }
            catch (RegistryException failure) when (SchemaCheck.From(failure) is not null)
            {
                return SchemaCheck.From(failure)!;
            }
        });

    public static Task<string?> RegisterAsync(this SchemaCommands commands, string subject, SchemaDraft draft) =>
        commands.ChangeAsync(subject, "save the schema", (registry, cancellation) => registry.RegisterAsync(subject, draft, normalize: false, cancellation));

    public static Task<string?> SetLevelAsync(this SchemaCommands commands, string? subject, string? level) =>
        commands.ChangeAsync(subject ?? "", "change the compatibility level",
            (registry, cancellation) => registry.SetCompatibilityLevelAsync(subject, level, cancellation));

    /// <summary>Deletes a subject, or one version of it.</summary>
    public static Task<string?> DeleteAsync(this SchemaCommands commands, string subject, int? version, bool forGood) =>
        commands.ChangeAsync(subject, $"delete {(version is null ? "the subject" : $"version {version}")}", (registry, cancellation) => version is { } number
            ? registry.DeleteVersionAsync(subject, number, forGood, cancellation) : registry.DeleteSubjectAsync(subject, forGood, cancellation));

    // A page at a time, each with the patience of one question. A registry that knows no pages repeats itself.
    private static async Task<string?> AddAsync(SchemaCommands commands, Dictionary<string, SubjectRow> rows, bool deleted)
    {
        var seen = new HashSet<string>();
        for (var isOver = false; !isOver;)
        {
            var (page, error) = await commands.AskAsync(
                "list the schemas", (registry, cancellation) => registry.ListLatestPageAsync(deleted, seen.Count, cancellation));
            if (error is not null)
                return error;
            isOver = true;
            foreach (var schema in page!)
            {
                var name = schema.Subject ?? "";
                isOver &= !seen.Add(name);
                rows.TryAdd(name, new SubjectRow(name, SchemaText.TypeOf(schema.SchemaType), schema.Version, deleted));
            }
        }
        return null;
    }

    private static async Task<IReadOnlyList<int>> VersionsAsync(
        SchemaRegistryClient registry, string subject, bool deleted, CancellationToken cancellation)
    {
        try
        {
            return await registry.ListVersionsAsync(subject, deleted, cancellation);
        }
        catch (RegistryException error) when (error.IsNotFound)
        {
            return [];
        }
    }
}
