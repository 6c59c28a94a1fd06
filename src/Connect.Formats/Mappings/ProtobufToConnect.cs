using Platform.Serialization.Protobuf;

namespace Platform.Connect.Mappings;

/// <summary>Derives a Connect schema from a Protobuf message, as Confluent's ProtobufData does.</summary>
internal sealed class ProtobufToConnect(ProtoSchema proto, bool usesFullNames, bool usesOptional, bool usesWrappers)
{
    private readonly ExpansionGuard _guard = new();

    /// <summary>A wrapper at the top stands for its value.</summary>
    public Schema Convert(ProtoType message, DataType type) => type.Kind == DataKind.Struct ? MessageOf(message, type) : ScalarOf(type);

    private static Schema ScalarOf(DataType type) => type.Kind switch
    {
        DataKind.Boolean => Schema.Boolean,
        DataKind.Int32 => Schema.Int32,
        DataKind.Int64 or DataKind.UInt32 or DataKind.UInt64 => Schema.Int64,
        DataKind.Float => Schema.Float32,
        DataKind.Double => Schema.Float64,
        DataKind.Bytes => Schema.Bytes,
        DataKind.String or DataKind.Enum => Schema.String,
        DataKind.Timestamp => Schema.Timestamp,
        DataKind.Duration => ProtobufLogicalTypes.DurationSchema,
        _ => UntypedJson.Schema,
    };

    private static int? NumberParameter(ProtoField field, string name) =>
        int.TryParse(ProtoMeta.Param(field.Options, ProtoMeta.Field, name), CultureInfo.InvariantCulture, out var number) ? number : null;

    private string NameOf(ProtoType type) => usesFullNames ? type.FullName : type.FullName[(type.FullName.LastIndexOf('.') + 1)..];

    private Schema MessageOf(ProtoType message, DataType type) => _guard.Enter(() =>
    {
        SchemaField Member(ProtoField field, bool isInOneof) => FieldOf(field, message.FullName, type.Fields[type.IndexOf(field.Name)].Type, isInOneof);

        var oneofs = message.Message!.Oneofs.Select((oneof, index) => new SchemaField($"{oneof.Name}_{index}",
            Schema.Struct(ConfluentNames.ProtobufUnionPrefix + oneof.Name, oneof.Fields.Select(field => Member(field, isInOneof: true))).Optional()));
        return Schema.Struct(NameOf(message), oneofs.Concat(message.Message.Fields.Select(field => Member(field, isInOneof: false))));
    });

    private SchemaField FieldOf(ProtoField field, string scope, DataType type, bool isInOneof)
    {
        var declared = ProtoScalars.IsScalar(field.Type) ? null : proto.Resolve(field.Type, scope);
        var schema = ItemOf(field, declared, field.IsRepeated ? type.Items : type);
        if (field.IsRepeated)
            schema = field.MapKey is null ? Schema.Array(schema) : Schema.Map(ScalarOf(type.Keys), schema);
        var hasPresence = isInOneof || field.IsRepeated || field.Label == "optional" || declared?.Message is not null;
        schema = schema with { IsOptional = hasPresence || !(usesOptional || usesWrappers) };
        return new(field.Name, schema.WithParameter(ConfluentNames.ProtobufTag, field.Number.ToString(CultureInfo.InvariantCulture)));
    }

    private Schema ItemOf(ProtoField field, ProtoType? declared, DataType type) => declared?.FullName switch
    {
        null when type.Kind == DataKind.Int32 && ProtoMeta.Param(field.Options, ProtoMeta.Field, ConfluentNames.Type) is ("int8" or "int16") and var name =>
            ConfluentNames.Narrow(name, Schema.Int32),
        null => ScalarOf(type),
        ProtobufLogicalTypes.Decimal => Schema.Decimal(NumberParameter(field, "scale") ?? 0, NumberParameter(field, "precision")),
        ProtobufLogicalTypes.Date => Schema.Date,
        ProtobufLogicalTypes.Time => Schema.Time,
        _ when type.Kind == DataKind.Struct => MessageOf(declared, type),
        _ when !usesWrappers && declared.Message?.Fields is [{ Name: "value" }] =>
            Schema.Struct(NameOf(declared), new SchemaField("value", ScalarOf(type).Optional())),
        _ => ScalarOf(type),
    };
}
