using Platform.Serialization.Schemas;

namespace Platform.Serialization.Protobuf;

/// <summary>Reads what <see cref="OptionEncoder"/> writes.</summary>
internal sealed class OptionDecoder(ProtoSchema schema)
{
    private const string Package = "google.protobuf.";

    private readonly OptionFields _fields = new(schema);

    /// <summary>True once there was a field that no definition here knows: what was read lacks it.</summary>
    public bool SawUnknown { get; private set; }

    /// <summary>Leaves the options of descriptors in their bytes, for when the extensions that they use are known.</summary>
    public bool KeepsOptions { get; init; }

    /// <param name="data">A message of descriptor.proto.</param>
    /// <param name="kind">Its name.</param>
    public ProtoValue.Message Read(ReadOnlySpan<byte> data, string kind) =>
        Message(ProtoBuiltIns.Options.Types[Package + kind], data, 0);

    private ProtoValue.Message Message(ProtoType type, ReadOnlySpan<byte> data, int depth)
    {
        if (depth > ProtoParser.MaxNesting * 2)
            throw new SchemaParseException($"messages are nested deeper than {ProtoParser.MaxNesting}");
        var found = new Dictionary<int, (OptionField Field, ProtoType? Type, List<ProtoValue> Values)>();
        var reader = new WireReader(data);
        while (!reader.AtEnd)
        {
            var (number, wire) = reader.Tag();
            if (!found.TryGetValue(number, out var known) && _fields.Find(type, number) is { } field)
                found.Add(number, known = (field, _fields.TypeOf(field), []));
            if (known.Field is null || !IsReadable(known.Field, known.Type, wire))
            {
                SawUnknown = true;
                reader.Skip(wire, number);
                continue;
            }
            Read(ref reader, known.Field, known.Type, (number, wire), known.Values);
        }
        return new ProtoValue.Message([.. found.Values.Where(one => one.Values.Count > 0)
            .Select(one => (one.Field.Name, Value(one.Field, one.Type, one.Values, depth + 1)))]);
    }

    private static bool IsReadable(OptionField field, ProtoType? type, WireType wire) => wire == WireType.Bytes
        ? field.Field.IsRepeated || type?.Message is not null || field.Field.Type is "string" or "bytes"
        : field.Field.MapKey is null && wire == (type is null ? OptionScalars.TypeOf(field.Field.Type)
            : type.Enum is not null ? WireType.Varint : WireType.StartGroup);

    private static void Read(
        ref WireReader from, OptionField field, ProtoType? type, (int Number, WireType Wire) tag, List<ProtoValue> to)
    {
        if (field.Field.MapKey is not null || type?.Message is not null)
            to.Add(new ProtoValue.Encoded((tag.Wire == WireType.Bytes ? from.Bytes() : from.Group(tag.Number)).ToArray()));
        else if (tag.Wire != WireType.Bytes || field.Field.Type is "string" or "bytes")
            to.Add(Number(ref from, field, type));
        else
            for (var packed = new WireReader(from.Bytes()); !packed.AtEnd;)
                to.Add(Number(ref packed, field, type));
    }

    private ProtoValue Value(OptionField field, ProtoType? type, List<ProtoValue> values, int depth)
    {
        if (!field.Field.IsRepeated)
            return values[^1] is ProtoValue.Encoded ? Merged(field, type!, values, depth) : values[^1];
        var items = values.ConvertAll(value => value is ProtoValue.Encoded message
            ? Message(field.Field.MapKey is null ? type! : OptionMaps.EntryOf(field), message.Bytes, depth) : value);
        return items.Count == 1 ? items[0] : new ProtoValue.List(items);
    }

    // A message that comes in two parts is both of them.
    private ProtoValue Merged(OptionField field, ProtoType type, List<ProtoValue> parts, int depth)
    {
        var bytes = parts.SelectMany(part => ((ProtoValue.Encoded)part).Bytes).ToArray();
        return KeepsOptions && field.Name == "options" ? new ProtoValue.Encoded(bytes) : Message(type, bytes, depth);
    }

    private static ProtoValue Number(ref WireReader from, OptionField field, ProtoType? type)
    {
        if (type?.Enum is null)
            return OptionScalars.Read(ref from, field.Field.Type);
        var number = from.Int32();
        return new ProtoValue.Word(type.Enum.Constants.Find(constant => constant.Number == number)?.Name
            ?? number.ToString(System.Globalization.CultureInfo.InvariantCulture));
    }
}
