using Platform.Serialization.Codecs;
using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Serialization.Registry;

/// <summary>A schema that is ready to decode and encode.</summary>
/// <param name="Type">One of <see cref="SchemaTypes"/>.</param>
/// <param name="Text">The schema itself.</param>
/// <param name="Codec">Turns its data into JSON and back.</param>
internal sealed record ReadySchema(string Type, string Text, SchemaCodec Codec)
{
    /// <summary>The type as people write it.</summary>
    public string Name => Type switch { SchemaTypes.Avro => "Avro", SchemaTypes.Protobuf => "Protobuf", _ => "JSON Schema" };
}

/// <summary>Reads schemas together with those that they refer to.</summary>
internal sealed class SchemaLoader(RegistryClient registry)
{
    private const int MaxReferences = 200;
    private const int MaxDepth = 20;

    /// <summary>Makes a schema ready.</summary>
    /// <exception cref="RegistryException">It, or one that it refers to, cannot be had or read.</exception>
    public async Task<ReadySchema> LoadAsync(RegistrySchema schema, CancellationToken cancellation)
    {
        var type = SchemaTypes.OrDefault(schema.SchemaType);
        var references = new List<ResolvedReference>();
        await CollectAsync(schema.References ?? [], references, [], depth: 1, cancellation);
        try
        {
            return new ReadySchema(type, schema.Schema, SchemaCodec.Parse(type, schema.Schema, references, isNew: false));
        }
        catch (SchemaParseException error)
        {
            throw new RegistryException($"the schema cannot be read: {error.Message}", error) { IsNotFound = true };
        }
    }

    // Depth first, so that a reference's own references are known before it is read; each version once.
    private async Task CollectAsync(IReadOnlyList<RegistryReference> references, List<ResolvedReference> into,
        HashSet<(string?, string, int)> read, int depth, CancellationToken cancellation)
    {
        if (depth > MaxDepth || into.Count > MaxReferences)
            throw new RegistryException("the schema refers to too many others") { IsNotFound = true };
        foreach (var reference in references)
        {
            if (!read.Add((reference.Name, reference.Subject, reference.Version)))
                continue;
            var found = await registry.GetAsync(reference.Subject, reference.Version < 0 ? null : reference.Version, cancellation);
            await CollectAsync(found.References ?? [], into, read, depth + 1, cancellation);
            var isKnown = into.Exists(one => one.Schema.Subject == reference.Subject && one.Schema.Version == found.Version);
            if (!isKnown || SchemaTypes.OrDefault(found.SchemaType) != SchemaTypes.Avro)
                into.Add(new ResolvedReference(reference.Name ?? "", Stored(reference, found)));
        }
    }

    private static StoredSchema Stored(RegistryReference reference, RegistrySchema found) => new(
        reference.Subject, found.Version ?? reference.Version, found.Id ?? 0, Guid.Empty, SchemaTypes.OrDefault(found.SchemaType),
        found.Schema, [], Deleted: false, TimestampMs: 0);
}
