using Platform.Serialization.Protobuf;
using Platform.Serialization.Text;
using Platform.Serialization.Values;

namespace Platform.Serialization.Codecs;

/// <summary>The layouts of all types that a Protobuf schema defines or imports.</summary>
internal sealed class ProtobufLayouts : IMessagePacker
{
    private const string AnyMessage = "google.protobuf.Any";
    private const string NullEnum = "google.protobuf.NullValue";

    private readonly ProtoSchema _schema;
    private readonly Dictionary<string, ProtoTypeLayout> _byName = new(StringComparer.Ordinal);

    public ProtobufLayouts(ProtoSchema schema)
    {
        _schema = schema;
        // All types are declared before any field, because messages may refer to each other.
        foreach (var (name, type) in schema.Types)
            _byName[name] = type.Enum is { } symbols ? DeclareEnum(name, symbols) : DeclareMessage(name, type.Message!);
        var extensions = schema.Extensions.Values.ToLookup(extension => extension.Extended, StringComparer.Ordinal);
        foreach (var type in schema.Types.Values.Where(type => type.Message is not null))
            SetFields(_byName[type.FullName], [.. FieldsOf(type, extensions[type.FullName]).OrderBy(field => field.Layout.Number)]);
    }

    public ProtoTypeLayout? FindMessage(string fullName) => _byName.GetValueOrDefault(fullName) is { Encoding: ProtoEncoding.Message } found ? found : null;

    public DataType? Resolve(string typeUrl) => MessageOf(typeUrl)?.Type;

    public byte[] Pack(string typeUrl, Value message)
    {
        var to = new WireWriter();
        ProtobufWriter.WriteMessage(MessageOf(typeUrl)!, message, to, depth: 0);
        return to.ToArray();
    }

    public Value Unpack(string typeUrl, ReadOnlySpan<byte> data) => ProtobufReader.Read(MessageOf(typeUrl)!, data);

    private ProtoTypeLayout? MessageOf(string typeUrl) => FindMessage(typeUrl[(typeUrl.LastIndexOf('/') + 1)..]);

    private static ProtoTypeLayout DeclareEnum(string name, ProtoEnum symbols)
    {
        if (name == NullEnum)
            return new ProtoTypeLayout(ProtoEncoding.Enum, DataType.Of(DataKind.Null));
        var type = new DataType(DataKind.Enum) { Name = name, SymbolArray = [.. symbols.Constants.Select(one => one.Name)], IsOpen = true };
        var layout = new ProtoTypeLayout(ProtoEncoding.Enum, type) { EnumNumbers = [.. symbols.Constants.Select(one => one.Number)] };
        foreach (var (index, number) in layout.EnumNumbers.Index())
            layout.IndexByNumber.TryAdd(number, index);
        return layout;
    }

    private ProtoTypeLayout DeclareMessage(string name, ProtoMessage message)
    {
        var isAny = name == AnyMessage && WellKnownMessage.Signature(message) == "string bytes";
        var type = new DataType(DataKind.Struct) { Name = name, Packer = isAny ? this : null };
        return new ProtoTypeLayout(ProtoEncoding.Message, type) { WellKnown = WellKnownMessage.Find(name, message) };
    }

    private static void SetFields(ProtoTypeLayout message, (Field Field, ProtoFieldLayout Layout)[] fields)
    {
        message.RawType.FieldArray = [.. fields.Select(field => field.Field)];
        message.Fields = [.. fields.Select(field => field.Layout)];
        foreach (var (index, field) in message.Fields.Index())
            message.IndexByNumber.TryAdd(field.Number, index);
    }

    private IEnumerable<(Field Field, ProtoFieldLayout Layout)> FieldsOf(ProtoType type, IEnumerable<ProtoExtension> extensions)
    {
        foreach (var field in type.Message!.Fields)
            yield return ConvertField(field, type.FullName, type.File, oneof: null, extensionName: null);
        foreach (var oneof in type.Message.Oneofs)
        {
            foreach (var field in oneof.Fields)
                yield return ConvertField(field, type.FullName, type.File, oneof.Name, extensionName: null);
        }
        foreach (var extension in extensions)
            yield return ConvertField(extension.Field, extension.Scope, extension.File, oneof: null, $"[{extension.FullName}]");
    }

    private (Field, ProtoFieldLayout) ConvertField(ProtoField field, string scope, ProtoFile file, string? oneof, string? extensionName)
    {
        var item = LayoutOf(field.Type, scope);
        var type = field.IsRepeated ? DataType.Array(item.Type) : item.Type;
        var defaultValue = Value.FromArray();
        var isGroup = item.Encoding == ProtoEncoding.Message && ProtoFeatures.IsDelimited(file, field);
        if (field.MapKey is { } keyType)
        {
            var key = LayoutOf(keyType, scope);
            type = DataType.Map(key.Type, item.Type);
            defaultValue = Value.FromMap();
            item = MapEntry(key, item);
        }
        else if (!field.IsRepeated)
        {
            var hasPresence = oneof is not null || item.Encoding == ProtoEncoding.Message || ProtoFeatures.HasPresence(file, field);
            defaultValue = hasPresence ? DeclaredDefault(field, type) : ProtobufScalars.Zero(item);
        }
        var converted = new Field(extensionName ?? field.Name, type)
        {
            JsonName = extensionName ?? ProtoJsonNames.Of(field),
            IsOptional = !ProtoFeatures.IsRequired(file, field),
            IsUnsetByNull = !type.IsNullable,
            Oneof = oneof,
            Default = defaultValue,
        };
        var isPacked = field.IsRepeated && item.WireType != WireType.Bytes && ProtoFeatures.IsPacked(file, field);
        return (converted, new ProtoFieldLayout(field.Number, item, field.IsRepeated, isPacked, isGroup));
    }

    // A map is a repeated message with the key as field 1 and the value as field 2.
    private static ProtoTypeLayout MapEntry(ProtoTypeLayout key, ProtoTypeLayout value)
    {
        static (Field, ProtoFieldLayout) Part(string name, int number, ProtoTypeLayout type) =>
            (new Field(name, type.Type), new ProtoFieldLayout(number, type, IsRepeated: false, IsPacked: false, IsGroup: false));

        var entry = new ProtoTypeLayout(ProtoEncoding.Message, new DataType(DataKind.Struct));
        SetFields(entry, [Part("key", 1, key), Part("value", 2, value)]);
        return entry;
    }

    private static Value DeclaredDefault(ProtoField field, DataType type)
    {
        var text = field.Options.Find(option => option.Name == "default")?.Value switch
        {
            ProtoValue.Text quoted when type.Kind == DataKind.String => quoted.Value,
            ProtoValue.Word word => word.Value,
            _ => null,
        };
        return text is not null && ValueText.TryParse(type, text, out var value) is null ? value : Value.Absent;
    }

    private ProtoTypeLayout LayoutOf(string typeName, string scope)
    {
        if (ProtoScalars.IsScalar(typeName))
            return ProtobufScalars.Layouts[typeName];
        if (_schema.Resolve(typeName, scope) is { } type)
            return _byName[type.FullName];
        return new ProtoTypeLayout(ProtoEncoding.Undefined, new DataType(DataKind.Struct) { Name = typeName });
    }
}
