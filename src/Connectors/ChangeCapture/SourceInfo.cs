using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture;

/// <summary>The <c>source</c> struct of a connector's events. All connectors share its first fields.</summary>
/// <param name="connector">Debezium's short name for the connector, such as <c>postgresql</c>.</param>
/// <param name="fields">The connector's own fields.</param>
internal sealed class SourceInfo(string connector, params SchemaField[] fields)
{
    /// <summary>The Debezium release whose output the connectors match.</summary>
    public const string Version = "3.6.1.Final";

    private const string SnapshotMarkers = "true,first,first_in_data_collection,last_in_data_collection,last,false,incremental";

    public static Schema OptionalString { get; } = Schema.String.Optional();

    public static Schema OptionalInt64 { get; } = Schema.Int64.Optional();

    public string Connector { get; } = connector;

    public Schema Schema { get; } = Schema.Struct($"io.debezium.connector.{connector}.Source",
    [
        new("version", Schema.String), new("connector", Schema.String), new("name", Schema.String), new("ts_ms", Schema.Int64),
        new("snapshot", OptionalString.Named(DebeziumTypes.Enum).WithParameter("allowed", SnapshotMarkers) with { Default = "false" }),
        new("db", Schema.String), new("sequence", OptionalString), new("ts_us", OptionalInt64), new("ts_ns", OptionalInt64), .. fields,
    ]) with
    { Version = 1 };

    public static long Micros(DateTimeOffset time) => (time - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    /// <summary>Creates the schema of one of the connector's other structs.</summary>
    public Schema Struct(string name, params SchemaField[] members) => Schema.Struct($"io.debezium.connector.{Connector}.{name}", members) with { Version = 1 };

    public StructValue Create(string server, long micros, string? snapshot, string database, string? sequence, params ReadOnlySpan<Value> own) =>
        Schema.NewStruct([Version, Connector, server, micros / 1000, snapshot, database, sequence, micros, micros * 1000, .. own]);
}
