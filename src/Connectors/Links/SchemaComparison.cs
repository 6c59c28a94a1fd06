using Platform.Operations.Copying;

namespace Platform.Connectors.Links;

/// <summary>The differences between two registries.</summary>
/// <param name="contexts">The ids of the source's contexts.</param>
/// <param name="sources">All versions of the source, including the soft-deleted ones.</param>
internal sealed class SchemaComparison(List<SchemaIds> contexts, List<SchemaVersion> sources)
{
    public List<SchemaIds> Contexts => contexts;

    /// <summary>The subjects of which the target lacks versions.</summary>
    public List<IGrouping<string, SchemaVersion>> Missing { get; } = [];

    /// <summary>The differences that an import of <see cref="Missing"/> does not remove.</summary>
    public List<Difference> Differences { get; } = [];

    /// <summary>The ids for which the target would decode the source's records with another schema.</summary>
    public List<Difference> Collisions { get; } = [];

    /// <summary>The first difference that blocks a promotion, or null.</summary>
    public Difference? Blocker => Differences.Find(difference => difference.Blocks != Blocks.Nothing);

    /// <summary>Adds a difference that leaves records of the source undecodable, and so blocks a promotion.</summary>
    public void AddConflict(DifferenceKind kind, string? resource, string description) =>
        Differences.Add(new(kind, description) { Resource = resource, Blocks = Blocks.AnyPromotion });

    /// <summary>Adds a difference that does not block a promotion.</summary>
    public void AddDivergence(DifferenceKind kind, string? resource, string description) =>
        Differences.Add(new(kind, description) { Resource = resource });

    /// <summary>Adds a subject for which the target has another schema under one of its ids.</summary>
    public void AddCollision(string subject, SchemaVersion taken)
    {
        AddConflict(DifferenceKind.Schema, subject, $"The subject {subject} is not copied: the id {taken.Id} has "
            + $"another schema in the target, under the subject {taken.Subject}.");
        Collisions.Add(Differences[^1]);
    }

    /// <summary>
    /// Adds the subjects whose latest version in the target is one that the source has deleted. The link does not
    /// delete it, because an application that has moved to the target may use it.
    /// </summary>
    public void AddWithdrawn(Dictionary<string, SchemaVersion> wanted, Dictionary<string, SchemaVersion> existing)
    {
        var ids = sources.Select(version => version.Key).ToHashSet();
        foreach (var (subject, latest) in existing)
        {
            if (!wanted.TryGetValue(subject, out var source) || source.Number >= latest.Number)
                continue;
            // A permanent deletion leaves only the source's highest id. The target's own ids are above it.
            var isOfSource = ids.Contains(latest.Key)
                || contexts.Exists(context => context.Context == latest.Context && latest.Id <= context.SourceMax);
            if (!isOfSource)
                continue;
            AddDivergence(DifferenceKind.Schema, subject,
                $"Version {latest.Number} of the subject {subject} is the latest in the target, but the "
                + $"source is at version {source.Number}. If it was withdrawn, delete it in the target too.");
        }
    }

    /// <summary>Decides where the source's other subjects go in the target.</summary>
    public void AddSubjects(List<IGrouping<string, SchemaVersion>> subjects, List<SchemaVersion> existing)
    {
        var ids = existing.Select(version => version.Key).ToHashSet();
        var idByVersion = existing.ToDictionary(version => (version.Subject, version.Number), version => version.Id);
        var diverged = subjects.SelectMany(subject => subject)
            .Where(one => idByVersion.GetValueOrDefault((one.Subject, one.Number), one.Id) != one.Id)
            .ToDictionary(version => (version.Subject, version.Number));
        var displaced = new List<SchemaVersion>();
        foreach (var subject in subjects)
        {
            var absent = subject.Where(one => !idByVersion.ContainsKey((one.Subject, one.Number))
                || diverged.ContainsKey((one.Subject, one.Number))).ToList();
            var references = absent.SelectMany(version => version.References);
            if (references.Select(diverged.GetValueOrDefault).FirstOrDefault(one => one is not null) is { } referred)
            {
                AddConflict(DifferenceKind.Schema, subject.Key,
                    $"The subject {subject.Key} is not copied: it refers to version {referred.Number} of "
                    + $"{referred.Subject}, which is another schema in the target.");
            }
            else if (absent.Find(one => diverged.ContainsKey((one.Subject, one.Number))) is { } first)
            {
                AddDivergence(DifferenceKind.Schema, subject.Key,
                    $"Version {first.Number} of the subject {subject.Key} has the id {first.Id} in the "
                    + $"source, but {idByVersion[(first.Subject, first.Number)]} in the target. The source's schemas "
                    + $"keep their ids under subjects named {SchemaVersion.DisplacedPrefix}ID.");
                displaced.AddRange(absent.Where(version => !ids.Contains(version.Key)));
            }
            else if (absent.Count > 0)
            {
                Missing.Add(subject);
            }
        }
        Missing.AddRange(displaced.DistinctBy(version => version.Key).Select(version => version.Displace())
            .GroupBy(version => version.Subject));
    }
}
