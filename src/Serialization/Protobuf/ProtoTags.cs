using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Serialization.Protobuf;

/// <summary>
/// Finds the messages and fields of a file: Outer.Inner and Outer.Inner.field, without the package. Their tags are in
/// options of confluent/meta.proto.
/// </summary>
internal static class ProtoTags
{
    public static TaggableSchema Open(ProtoFile file)
    {
        var parts = new List<TaggablePart>();
        file.Messages.ForEach(message => Collect(message, message.Name, parts));
        return new TaggableSchema(parts, () => Print(file, parts));
    }

    // Whoever compiles the text needs the file that defines the tags.
    private static string Print(ProtoFile file, List<TaggablePart> parts)
    {
        if (file.HasUnknownParts)
            throw new SchemaParseException("its tags cannot be changed here, because it has options that no "
                + "import defines; register it again with references to their definitions");
        if (parts.Exists(part => part.Tags.Count > 0) && !file.Imports.Exists(import => import.Path == ProtoMeta.Path))
            file.Imports.Add(new ProtoImport(ProtoMeta.Path, ""));
        return ProtoWriter.Write(file);
    }

    private static void Collect(ProtoMessage message, string path, List<TaggablePart> parts)
    {
        parts.Add(new Part(new SchemaEntity(path, SchemaEntity.Record), message.Options, ProtoMeta.Message));
        foreach (var field in message.AllFields)
            parts.Add(new Part(new SchemaEntity($"{path}.{field.Name}", SchemaEntity.Field), field.Options, ProtoMeta.Field));
        message.Messages.ForEach(nested => Collect(nested, $"{path}.{nested.Name}", parts));
    }

    /// <summary>Reads meta = { tags: ["A"] } and meta.tags = "A", and writes the first.</summary>
    private sealed class Part(SchemaEntity entity, List<ProtoOption> options, string meta) : TaggablePart(entity)
    {
        private const string Member = "tags";

        public override IReadOnlyList<string> Tags
        {
            get => [.. options.SelectMany(option => option.Name == meta ? ProtoMeta.Members(option.Value)
                    .Where(member => member.Name == Member).SelectMany(member => Texts(member.Value))
                : option.Name == $"{meta}.{Member}" ? Texts(option.Value) : [])];
            set
            {
                var old = options.FindIndex(option => option.Name == meta);
                List<(string Name, ProtoValue Value)> members = old < 0 ? []
                    : [.. ProtoMeta.Members(options[old].Value).Where(member => member.Name != Member)];
                if (value.Count > 0)
                    members.Insert(0, (Member, new ProtoValue.List([.. value.Select(tag => new ProtoValue.Text(tag))])));
                options.RemoveAll(option => option.Name == meta || option.Name == $"{meta}.{Member}");
                if (members.Count > 0)
                    options.Insert(Math.Max(old, 0), new ProtoOption(meta, new ProtoValue.Message(members)));
            }
        }

        private static IEnumerable<string> Texts(ProtoValue value) => value switch
        {
            ProtoValue.Text text => [text.Value],
            ProtoValue.List list => list.Items.OfType<ProtoValue.Text>().Select(text => text.Value),
            _ => [],
        };
    }
}
