using Platform.Serialization.Schemas;

namespace Platform.Serialization.Languages;

/// <summary>The text of a schema, opened to read and change the tags that are written within it.</summary>
/// <param name="Parts">Its records and fields, in the order of the text.</param>
/// <param name="Print">Writes the text with the tags that the parts have by now.</param>
internal sealed record TaggableSchema(IReadOnlyList<TaggablePart> Parts, Func<string> Print)
{
    /// <summary>Stands for any tag.</summary>
    private const string Any = "*";

    /// <summary>The parts that carry one of the tags, each with all that it carries.</summary>
    public IReadOnlyList<SchemaTags> Find(IReadOnlyCollection<string> wanted) =>
        [.. Parts.Select(part => (part.Entity, part.Tags))
            .Where(one => one.Tags.Count > 0 && (wanted.Contains(Any) || one.Tags.Any(wanted.Contains)))
            .Select(one => new SchemaTags(one.Entity, one.Tags))];

    /// <summary>Puts tags on parts. Throws <see cref="SchemaParseException"/> for a part that the schema does not have.</summary>
    public void Add(IEnumerable<SchemaTags>? tags) => Change(tags, static (old, added) => old.Union(added));

    /// <summary>Takes tags from parts. Throws <see cref="SchemaParseException"/> for a part that the schema does not have.</summary>
    public void Remove(IEnumerable<SchemaTags>? tags) => Change(tags, static (old, removed) => old.Except(removed));

    /// <summary>Puts the tags of an earlier schema on the parts that are still there.</summary>
    public void Inherit(TaggableSchema earlier) =>
        Add(earlier.Find([Any]).Where(one => PartOf(one.SchemaEntity) is not null));

    private void Change(
        IEnumerable<SchemaTags>? tags, Func<IReadOnlyList<string>, IEnumerable<string>, IEnumerable<string>> change)
    {
        foreach (var one in tags ?? [])
        {
            var part = PartOf(one.SchemaEntity) ?? throw new SchemaParseException(
                $"it has no {one.SchemaEntity?.EntityType} '{one.SchemaEntity?.EntityPath}' to tag");
            part.Tags = [.. change(part.Tags, one.Tags ?? [])];
        }
    }

    // Some clients write a path with a dot before it.
    private TaggablePart? PartOf(SchemaEntity? entity) => Parts.FirstOrDefault(part =>
        part.Entity.EntityPath == entity?.EntityPath?.TrimStart('.')
        && (entity?.EntityType is null || part.Entity.EntityType == entity.EntityType));
}

/// <summary>A record or a field, which tags can be put on.</summary>
internal abstract class TaggablePart(SchemaEntity entity)
{
    public SchemaEntity Entity { get; } = entity;

    public abstract IReadOnlyList<string> Tags { get; set; }
}
