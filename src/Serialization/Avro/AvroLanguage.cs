using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Serialization.Avro;

/// <summary>An Avro schema with the named types that it defines or refers to.</summary>
internal sealed class AvroModel(AvroSchema root, IReadOnlyDictionary<string, NamedSchema> names) : ISchemaModel
{
    public string SchemaType => SchemaTypes.Avro;

    public AvroSchema Root { get; } = root;

    public IReadOnlyDictionary<string, NamedSchema> Names { get; } = names;

    public bool HasTopLevelField(string name) => Root is RecordSchema record && record.PlaceOf(name) >= 0;

    public IReadOnlyList<IIncompatibility> ProblemsReading(
        ISchemaModel writer, CompatibilityPolicy policy, CancellationToken cancellation = default) =>
        [.. AvroCompatibility.Check(reader: Root, ((AvroModel)writer).Root, cancellation).Cast<IIncompatibility>()];

    public LogicalType ToLogicalType() => AvroLogicalTypes.Read(Root);
}

/// <summary>Avro, printed as Avro's Java library does.</summary>
internal sealed class AvroLanguage : ISchemaLanguage
{
    /// <summary>The format in which references are replaced by the types that they name.</summary>
    public const string Resolved = "resolved";

    public ReadSchema Read(string text, IReadOnlyList<ResolvedReference> references, ParseOptions options)
    {
        var parser = new AvroSchemaParser(validateDefaults: options.IsNew);
        foreach (var reference in references)
            parser.Parse(reference.Schema.Text);
        string[] referenced = [.. parser.Names.Keys];
        var root = parser.Parse(text);
        return new ReadSchema(new AvroModel(root, parser.Names),
            AvroSchemaWriter.Write(root, referenced, options.Normalize),
            () => AvroSchemaWriter.Write(root, referenced, options.Normalize, JavaNumber.PrintLegacy));
    }

    public TaggableSchema OpenTags(string text) => AvroTags.Open(text);

    public string? Print(ISchemaModel model, string format) =>
        format == Resolved ? AvroSchemaWriter.Write(((AvroModel)model).Root, []) : null;
}
