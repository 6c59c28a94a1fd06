using Platform.Connect.Java;
using Platform.Connectors.Converters;

namespace Platform.Connectors.Transforms;

/// <summary>Adds fields with the record's topic, partition, offset or timestamp, or with a fixed text.</summary>
public abstract class InsertField : PartTransformation
{
    private const string Purpose = "field insertion";
    private const string Suffix = " The field is optional, unless its name ends with '!'.";

    private static readonly ConfigKey<string?> TopicField = ConfigKey.OptionalString("topic.field", "The field for the topic." + Suffix);
    private static readonly ConfigKey<string?> PartitionField = ConfigKey.OptionalString("partition.field", "The field for the partition." + Suffix);
    private static readonly ConfigKey<string?> OffsetField = ConfigKey.OptionalString("offset.field", "The field for the offset, in a sink." + Suffix);
    private static readonly ConfigKey<string?> TimestampField = ConfigKey.OptionalString("timestamp.field", "The field for the timestamp." + Suffix);
    private static readonly ConfigKey<string?> StaticField = ConfigKey.OptionalString("static.field", "The field for static.value." + Suffix);
    private static readonly ConfigKey<string?> StaticValue = new("static.value", ConfigType.String, "The text of static.field.", text => text);

    private readonly SchemaCache<Schema> _schemas;
    private readonly List<(SchemaField Field, Func<ConnectRecord, Value> Read)> _insertions = [];

    private protected InsertField(bool isKey)
        : base(isKey) => _schemas = new(schema => schema.WithFields(schema.Fields.Concat(_insertions.Select(insertion => insertion.Field))));

    private protected override void ReadConfig(PluginContext context)
    {
        void Add(ConfigKey<string?> key, Schema schema, Func<ConnectRecord, Value> read)
        {
            if (context.Config.Get(key) is { } name)
                _insertions.Add((new SchemaField(name[^1] is '!' or '?' ? name[..^1] : name, name[^1] == '!' ? schema : schema.Optional()), read));
        }

        var text = context.Config.Get(StaticValue);
        _insertions.Clear();
        Add(TopicField, Schema.String, record => record.Topic);
        Add(PartitionField, Schema.Int32, record => record.Partition is { } partition ? partition : Value.Null);
        Add(OffsetField, Schema.Int64, record => (record as SinkRecord)?.Offset ?? throw new DataException($"Only a sink can use {OffsetField.Name}."));
        Add(TimestampField, Schema.Timestamp, record => record.Timestamp is { } timestamp ? JavaDate.Timestamp(timestamp) : Value.Null);
        Add(StaticField, Schema.String, _ => text);
        if (_insertions.Count == 0)
            throw new ConfigException(StaticField.Name, $"No field insertion configured. Set {StaticField.Name}, {TopicField.Name} or another field.");
        if (context.Config.IsSet(StaticField) && text is null)
            throw new ConfigException(StaticValue.Name, $"{StaticField.Name} requires {StaticValue.Name}.");
    }

    private protected override SchemaAndValue Transform(SchemaAndValue data, ConnectRecord record)
    {
        if (data.Value.IsNull)
            return data;
        if (data.Schema is not { } schema)
            return new(null, InsertSchemaless(data.Value, record));
        var values = Defaults.Copy(schema, Members.RequireStruct(data.Value, Purpose), _insertions.Count);
        for (var index = 0; index < _insertions.Count; index++)
            values[schema.Fields.Count + index] = _insertions[index].Read(record);
        var updated = _schemas[schema];
        return new(updated, updated.NewStruct(values));
    }

    private Value InsertSchemaless(Value value, ConnectRecord record)
    {
        foreach (var (field, read) in _insertions)
        {
            var map = Members.RequireMap(value, Purpose);
            if (read(record) is { IsNull: false } item)
                value = Value.FromMap(Members.With(map, field.Name, JavaDate.IsTemporal(item) ? JavaDate.ToMilliseconds(item) : item));
        }
        return value;
    }
}

/// <summary>Applies <see cref="InsertField"/> to the key.</summary>
[Plugin(Package + "InsertField$Key")]
public sealed class InsertFieldKey() : InsertField(isKey: true);

/// <summary>Applies <see cref="InsertField"/> to the value.</summary>
[Plugin(Package + "InsertField$Value")]
public sealed class InsertFieldValue() : InsertField(isKey: false);
