using Google.Protobuf;
using Google.Protobuf.Reflection;
using Platform.Serialization.Languages;
using Platform.Serialization.Protobuf;
using Platform.Serialization.Values;

namespace Platform.Serialization.Tests.RoundTrips;

/// <summary>Reads bytes with Google.Protobuf's descriptors and input stream. The library has no message class for a schema that is
/// known only at run time.</summary>
internal static class GoogleProtobufOracle
{
    public static Value Read(string schema, byte[] bytes, DataType type)
    {
        var language = new ProtobufLanguage();
        var descriptor = language.Print(language.Read(schema, [], new ParseOptions(IsNew: true, Normalize: false)).Model, "serialized");
        var file = FileDescriptor.BuildFromByteStrings([ByteString.FromBase64(descriptor)])[0];
        return ReadMessage(file.MessageTypes[0], bytes, type);
    }

    private static StructValue ReadMessage(MessageDescriptor message, byte[] bytes, DataType type)
    {
        var items = type.Fields.Select(_ => new List<Value>()).ToArray();
        using var input = new CodedInputStream(bytes);
        while (input.ReadTag() is var tag and not 0)
        {
            var field = message.FindFieldByNumber(WireFormat.GetTagFieldNumber(tag));
            var index = type.IndexOf(field.Name);
            items[index].AddRange(ReadItems(field, input, ItemType(field, type.Fields[index].Type)));
        }
        return new StructValue(type, [.. type.Fields.Zip(items, Combine)]);
    }

    private static DataType ItemType(FieldDescriptor field, DataType type)
    {
        if (field.IsMap)
            return DataType.Struct(null, new Field("key", type.Keys), new Field("value", type.Items));
        return field.IsRepeated ? type.Items : type;
    }

    private static Value Combine(Field field, List<Value> items) => field.Type.Kind switch
    {
        _ when items.Count == 0 => Value.Absent,
        DataKind.Array => Value.FromArray([.. items]),
        DataKind.Map => Value.FromMap([.. items.Select(entry => KeyValuePair.Create(entry["key"], entry["value"]))]),
        _ => Assert.Single(items),
    };

    private static IEnumerable<Value> ReadItems(FieldDescriptor field, CodedInputStream input, DataType type)
    {
        if (!field.IsRepeated || !field.IsPacked || field.FieldType is FieldType.String or FieldType.Bytes or FieldType.Message)
        {
            yield return ReadOne(field, input, type);
            yield break;
        }
        using var packed = new CodedInputStream(input.ReadBytes().ToByteArray());
        while (!packed.IsAtEnd)
            yield return ReadOne(field, packed, type);
    }

    private static Value ReadOne(FieldDescriptor field, CodedInputStream input, DataType type) => field.FieldType switch
    {
        FieldType.Int32 => (Value)(long)input.ReadInt32(),
        FieldType.Int64 => input.ReadInt64(),
        FieldType.UInt32 => (long)input.ReadUInt32(),
        FieldType.UInt64 => Value.FromUInt64(input.ReadUInt64()),
        FieldType.SInt32 => (long)input.ReadSInt32(),
        FieldType.SInt64 => input.ReadSInt64(),
        FieldType.Fixed32 => (long)input.ReadFixed32(),
        FieldType.Fixed64 => Value.FromUInt64(input.ReadFixed64()),
        FieldType.SFixed32 => (long)input.ReadSFixed32(),
        FieldType.SFixed64 => input.ReadSFixed64(),
        FieldType.Bool => input.ReadBool(),
        FieldType.Float => input.ReadFloat(),
        FieldType.Double => input.ReadDouble(),
        FieldType.String => input.ReadString(),
        FieldType.Bytes => input.ReadBytes().ToByteArray(),
        FieldType.Enum => field.EnumType.FindValueByNumber(input.ReadEnum()).Name,
        _ => ReadMessage(field.MessageType, input.ReadBytes().ToByteArray(), type),
    };
}
