using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture;

/// <summary>Counts the events of the current transaction for <c>provide.transaction.metadata</c>.</summary>
internal sealed class TransactionTracker
{
    private static readonly Schema KeySchema = Struct("io.debezium.connector.common.TransactionMetadataKey", new SchemaField("id", Schema.String));
    private static readonly Schema TableSchema = Struct("event.collection", new("data_collection", Schema.String), new("event_count", Schema.Int64)).Optional();

    private static readonly Schema ValueSchema = Struct("io.debezium.connector.common.TransactionMetadataValue", new("status", Schema.String),
        new("id", Schema.String), new("event_count", SourceInfo.OptionalInt64), new("data_collections", Schema.Array(TableSchema).Optional()),
        new("ts_ms", Schema.Int64));

    private readonly OrderedDictionary<string, long> _eventsByTable = [];
    private long _events;

    /// <summary>The schema of an envelope's <c>transaction</c> field.</summary>
    public static Schema BlockSchema { get; } =
        Struct("event.block", new("id", Schema.String), new("total_order", Schema.Int64), new("data_collection_order", Schema.Int64)).Optional();

    public static SchemaAndValue Key(string id) => new(KeySchema, KeySchema.NewStruct(id));

    public SchemaAndValue Begin(string id, long timeMs)
    {
        _events = 0;
        _eventsByTable.Clear();
        return new(ValueSchema, ValueSchema.NewStruct("BEGIN", id, Value.Null, Value.Null, timeMs));
    }

    public Value Count(string id, string table)
    {
        var order = _eventsByTable[table] = _eventsByTable.GetValueOrDefault(table) + 1;
        return BlockSchema.NewStruct(id, ++_events, order);
    }

    public SchemaAndValue End(string id, long timeMs)
    {
        var tables = Value.FromArray([.. _eventsByTable.Select(table => (Value)TableSchema.NewStruct(table.Key, table.Value))]);
        return new(ValueSchema, ValueSchema.NewStruct("END", id, _events, tables, timeMs));
    }

    private static Schema Struct(string name, params SchemaField[] fields) => Schema.Struct(name, fields).Named(name);
}
