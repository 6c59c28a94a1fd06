using System.Collections.Concurrent;
using Platform.Api.Http;
using Platform.Api.SchemaRegistry;
using Platform.Api.SchemaRegistry.Leadership;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Client.Consuming;
using Platform.Protocol.Records;
using Platform.Serialization.Codecs;
using Platform.Serialization.Languages;
using Platform.Serialization.Mapping;
using Platform.Serialization.Schemas;
using Platform.Serialization.Values;

namespace Platform.Api.Serialization;

/// <summary>
/// Data with a schema of the registry, in the form that serializers of all languages use: a byte 0, the id of the
/// schema in four bytes, and the data. The newer form with a GUID, in a header or in front of the data, is read as well.
/// </summary>
internal sealed class SchemaSerializer(
    RegistryReader registry, LeaderRegistration registration, ISchemaLog log, SchemaAccess access, ApiOptions options)
{
    /// <summary>Schemas that are kept ready; a schema never changes, so none is ever stale.</summary>
    public const int MaxCodecs = 1_000;

    private static readonly JsonStyle ProtobufFieldNames = JsonStyle.Protobuf with { UsesJsonNames = false };
    private static readonly JsonStyle TypedFieldNames = JsonStyle.Plain with { QuotesDecimals = true };
    private static readonly JsonStyle TypedJsonNames = TypedFieldNames with { UsesJsonNames = true };

    private readonly ConcurrentDictionary<(string Context, int Id), (StoredSchema Schema, SchemaCodec Codec)>
        _codecs = new();

    /// <summary>The JSON form of the routes that <c>/openapi/topics.json</c> describes. The other routes use the form of the schema format.</summary>
    public static JsonStyle TypedStyle(ApiOptions options) => options.PreserveProtoFieldNames ? TypedFieldNames : TypedJsonNames;

    /// <summary>The schema with an id, as a version of <paramref name="subject"/> if that holds it.</summary>
    /// <exception cref="ProblemException">42205 when there is none, 40301 when the caller may not read it.</exception>
    public async ValueTask<StoredSchema> ByIdAsync(int id, string? subject, CancellationToken cancellation)
    {
        CheckLoaded();
        var version = subject is null ? null
            : registry.Store.Newest(registry.Resolve(subject), Visibility.LiveAndDeleted, one => one.Id == id);
        var schema = version ?? registry.Store.FindById(id)
            ?? throw new ProblemException(42205, $"Invalid schema: the registry has no schema with the id {id}");
        return await access.MayReadAsync(schema, cancellation) ? schema : throw SchemaAccess.SchemaDenied();
    }

    /// <summary>A version of a subject, or its latest with null.</summary>
    /// <exception cref="ProblemException">42205 when there is none, 40301 when the caller may not read the subject.</exception>
    public async ValueTask<StoredSchema> ByVersionAsync(string subject, int? version, CancellationToken cancellation)
    {
        CheckLoaded();
        await access.RequireSubjectAsync(subject, changes: false, cancellation);
        subject = registry.Resolve(subject);
        var found = version is { } number ? registry.Store.Find(subject, number)
            : registry.Store.Versions(subject, Visibility.Live).LastOrDefault();
        return found ?? throw new ProblemException(42205,
            $"Invalid schema: the registry has no {(version is { } one ? $"version {one}" : "version")} of '{subject}'");
    }

    /// <exception cref="ProblemException">503 until the registry is loaded.</exception>
    public bool HasSubject(string subject)
    {
        CheckLoaded();
        return Latest(subject) is not null;
    }

    public bool IsVersionOf(string subject, int id) =>
        registry.Store.Newest(registry.Resolve(subject), Visibility.LiveAndDeleted, one => one.Id == id) is not null;

    /// <summary>Why data in the typed form does not fit the latest schema of a subject, or null if it does.</summary>
    public string? WhyNotOf(string subject, JsonElement data)
    {
        if (Latest(subject) is not { } latest)
            return null;
        try
        {
            CodecOf(latest).FromJson(data, TypedStyle(options));
            return null;
        }
        catch (Exception error) when (error is DataMismatchException or ProblemException)
        {
            // The mismatch would name fields of a schema that the caller may not be allowed to read.
            return $"the data has the schema of another subject, and does not fit the schema of '{subject}'";
        }
    }

    /// <summary>Reads a schema without registering it. Throws 42205 when it is none.</summary>
    public ParsedSchema Parse(string schemaType, string text)
    {
        try
        {
            return registry.Parser.ParseNew(schemaType, text, null);
        }
        catch (ProblemException problem) when (problem.ErrorCode == 42201)
        {
            throw new ProblemException(42205, problem.Message);
        }
    }

    /// <summary>Finds the schema in its subject, or registers it there.</summary>
    public async ValueTask<StoredSchema> RegisterAsync(
        string subject, string schemaType, string text, CancellationToken cancellation)
    {
        CheckLoaded();
        try
        {
            return await registration.RegisterAsync(
                registry.Resolve(subject), new RegisterSchemaRequest(text, schemaType), cancellation);
        }
        catch (ProblemException problem) when (problem.ErrorCode == 42201)
        {
            throw new ProblemException(42205, problem.Message);
        }
    }

    /// <summary>The bytes of a record's key or value. Throws 42203 when the data does not fit.</summary>
    public byte[] Serialize(StoredSchema schema, JsonElement data, string where, bool isTyped = false, string? message = null)
    {
        try
        {
            var codec = CodecOf(schema);
            var style = StyleOf(codec, isTyped);
            if (message is null)
                return SchemaCodec.WithSchemaId(schema.Id, codec.FromJson(data, style));
            var type = codec.FindMessage(message)
                ?? throw new DataMismatchException($"it defines no Protobuf message '{DataMismatchException.Excerpt(message)}'. Use the full name");
            return SchemaCodec.WithSchemaId(schema.Id, codec.Write(JsonMapping.Read(type, data, style)));
        }
        catch (DataMismatchException error)
        {
            throw new ProblemException(42203, $"{where}: the data does not match the schema {schema.Id}: {error.Message}");
        }
    }

    /// <summary>Checks which schemas of a record the caller may read. Anyone who can produce can put any schema id into a
    /// record, and the decoded record would reveal the fields of that schema.</summary>
    public ValueTask AuthorizeAsync(in ConsumeResult record, CancellationToken cancellation) =>
        access.IsEnforced ? AuthorizeKeyAndValueAsync(record, cancellation) : ValueTask.CompletedTask;

    /// <summary>The schema of a record's key or value with the data behind the head. Null when the schema is unknown, or
    /// when <see cref="AuthorizeAsync"/> has not allowed it.</summary>
    public WrittenData? Find(ReadOnlyMemory<byte> data, RecordHeaders headers, string headerName) =>
        FindUnchecked(data, headers, headerName) is { } written && access.WasAllowed(written.Schema) ? written : null;

    /// <summary>Writes data as JSON.</summary>
    /// <exception cref="DataMismatchException">It does not fit the schema.</exception>
    public void Deserialize(WrittenData written, Utf8JsonWriter to, bool isTyped = false)
    {
        var codec = CodecOf(written.Schema);
        codec.ToJson(written.Data, to, StyleOf(codec, isTyped));
    }

    /// <summary>False for Avro data that is followed by other bytes, which its decoder ignores.</summary>
    public bool IsWhole(WrittenData written)
    {
        if (written.Schema.SchemaType != SchemaTypes.Avro)
            return true;
        try
        {
            var codec = CodecOf(written.Schema);
            return codec.Write(codec.Read(written.Data)).Length == written.Data.Length;
        }
        catch (Exception error) when (error is DataMismatchException or ProblemException)
        {
            return false;
        }
    }

    /// <summary>The name of the Protobuf message in data that <see cref="Deserialize"/> accepted, unless it is the schema's first.</summary>
    public string? MessageOf(WrittenData written) =>
        written.Schema.SchemaType == SchemaTypes.Protobuf ? CodecOf(written.Schema).MessageOf(written.Data.Span) : null;

    private StoredSchema? Latest(string subject) =>
        registry.Store.Newest(registry.Resolve(subject), Visibility.Live, static _ => true);

    private JsonStyle StyleOf(SchemaCodec codec, bool isTyped)
    {
        if (isTyped)
            return TypedStyle(options);
        return options.PreserveProtoFieldNames && codec.NativeStyle.UsesJsonNames ? ProtobufFieldNames : codec.NativeStyle;
    }

    private async ValueTask AuthorizeKeyAndValueAsync(ConsumeResult record, CancellationToken cancellation)
    {
        if (record.Key is { } key && FindUnchecked(key, record.Headers, SchemaTag.KeyHeader) is { } writtenKey)
            await access.MayReadAsync(writtenKey.Schema, cancellation);
        if (record.Value is { } value && FindUnchecked(value, record.Headers, SchemaTag.ValueHeader) is { } writtenValue)
            await access.MayReadAsync(writtenValue.Schema, cancellation);
    }

    private WrittenData? FindUnchecked(ReadOnlyMemory<byte> data, RecordHeaders headers, string headerName)
    {
        if (SchemaTag.Read(data.Span, headers, headerName, out var headBytes) is not { } tag)
            return null;
        var schema = tag.Id is { } id ? registry.Store.FindById(id) : registry.Store.FindByGuid(tag.Guid!.Value);
        return schema is null ? null : new WrittenData(schema, data[headBytes..]);
    }

    private SchemaCodec CodecOf(StoredSchema schema)
    {
        var key = (SubjectNames.ContextOf(schema.Subject), schema.Id);
        if (_codecs.TryGetValue(key, out var known) && known.Schema.Guid == schema.Guid)
            return known.Codec;
        if (_codecs.Count >= MaxCodecs)
            _codecs.Clear();
        var codec = SchemaCodec.For(registry.Parser.ParseStored(schema).Model);
        _codecs[key] = (schema, codec);
        return codec;
    }

    /// <summary>Throws 503 until the registry is read, because a known schema would look like an unknown one.</summary>
    public void CheckLoaded()
    {
        if (!log.Loaded.IsCompletedSuccessfully)
            throw new ProblemException(StatusCodes.Status503ServiceUnavailable,
                "The schemas have not been loaded from Kafka yet. Retry shortly.");
    }
}
