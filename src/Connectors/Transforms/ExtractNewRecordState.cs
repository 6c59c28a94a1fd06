using Platform.Connect.Mappings;
using Platform.Connectors.Converters;

namespace Platform.Connectors.Transforms;

/// <summary>Replaces a Debezium change event with the row after the change.</summary>
[Plugin(ChangeEvents.Package + "ExtractNewRecordState", ChangeEvents.Package + "UnwrapFromEnvelope")]
public sealed class ExtractNewRecordState : Transformation
{
    private const string DeletedField = "__deleted";

    private static readonly ConfigKey<string> Mode = ConfigKey.Choice("delete.tombstone.handling.mode", "How a delete and the tombstone after it are handled.",
        "tombstone", "tombstone", "drop", "rewrite", "rewrite-with-tombstone", "delete-to-tombstone");

    private static readonly ConfigKey<string> OldMode = ConfigKey.Choice("delete.handling.mode",
        "The older config for deletes. It applies if it or drop.tombstones is set, and delete.tombstone.handling.mode is not.",
        "drop", "drop", "rewrite", "none");

    private static readonly ConfigKey<bool> DropTombstones = ConfigKey.Boolean("drop.tombstones", "The older config for tombstones.", true);
    private static readonly ConfigKey<string?> RouteByField = ConfigKey.OptionalString("route.by.field", "The column whose value becomes the topic name.");

    private static readonly ConfigKey<IReadOnlyList<string>> AddFields = ConfigKey.List("add.fields",
        "Metadata to add to the value, such as op, table, source.ts_ms or lsn:position.")
        .WithAliases("add.source.fields");

    private static readonly ConfigKey<string> FieldPrefix = ConfigKey.String("add.fields.prefix", "The prefix of added fields.", "__");
    private static readonly ConfigKey<IReadOnlyList<string>> AddHeaders =
        ConfigKey.List("add.headers", "Metadata to add as headers, written as in add.fields.");
    private static readonly ConfigKey<string> HeaderPrefix = ConfigKey.String("add.headers.prefix", "The prefix of added headers.", "__");
    private static readonly ConfigKey<bool> OperationHeader =
        ConfigKey.Boolean("operation.header", "The older way to add the header __debezium-operation.", false);
    private static readonly ConfigKey<string?> DropHeader = ConfigKey.OptionalString("drop.fields.header.name", "A header that lists fields to remove.");
    private static readonly ConfigKey<bool> DropFromKey =
        ConfigKey.Boolean("drop.fields.from.key", "Whether those fields are also removed from the key.", false);

    private static readonly ConfigKey<bool> KeepRequired =
        ConfigKey.Boolean("drop.fields.keep.schema.compatible", "Whether only optional fields are removed.", true);

    private readonly SchemaCache<Schema> _schemas;
    private NullDefaults _defaults = NullDefaults.Never;
    private Deletes _deletes;
    private bool _keepsTombstones;
    private string? _routeByField;
    private Metadata[] _fields = [];
    private Metadata[] _headers = [];
    private FieldDropper? _dropper;

    /// <summary>Creates the transformation.</summary>
    public ExtractNewRecordState() => _schemas = new(RowSchemaOf);

    private enum Deletes
    {
        Drop,
        Rewrite,
        NullWithSchema,
        Tombstone,
    }

    /// <inheritdoc/>
    public override IReadOnlyList<ConfigKey> ConfigKeys => [.. base.ConfigKeys, NullDefaults.Replace];

    /// <inheritdoc/>
    public override void Configure(PluginContext context)
    {
        var config = context.Config;
        var usesOldConfigs = !config.IsSet(Mode) && (config.IsSet(OldMode) || config.IsSet(DropTombstones));
        var mode = config.Get(usesOldConfigs ? OldMode : Mode);
        _deletes = mode switch
        {
            "drop" => Deletes.Drop,
            "tombstone" or "none" => Deletes.NullWithSchema,
            "delete-to-tombstone" => Deletes.Tombstone,
            _ => Deletes.Rewrite,
        };
        _keepsTombstones = usesOldConfigs ? !config.Get(DropTombstones) : mode == "rewrite-with-tombstone";
        _defaults = NullDefaults.From(context);
        _routeByField = config.Get(RouteByField);
        _fields = [.. config.Get(AddFields).Select(text => Metadata.Parse(AddFields, text, config.Get(FieldPrefix)))];
        _headers = [.. config.Get(AddHeaders).Select(text => Metadata.Parse(AddHeaders, text, config.Get(HeaderPrefix)))];
        if (config.Get(OperationHeader))
            _headers = [.. _headers, new Metadata(null, "op", "__debezium-operation")];
        _dropper = config.Get(DropHeader) is { } header ? new FieldDropper(header, config.Get(DropFromKey), config.Get(KeepRequired)) : null;
    }

    /// <inheritdoc/>
    public override ConnectRecord? Apply(ConnectRecord record)
    {
        var envelope = record.Value;
        if (envelope.Value.IsNull)
            return _keepsTombstones ? WithTombstoneHeaders(record) : null;
        if (!ChangeEvents.IsEnvelope(envelope))
            return record;
        var row = envelope.Field("after");
        var isDelete = row.Value.IsNull;
        if (isDelete && (_deletes == Deletes.Drop || ChangeEvents.OperationOf(envelope) == "t"))
            return null;
        var state = isDelete ? envelope.Field("before") : row;
        if (isDelete && _deletes == Deletes.Tombstone)
            row = SchemaAndValue.Null;
        else if (!isDelete || (_deletes == Deletes.Rewrite && !state.Value.IsNull))
            row = Unwrap(envelope, state, isDelete);
        var result = record with
        {
            Topic = _routeByField is not null && state.Field(_routeByField).Value is { IsNull: false } topic ? topic.ToString() : record.Topic,
            Value = row,
            Headers = _headers.Length == 0 ? record.Headers : [.. record.Headers, .. HeadersOf(envelope)],
        };
        return _dropper?.Apply(result) ?? result;
    }

    private IEnumerable<ConnectHeader> HeadersOf(SchemaAndValue envelope) => _headers.Select(header =>
        new ConnectHeader(header.Name, new(header.SchemaIn(envelope.Schema!), header.ValueIn(envelope, _defaults))));

    private ConnectRecord WithTombstoneHeaders(ConnectRecord record)
    {
        var operations = _headers.Where(header => header is { Parent: null, Field: "op" });
        return record with { Headers = [.. record.Headers, .. operations.Select(header => new ConnectHeader(header.Name, new(Schema.String, "d")))] };
    }

    private SchemaAndValue Unwrap(SchemaAndValue envelope, SchemaAndValue state, bool isDelete)
    {
        var schema = _schemas[envelope.Schema!];
        var next = state.Schema!.Fields.Count;
        if (next + _fields.Length + (_deletes == Deletes.Rewrite ? 1 : 0) != schema.Fields.Count)
            throw new DataException("The fields 'before' and 'after' of the change event have different schemas.");
        var values = _defaults.Copy(state.Schema, Members.RequireStruct(state.Value, "unwrapping a change event"), schema.Fields.Count - next);
        if (_deletes == Deletes.Rewrite)
            values[next++] = isDelete ? "true" : "false";
        foreach (var field in _fields)
            values[next++] = field.ValueIn(envelope, _defaults);
        return new(schema, schema.NewStruct(values));
    }

    private Schema RowSchemaOf(Schema envelope)
    {
        var row = envelope.Fields[Members.RequireField(envelope, "after")].Schema;
        SchemaField[] marker = _deletes == Deletes.Rewrite ? [new(DeletedField, Schema.String.Optional())] : [];
        return row.WithFields([.. row.Fields, .. marker, .. _fields.Select(field => new SchemaField(field.Name, field.SchemaIn(envelope)))]);
    }

    /// <summary>A field of the envelope or of one of its structs, and the name under which it is added.</summary>
    private sealed record Metadata(string? Parent, string Field, string Name)
    {
        private readonly SchemaCache<Schema> _optional = new(schema => schema.Optional());

        public static Metadata Parse(ConfigKey key, string text, string prefix)
        {
            var parts = text.Split(':', StringSplitOptions.TrimEntries);
            var name = prefix + (parts.Length > 1 ? parts[1] : parts[0].Replace('.', '_'));
            return parts[0].Split('.') switch
            {
                _ when parts.Length > 2 => throw key.Invalid(text, "Write field or field:name"),
                [("op" or "ts_ms" or "ts_us" or "ts_ns") and var field] => new(null, field, name),
                [("id" or "total_order" or "data_collection_order") and var field] => new("transaction", field, name),
                [var field] => new("source", field, name),
                [var parent, var field] => new(parent, field, name),
                _ => throw key.Invalid(text, "Write field or struct.field"),
            };
        }

        public Schema SchemaIn(Schema envelope) => _optional[ParentIn(new(envelope, Value.Null)).Field(Field).Schema!];

        public Value ValueIn(SchemaAndValue envelope, NullDefaults defaults)
        {
            var (schema, value) = ParentIn(envelope).Field(Field);
            return defaults.Apply(schema, value, Name);
        }

        private SchemaAndValue ParentIn(SchemaAndValue envelope) => Parent is null ? envelope : envelope.Field(Parent);
    }
}
