using Platform.Connect.Mappings;
using Platform.Connectors.Converters;

namespace Platform.Connectors.Transforms;

/// <summary>Routes the change events of several tables to one topic.</summary>
[Plugin(ChangeEvents.Package + "ByLogicalTableRouter", ChangeEvents.Package + "ToLogicalTopicRouter")]
public sealed class ByLogicalTableRouter : Transformation
{
    private static readonly ConfigKey<NamePattern> TopicPattern =
        NamePattern.Key("topic.regex", "A Java regular expression that must match the whole topic name.");
    private static readonly ConfigKey<string> TopicReplacement = ConfigKey.String("topic.replacement", "The new topic name. $1 stands for the first group.");

    private static readonly ConfigKey<bool> EnforceUniqueness =
        ConfigKey.Boolean("key.enforce.uniqueness", "Whether the key gets a field that identifies the original table.", true);

    private static readonly ConfigKey<string> KeyField = ConfigKey.String("key.field.name", "The name of that field.", "__dbz__physicalTableIdentifier");

    private static readonly ConfigKey<NamePattern?> KeyPattern = ConfigKey.OptionalString("key.field.regex",
        "A Java regular expression for the original topic name, from which that field is derived.").Select(text => text is null ? null : new NamePattern(text));

    private static readonly ConfigKey<string?> KeyReplacement = ConfigKey.OptionalString("key.field.replacement", "The replacement for key.field.regex.");
    private static readonly ConfigKey<bool> AdjustNames = ChangeEvents.AdjustmentMode("schema.name.adjustment.mode", "schema names");

    private static readonly ConfigKey<int> CacheSize =
        ConfigKey.Int32("logical.table.cache.size", "The maximum number of schemas that are cached.", SchemaCache<Schema>.DefaultCapacity, min: 0);

    private readonly Dictionary<(string Topic, Schema Original, bool IsKey), Schema> _schemas = [];
    private NamePattern? _topicPattern;
    private NamePattern? _keyPattern;
    private string _topicReplacement = "";
    private string? _keyReplacement;
    private SchemaField[] _identifier = [];
    private bool _adjustsNames;
    private int _cacheSize;

    /// <inheritdoc/>
    public override void Configure(PluginContext context)
    {
        var config = context.Config;
        _topicPattern = config.Get(TopicPattern);
        _topicReplacement = config.Get(TopicReplacement);
        _identifier = config.Get(EnforceUniqueness) ? [new(config.Get(KeyField), Schema.String)] : [];
        _keyPattern = config.Get(KeyPattern);
        _keyReplacement = config.Get(KeyReplacement);
        _adjustsNames = config.Get(AdjustNames);
        _cacheSize = config.Get(CacheSize);
        if (_keyPattern is not null && _keyReplacement is null)
            throw new ConfigException(KeyReplacement.Name, $"{KeyPattern.Name} requires {KeyReplacement.Name}.");
    }

    /// <inheritdoc/>
    public override ConnectRecord? Apply(ConnectRecord record)
    {
        if (_topicPattern!.Replace(record.Topic, _topicReplacement) is not { } topic)
            return record;
        var key = record.Key;
        if (key is { Schema: not null, Value.Kind: ValueKind.Struct })
        {
            var values = NullDefaults.Never.Copy(key.Schema, key.Value.AsStruct(), _identifier.Length);
            if (_identifier.Length > 0)
                values[^1] = _keyPattern?.Replace(record.Topic, _keyReplacement!) ?? record.Topic;
            var schema = Renamed(topic, key.Schema, isKey: true);
            key = new(schema, schema.NewStruct(values));
        }
        return record with { Topic = topic, Key = key, Value = ChangeEvents.IsEnvelope(record.Value) ? RenameEnvelope(topic, record.Value) : record.Value };
    }

    private static bool IsRow(SchemaField field) => field.Name is "before" or "after" && field.Schema.Type == SchemaType.Struct;

    private SchemaAndValue RenameEnvelope(string topic, SchemaAndValue envelope)
    {
        var schema = Renamed(topic, envelope.Schema!, isKey: false);
        var values = NullDefaults.Never.Copy(schema, envelope.Value.AsStruct());
        for (var index = 0; index < values.Length; index++)
        {
            if (schema.Fields[index] is var field && IsRow(field) && !values[index].IsNull)
                values[index] = field.Schema.NewStruct(NullDefaults.Never.Copy(field.Schema, values[index].AsStruct()));
        }
        return new(schema, schema.NewStruct(values));
    }

    private Schema Renamed(string topic, Schema original, bool isKey)
    {
        if (_schemas.TryGetValue((topic, original, isKey), out var known))
            return known;
        if (_schemas.Count >= _cacheSize)
            _schemas.Clear();
        var prefix = _adjustsNames ? string.Join('.', topic.Split('.').Select(ChangeEvents.ToAvroName)) : topic;
        var fields = isKey
            ? original.Fields.Concat(_identifier)
            : original.Fields.Select(field => IsRow(field) ? field with { Schema = field.Schema with { Name = prefix + ".Value" } } : field);
        var name = prefix + (isKey ? ".Key" : ChangeEvents.EnvelopeSuffix);
        return _schemas[(topic, original, isKey)] = original.WithFields(fields) with { Name = name, IsOptional = original.IsOptional };
    }
}
