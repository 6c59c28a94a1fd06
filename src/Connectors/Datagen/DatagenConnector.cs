using Platform.Connect.Mappings;
using Platform.Serialization.Avro;
using Platform.Serialization.Codecs;
using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Connectors.Datagen;

/// <summary>Produces random records for demos and tests.</summary>
[Plugin("io.confluent.kafka.connect.datagen.DatagenConnector")]
public sealed class DatagenConnector : SourceConnector
{
    internal static readonly ConfigKey<string> Topic = ConfigKey.String("kafka.topic", "The topic to produce to.");

    internal static readonly ConfigKey<string?> Quickstart = ConfigKey.OptionalString("quickstart", "The name of a built-in schema.")
        .Select(name => name is null || Quickstarts.All.ContainsKey(name)
            ? name
            : throw new FormatException($"Use one of: {string.Join(", ", Quickstarts.All.Keys)}"))
        with
    { Choices = [.. Quickstarts.All.Keys], Importance = Importance.High };

    internal static readonly ConfigKey<string?> SchemaString = ConfigKey.OptionalString("schema.string", "An Avro record schema, with arg.properties.");
    internal static readonly ConfigKey<string?> SchemaFile = ConfigKey.OptionalString("schema.filename", "A file on the worker that holds such a schema.");
    internal static readonly ConfigKey<string?> KeyField = ConfigKey.OptionalString("schema.keyfield", "The field that becomes the key.");

    internal static readonly ConfigKey<long> MaxInterval =
        ConfigKey.Int64("max.interval", "The longest random wait between two records, in milliseconds.", 500, min: 0, max: int.MaxValue);

    internal static readonly ConfigKey<long> Iterations = ConfigKey.Int64("iterations", "The number of records of each task. Less than 1 means no limit.", -1);
    internal static readonly ConfigKey<long?> Seed = ConfigKey.OptionalInt64("random.seed", "A seed that makes the records repeatable.");

    private const int MaxSchemaBytes = 1024 * 1024;

    /// <inheritdoc/>
    public override ValueTask<IReadOnlyList<ConfigException>> ValidateAsync(PluginContext context, CancellationToken cancellation)
    {
        try
        {
            CreateGenerator(context, new Random(), firstIteration: 0)();
            return new([]);
        }
        catch (DataException error)
        {
            throw new ConfigException(ReadSchema(context).Source.Name, $"The schema's arg.properties are invalid. {error.Message}");
        }
    }

    /// <inheritdoc/>
    public override SourceTask CreateTask(SourceTaskContext context) => new DatagenTask(context);

    /// <exception cref="ConfigException">The schema or its generator properties are invalid.</exception>
    internal static Func<(SchemaAndValue Key, SchemaAndValue Value)> CreateGenerator(PluginContext context, Random random, long firstIteration)
    {
        var (source, text, defaultKey) = ReadSchema(context);
        try
        {
            var avro = ((AvroModel)new AvroLanguage().Read(text, [], new ParseOptions(IsNew: true, Normalize: false)).Model).Root as RecordSchema
                ?? throw new FormatException("the schema is not a record");
            var type = AvroDataTypes.Of(avro);
            var (schema, importer) = AvroToConnect.Convert(avro, type, new MappingOptions());
            var generate = new ValueGenerators(random, firstIteration).For(avro, type);
            var keyName = context.Config.Get(KeyField) ?? defaultKey;
            var key = keyName is null ? -1 : schema.IndexOf(keyName);
            if (keyName is not null && key < 0)
                throw KeyField.Invalid(keyName, "The schema has no such field");
            return () =>
            {
                var value = importer.Import(generate());
                return (key < 0 ? SchemaAndValue.FromString(null) : new(schema.Fields[key].Schema, value.AsStruct()[key]), new(schema, value));
            };
        }
        catch (Exception error) when (error is SchemaParseException or FormatException or DataException or DataMismatchException)
        {
            // A parser's message can quote the file, which need not be a schema.
            var reason = source == SchemaFile && error is SchemaParseException ? "the file is not a valid Avro schema" : error.Message;
            throw new ConfigException(source.Name, $"Invalid schema in {source.Name}: {reason}");
        }
    }

    private static (ConfigKey Source, string Text, string? KeyField) ReadSchema(PluginContext context)
    {
        var config = context.Config;
        if (new ConfigKey[] { Quickstart, SchemaString, SchemaFile }.Count(config.IsSet) != 1)
            throw new ConfigException(Quickstart.Name, $"Set exactly one of {Quickstart.Name}, {SchemaString.Name} and {SchemaFile.Name}.");
        if (config.Get(Quickstart) is { } name)
            return (Quickstart, Quickstarts.All[name].Schema, Quickstarts.All[name].KeyField);
        if (config.Get(SchemaFile) is not { } fileName)
            return (SchemaString, config.Get(SchemaString)!, null);
        try
        {
            var file = new FileInfo(context.Files.Resolve(SchemaFile, fileName));
            return file.Length is > 0 and <= MaxSchemaBytes
                ? (SchemaFile, File.ReadAllText(file.FullName), null)
                : throw SchemaFile.Invalid(fileName, $"The file is empty or larger than {MaxSchemaBytes} bytes");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw SchemaFile.Invalid(fileName, error.Message);
        }
    }
}
