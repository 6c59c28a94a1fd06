using Platform.Connect;
using Platform.Connect.Mappings;
using Platform.Serialization.Registry;
using Platform.Serialization.Schemas;
using Platform.Sql.Types;

namespace Platform.Sql.Formats;

/// <summary>Derives a schema from a row's type by way of Connect's schemas. The names are ksqlDB's, so that its subjects stay compatible.</summary>
internal sealed class DerivedSchema
{
    private const string AvroNamespace = "io.confluent.ksql.avro_schemas";

    private readonly bool _isAvro;
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);

    private DerivedSchema(bool isAvro) => _isAvro = isAvro;

    public static SchemaDraft Of(FormatSpec format, SqlType type)
    {
        var options = new MappingOptions();
        var isAvro = format.Name == "AVRO";
        var name = format.FullName ?? (isAvro ? $"{AvroNamespace}.KsqlDataSourceSchema" : null);
        var schema = new DerivedSchema(isAvro).Convert(type, name ?? "") with { IsOptional = false };
        if (isAvro)
            return new SchemaDraft(ConnectToAvro.Convert(schema, options), SchemaTypes.Avro, []);
        if (type.Kind == SqlKind.Struct)
            schema = schema with { Name = name };
        if (format.Name == "JSON_SR")
        {
            var json = new ConnectToJsonSchema(options, allowsAdditionalProperties: true, listsRequired: false).Convert(schema);
            return new SchemaDraft(SchemaJson.Print(json), SchemaTypes.Json, []);
        }
        var protobuf = new ConnectToProtobuf(options, format.Nulls == ProtobufNulls.Optional, format.Nulls == ProtobufNulls.Wrapper);
        return new SchemaDraft(protobuf.Convert(schema).Text, SchemaTypes.Protobuf, []);
    }

    private Schema Convert(SqlType type, string path) => (type.Kind switch
    {
        SqlKind.Boolean => Schema.Boolean,
        SqlKind.Integer => Schema.Int32,
        SqlKind.BigInt => Schema.Int64,
        SqlKind.Double => Schema.Float64,
        SqlKind.Decimal => Schema.Decimal(type.Scale, type.Precision),
        SqlKind.Bytes => Schema.Bytes,
        SqlKind.Time => Schema.Time,
        SqlKind.Date => Schema.Date,
        SqlKind.Timestamp => Schema.Timestamp,
        SqlKind.Array => Schema.Array(Convert(type.Item!, path)),
        SqlKind.Map => MapOf(type, path),
        SqlKind.Struct => Schema.Struct(NameOf(path), type.Fields.Select(field => new SchemaField(field.Name, Convert(field.Type, $"{path}_{field.Name}")))),
        _ => Schema.String,
    }).Optional();

    // An optional key makes the Avro map an array of entries, as in ksqlDB.
    private Schema MapOf(SqlType type, string path) =>
        Schema.Map(_isAvro ? Schema.String.Optional() : Schema.String, Convert(type.Item!, $"{path}_MapValue")) with { Name = NameOf(path) };

    // Avro requires a unique name for each record.
    private string? NameOf(string path)
    {
        if (!_isAvro)
            return null;
        while (!_names.Add(path))
            path += "_";
        return path;
    }
}
