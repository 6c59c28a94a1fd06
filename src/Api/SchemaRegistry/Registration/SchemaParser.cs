using Platform.Api.Http;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Serialization.Avro;
using Platform.Serialization.Json;
using Platform.Serialization.Languages;
using Platform.Serialization.Protobuf;
using Platform.Serialization.Schemas;
using static System.FormattableString;

namespace Platform.Api.SchemaRegistry.Registration;

/// <summary>Reads schemas together with what they refer to, which is looked up in the store.</summary>
internal sealed class SchemaParser(SchemaStore store)
{
    private readonly Dictionary<string, ISchemaLanguage> _languages = new(StringComparer.Ordinal)
    {
        [SchemaTypes.Avro] = new AvroLanguage(),
        [SchemaTypes.Json] = new JsonSchemaLanguage(),
        [SchemaTypes.Protobuf] = new ProtobufLanguage(),
    };

    private readonly ParsedSchemaCache _parsed = new();
    private readonly SchemaGuidCache _guids = new();

    /// <summary>Reads a schema that a client sent; it must be valid in every respect, unless nobody wants it validated.</summary>
    /// <exception cref="ProblemException">42201 with the reason, 42209 when it is too large.</exception>
    public ParsedSchema ParseNew(string? schemaType, string? text, IReadOnlyList<SchemaReference>? references,
        bool normalize = false, string context = "", bool validate = true)
    {
        var type = SchemaTypes.OrDefault(schemaType);
        if (!_languages.ContainsKey(type))
            throw RegistryProblems.InvalidSchema(
                $"the schema type '{type}' is unknown; use one of {string.Join(", ", SchemaTypes.Supported)}");
        if (string.IsNullOrWhiteSpace(text))
            throw RegistryProblems.InvalidSchema("the schema is empty");
        if (text.Length > SchemaLimits.MaxSchemaChars)
            throw RegistryProblems.SchemaTooLarge(text.Length);
        if (references?.Count > SchemaLimits.MaxReferences)
            throw RegistryProblems.InvalidSchema(Invariant(
                $"{references.Count} references; at most {SchemaLimits.MaxReferences} are allowed"));
        var sorted = normalize && references is not null
            ? [.. references.OrderBy(reference => reference.Name, StringComparer.Ordinal)] : references;
        return Parse(type, text, sorted ?? [], new ParseOptions(IsNew: validate, normalize), context);
    }

    /// <summary>The hash of a new schema without references, when its text was read before; otherwise null.</summary>
    public Guid? KnownGuid(string type, string text, bool normalize) =>
        _guids.Find(type, text, new ParseOptions(IsNew: true, normalize));

    /// <summary>
    /// Reads a schema that was registered before; defaults that do not fit are let pass, as they were then.
    /// </summary>
    public ParsedSchema ParseStored(StoredSchema schema) =>
        Parse(schema.SchemaType, schema.Text, schema.References, default, SubjectNames.ContextOf(schema.Subject))
            with
        { Metadata = schema.Metadata, Rules = schema.Rules };

    /// <summary>The schema in another form of its language; as it is when the language knows no such form.</summary>
    public string Format(StoredSchema schema, string? format) => string.IsNullOrEmpty(format) ? schema.Text
        : _languages[schema.SchemaType].Print(ParseStored(schema).Model, format) ?? schema.Text;

    /// <summary>Opens a schema for the tags in its text. Throws 42201 when it cannot be read.</summary>
    public TaggableSchema OpenTags(string? schemaType, string text)
    {
        try
        {
            return _languages.TryGetValue(SchemaTypes.OrDefault(schemaType), out var language) ? language.OpenTags(text)
                : throw RegistryProblems.InvalidSchema($"schemas of type {schemaType} are not supported");
        }
        catch (SchemaParseException error)
        {
            throw RegistryProblems.InvalidSchema(error.Message);
        }
    }

    /// <summary>The version that a reference names, where -1 is the latest; null when it does not exist.</summary>
    public StoredSchema? FindReferenced(string subject, int version) =>
        version == -1 ? store.Versions(subject, Visibility.Live).LastOrDefault() : store.Find(subject, version);

    private ParsedSchema Parse(string type, string text, IReadOnlyList<SchemaReference> references,
        ParseOptions options, string context)
    {
        if (!_languages.TryGetValue(type, out var language))
            throw RegistryProblems.InvalidSchema($"schemas of type {type} are not supported");
        // Every producer sends its schema at every start. Avro's trees do not change once they are read; those of the
        // other languages, and what a reference means, may.
        var isKept = type == SchemaTypes.Avro && references.Count == 0;
        if (isKept && _parsed.Find(text, options) is { } known)
            return known;
        try
        {
            var resolved = new List<ResolvedReference>();
            Collect(references, context, resolved, [], depth: 1);
            var read = language.Read(text, resolved, options);
            var parsed = new ParsedSchema(read.Model, read.Text, references) { LegacyText = read.LegacyText };
            if (isKept)
                _parsed.Keep(text, options, parsed);
            if (options.IsNew && references.Count == 0)
                _guids.Keep(type, text, options, parsed.Guid);
            return parsed;
        }
        catch (SchemaParseException error)
        {
            throw RegistryProblems.InvalidSchema(error.Message);
        }
        catch (InvalidOperationException error) when (InvalidText.IsIn(error))
        {
            throw RegistryProblems.InvalidSchema(InvalidText.Problem().Message);
        }
    }

    // Depth first, so that a reference's own references are known before it is read; each version once.
    private void Collect(IReadOnlyList<SchemaReference> references, string context, List<ResolvedReference> into,
        HashSet<(string, string, int)> read, int depth)
    {
        if (depth > SchemaLimits.MaxReferenceDepth)
            throw RegistryProblems.InvalidSchema(Invariant(
                $"references are nested deeper than {SchemaLimits.MaxReferenceDepth}"));
        foreach (var reference in references)
        {
            var schema = Resolve(reference, context);
            if (!read.Add((reference.Name ?? "", schema.Subject, schema.Version)))
                continue;
            Collect(schema.References, SubjectNames.ContextOf(schema.Subject), into, read, depth + 1);
            if (schema.SchemaType != SchemaTypes.Avro || into.TrueForAll(one => one.Schema != schema))
                into.Add(new ResolvedReference(reference.Name ?? "", schema));
        }
    }

    // A reference names a subject of its own context, unless it says another one.
    private StoredSchema Resolve(SchemaReference reference, string context)
    {
        var subject = SubjectNames.Qualify(context, reference.Subject ?? "");
        return FindReferenced(subject, reference.Version) ?? throw RegistryProblems.InvalidSchema(Invariant(
            $"no schema reference found for subject \"{reference.Subject}\" and version {reference.Version}"));
    }
}
