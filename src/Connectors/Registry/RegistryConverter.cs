using System.Net;
using Platform.Connect.Mappings;
using Platform.Connectors.Converters;
using Platform.Protocol.Records;
using Platform.Serialization.Codecs;
using Platform.Serialization.Languages;
using Platform.Serialization.Registry;
using Platform.Serialization.Schemas;
using Platform.Serialization.Serializers;

namespace Platform.Connectors.Registry;

/// <summary>A converter for Confluent's wire format: a zero byte, the id of a schema in the registry, and the data.</summary>
public abstract class RegistryConverter : Converter, IDisposable
{
    private readonly string _schemaType;
    private readonly ISchemaLanguage _language;
    private readonly Dictionary<SchemaTag, Func<ReadOnlyMemory<byte>, SchemaAndValue>> _readers = [];
    private readonly Dictionary<(string Topic, Schema? Schema), Writer> _writers = [];
    private SchemaRegistryOptions? _clientOptions;
    private SchemaRegistryClient? _registry;
    private RegistrySerdeOptions _options = new();
    private SubjectNameStrategy _strategy;
    private string _part = "value";
    private int _cacheSize;

    private protected RegistryConverter(string schemaType, ISchemaLanguage language)
    {
        _schemaType = schemaType;
        _language = language;
    }

    /// <inheritdoc/>
    public override IReadOnlyList<ConfigKey> ConfigKeys => [.. ConfigKey.DeclaredIn(typeof(RegistryConfig)), .. base.ConfigKeys];

    /// <inheritdoc/>
    public override IReadOnlyList<string> ConfigPrefixes => RegistryConfig.Prefixes;

    private protected MappingOptions Mapping { get; set; } = new();

    private SchemaRegistryClient Registry => _registry ??= new(_clientOptions ?? throw new InvalidOperationException($"Call {nameof(Configure)} first."));

    /// <inheritdoc/>
    public override void Configure(PluginContext context, bool isKey)
    {
        var config = context.Config;
        _clientOptions = RegistryConfig.ClientOptions(context);
        _options = RegistryConfig.SerdeOptions(config);
        _strategy = config.Get(isKey ? RegistryConfig.KeyStrategy : RegistryConfig.ValueStrategy);
        _part = isKey ? "key" : "value";
        _cacheSize = config.Get(RegistryConfig.CacheSize);
        var defaults = new NullDefaults(!config.Get(RegistryConfig.KeepNulls), $"{RegistryConfig.KeepNulls.Name}=true", context.Logger);
        Mapping = new MappingOptions { Defaults = defaults, Logger = context.Logger };
    }

    /// <inheritdoc/>
    public override async ValueTask<ReadOnlyMemory<byte>?> FromConnectDataAsync(string topic, SchemaAndValue data, CancellationToken cancellation)
    {
        if (data.Value.IsNull)
            return null;
        try
        {
            var writer = WriterFor(topic, data.Schema);
            var registered = await writer.Schemas.GetAsync(writer.Subject, cancellation);
            if (!ReferenceEquals(registered, writer.Registered))
            {
                CheckType(registered.SchemaType, registered.Id);
                writer.Write = CreateWriter(data.Schema, registered.Codec);
                writer.Registered = registered;
            }
            return SchemaCodec.WithSchemaId(registered.Id, writer.Write!(data.Value));
        }
        catch (Exception error) when (error is RegistryException or DataMismatchException)
        {
            throw Translate(error, $"Failed to serialize the {_part} for the topic {topic}", isWriting: true);
        }
    }

    /// <inheritdoc/>
    public override async ValueTask<SchemaAndValue> ToConnectDataAsync(string topic, ReadOnlyMemory<byte>? bytes, CancellationToken cancellation)
    {
        if (bytes is not { } present)
            return SchemaAndValue.Null;
        var tag = SchemaTag.Read(present.Span, default, SchemaTag.ValueHeader, out var tagBytes) ?? throw new DataException(
            $"Unknown magic byte! The {_part} in the topic {topic} has no schema id. Set {_part}.converter to the format that the producer uses.");
        try
        {
            if (!_readers.TryGetValue(tag, out var read))
                read = await LoadReaderAsync(tag, cancellation);
            return read(present[tagBytes..]);
        }
        catch (Exception error) when (error is RegistryException or DataMismatchException or SchemaParseException)
        {
            var what = $"Failed to deserialize the {_part} with the schema {tag} from the topic {topic}";
            throw Translate(error, what, isWriting: false);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _registry?.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Derives the text of the schema to register, and the name of its record.</summary>
    private protected abstract (string Text, string? RecordName) Describe(Schema schema);

    private protected virtual Func<Value, byte[]> CreateWriter(Schema? schema, SchemaCodec codec)
    {
        if (schema is null)
            return codec.Write;
        var mapper = new ValueExporter(schema, codec.Type, Mapping);
        return value => codec.Write(mapper.Export(value));
    }

    private protected abstract Func<ReadOnlyMemory<byte>, SchemaAndValue> CreateReader(ISchemaModel model);

    // A record is bad only if it names a schema that is unknown or unreadable. If a subject is missing, read-only or
    // incompatible, the registry would reject all following records too.
    private static ConnectException Translate(Exception error, string what, bool isWriting)
    {
        var message = $"{what}: {error.Message}";
        return error is not RegistryException registry ? new DataException(message, error) : registry switch
        {
            // A registry's own 404 has an error code.
            { IsNotFound: true } when !isWriting && (registry.Status == 0 || registry.Code > registry.Status) =>
                new DataException(message, error),
            { IsNotFound: true } => new ConnectException(message, error),
            { Status: 0 or (int)HttpStatusCode.TooManyRequests or >= (int)HttpStatusCode.InternalServerError } => new RetriableException(message, error),
            _ => new ConnectException(message, error),
        };
    }

    private void CheckType(string schemaType, int? id)
    {
        if (schemaType != _schemaType)
            throw new DataException($"The schema {id} has the type {schemaType}, but {GetType().Name} handles {_schemaType}. Change {_part}.converter.");
    }

    private Writer WriterFor(string topic, Schema? schema)
    {
        if (_writers.TryGetValue((topic, schema), out var writer))
            return writer;
        if (schema is null && !_options.UseLatestVersion && _options.UseSchemaId is null)
            throw new DataException($"{GetType().Name} requires a {_part} with a schema. For schemaless data, use JsonConverter, "
                + $"or set {RegistryConfig.UseLatest.Name}=true and {RegistryConfig.AutoRegister.Name}=false.");
        var (text, name) = schema is null ? ("", null) : Describe(schema);
        var subject = _strategy switch
        {
            SubjectNameStrategy.Topic => $"{topic}-{_part}",
            _ when name is null => throw new DataException($"{_part}.subject.name.strategy requires a {_part} that is a struct with a name."),
            SubjectNameStrategy.Record => name,
            _ => $"{topic}-{name}",
        };
        if (_writers.Count >= _cacheSize)
            _writers.Clear();
        return _writers[(topic, schema)] = new Writer(subject, new WriterSchemas(Registry, _options, new(new SchemaDraft(text, _schemaType, []))));
    }

    private async Task<Func<ReadOnlyMemory<byte>, SchemaAndValue>> LoadReaderAsync(SchemaTag tag, CancellationToken cancellation)
    {
        var schema = await Registry.GetSchemaAsync(tag, subject: null, cancellation);
        CheckType(SchemaTypes.OrDefault(schema.SchemaType), tag.Id);
        var references = await new ReferenceResolver(Registry).ResolveAsync(schema.References ?? [], schema.Subject, cancellation);
        var model = _language.Read(schema.Schema, references, new ParseOptions(IsNew: false, Normalize: false)).Model;
        if (_readers.Count >= _cacheSize)
            _readers.Clear();
        return _readers[tag] = CreateReader(model);
    }

    private sealed record Writer(string Subject, WriterSchemas Schemas)
    {
        public RegisteredCodec? Registered { get; set; }

        public Func<Value, byte[]>? Write { get; set; }
    }
}
