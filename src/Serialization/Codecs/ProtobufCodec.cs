using Platform.Serialization.Mapping;
using Platform.Serialization.Protobuf;
using Platform.Serialization.Schemas;
using Platform.Serialization.Values;

namespace Platform.Serialization.Codecs;

/// <summary>Protobuf's encoding, preceded by Confluent's message indexes, which name one message of the schema.</summary>
internal sealed class ProtobufCodec : SchemaCodec
{
    private readonly ProtoSchema _schema;
    private readonly ProtobufLayouts _layouts;
    private readonly ProtoTypeLayout? _first;

    /// <summary>The position of each message in the file, and in the messages around it.</summary>
    private readonly Dictionary<string, int[]> _indexes = new(StringComparer.Ordinal);

    public ProtobufCodec(ProtoSchema schema)
    {
        _schema = schema;
        _layouts = new ProtobufLayouts(schema);
        _first = schema.FirstMessage is { } first ? _layouts.FindMessage(first.FullName) : null;
        AddIndexes(schema.File.Messages, schema.File.Package, []);
    }

    public override DataType Type => First.Type;

    public override JsonStyle NativeStyle => JsonStyle.Protobuf;

    private ProtoTypeLayout First => _first ?? throw new DataMismatchException("the schema defines no message");

    public override DataType? FindMessage(string fullName) => _indexes.ContainsKey(fullName) ? _layouts.FindMessage(fullName)?.Type : null;

    public override byte[] Write(Value value)
    {
        var to = new WireWriter();
        var message = First;
        if (value.Kind == ValueKind.Struct && value.AsStruct().Type.Name is { } name && name != message.RawType.Name
            && _indexes.TryGetValue(name, out var indexes))
        {
            message = _layouts.FindMessage(name)!;
            to.ZigZag(indexes.Length);
            foreach (var index in indexes)
                to.ZigZag(index);
        }
        else
        {
            // A count of zero is short for the indexes [0].
            to.ZigZag(0);
        }
        ProtobufWriter.WriteMessage(message, value, to, depth: 0);
        return to.ToArray();
    }

    internal override string? MessageOf(ReadOnlySpan<byte> data)
    {
        var from = new WireReader(data);
        var message = ReadIndexes(ref from);
        return message == First ? null : message.RawType.Name;
    }

    private protected override Value Read(ReadOnlyMemory<byte> data, out DataType type)
    {
        var from = new WireReader(data.Span);
        ProtoTypeLayout message;
        try
        {
            message = ReadIndexes(ref from);
        }
        catch (SchemaParseException error)
        {
            throw new DataMismatchException(error.Message);
        }
        type = message.Type;
        return ProtobufReader.Read(message, from.Rest);
    }

    private ProtoTypeLayout ReadIndexes(ref WireReader from)
    {
        var count = from.ZigZag();
        if (count == 0)
            return First;
        if (count < 0)
            throw new DataMismatchException("the message indexes are not zigzag-encoded. Older versions of Confluent's Python and .NET serializers "
                + "write them that way; upgrade the producer, and set use.deprecated.format=false");
        if (count > ValueLimits.MaxDepth)
            throw new DataMismatchException($"the data has {count} message indexes");
        var messages = _schema.File.Messages;
        var name = _schema.File.Package;
        for (var level = 0; level < count; level++)
        {
            var index = from.ZigZag();
            if (index < 0 || index >= messages.Count)
                throw new DataMismatchException("the data refers to a message that the schema does not define");
            name = ProtoNames.Join(name, messages[(int)index].Name);
            messages = messages[(int)index].Messages;
        }
        return _layouts.FindMessage(name)!;
    }

    private void AddIndexes(List<ProtoMessage> messages, string scope, int[] outer)
    {
        foreach (var (index, message) in messages.Index())
        {
            var name = ProtoNames.Join(scope, message.Name);
            _indexes[name] = [.. outer, index];
            AddIndexes(message.Messages, name, _indexes[name]);
        }
    }
}
