using Platform.Serialization.Languages;

namespace Platform.Serialization.Protobuf;

/// <summary>Protobuf: .proto text or, as some clients send it, a FileDescriptorProto in base64.</summary>
internal sealed class ProtobufLanguage : ISchemaLanguage
{
    private const string Serialized = "serialized";
    private const string IgnoreExtensions = "ignore_extensions";

    public ReadSchema Read(string text, IReadOnlyList<ResolvedReference> references, ParseOptions options)
    {
        var file = ReadFile(text);
        var imports = new Dictionary<string, ProtoFile>(StringComparer.Ordinal);
        foreach (var reference in references)
            imports.TryAdd(reference.Name, ReadFile(reference.Schema.Text));
        var schema = Normal(ProtoResolver.Resolve(file, imports, options.IsNew), imports, options);
        return new ReadSchema(schema, ProtoWriter.Write(schema.File), () => LegacyText(text, imports, options));
    }

    private static ProtoSchema Normal(
        ProtoSchema schema, IReadOnlyDictionary<string, ProtoFile> imports, ParseOptions options)
    {
        if (!options.Normalize || schema.File.HasUnknownParts)
            return schema;
        var file = ProtoNormalizer.Normalize(schema);
        OptionNormalizer.Apply(file, schema);
        return ProtoResolver.Resolve(file, imports, validate: false);
    }

    // Older releases lost options of descriptors, and left those of a text as they were.
    private static string LegacyText(string text, IReadOnlyDictionary<string, ProtoFile> imports, ParseOptions options)
    {
        var file = ReadFile(text);
        var schema = file.Source is { } source ? LegacyDescriptors.Read(source, imports)
            : ProtoResolver.Resolve(file, imports, validate: false);
        return ProtoWriter.Write(options.Normalize ? ProtoNormalizer.Normalize(schema) : schema.File);
    }

    public TaggableSchema OpenTags(string text)
    {
        var file = ReadFile(text);
        // Only then the options of a descriptor are read.
        if (file.Source is not null)
            ProtoResolver.Resolve(file, new Dictionary<string, ProtoFile>(), validate: false);
        return ProtoTags.Open(file);
    }

    public string? Print(ISchemaModel model, string format)
    {
        var schema = (ProtoSchema)model;
        return format switch
        {
            Serialized => Convert.ToBase64String(DescriptorWriter.Write(schema)),
            IgnoreExtensions => ProtoWriter.Write(ProtoNormalizer.WithoutExtensions(schema)),
            _ => null,
        };
    }

    // The text form holds spaces and semicolons, which base64 does not.
    private static ProtoFile ReadFile(string text)
    {
        var buffer = new byte[text.Length];
        return Convert.TryFromBase64String(text.TrimStart('\ufeff'), buffer, out var length)
            ? DescriptorReader.Read(buffer[..length]) : ProtoParser.Parse(text);
    }
}
