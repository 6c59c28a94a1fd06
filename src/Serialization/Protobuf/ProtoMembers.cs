namespace Platform.Serialization.Protobuf;

/// <summary>The messages and enums that a file or a message defines, by name.</summary>
internal sealed class ProtoMembers
{
    public ProtoMembers(ProtoFile file)
        : this(file.Messages, file.Enums, file.Extends.SelectMany(extend => extend.Fields))
    {
    }

    public ProtoMembers(ProtoMessage message)
        : this(message.Messages, message.Enums, message.AllFields)
    {
    }

    private ProtoMembers(List<ProtoMessage> messages, List<ProtoEnum> enums, IEnumerable<ProtoField> fields)
    {
        foreach (var message in messages)
            Messages.TryAdd(message.Name, (message, Messages.Count));
        foreach (var symbols in enums)
            Enums.TryAdd(symbols.Name, symbols);
        Groups = fields.Where(field => field.IsGroup).Select(field => field.Type).ToHashSet(StringComparer.Ordinal);
    }

    /// <summary>Each with its place among them.</summary>
    public Dictionary<string, (ProtoMessage Message, int At)> Messages { get; } = new(StringComparer.Ordinal);

    public Dictionary<string, ProtoEnum> Enums { get; } = new(StringComparer.Ordinal);

    /// <summary>Names of messages that are the type of a group, and come and go with its field.</summary>
    public HashSet<string> Groups { get; }
}

/// <summary>The fields of a message by number, and in which oneof each is.</summary>
internal sealed class ProtoPlaces
{
    private readonly Dictionary<int, string> _places = [];

    public ProtoPlaces(ProtoMessage message)
    {
        foreach (var field in message.Fields)
            Fields.TryAdd(field.Number, field);
        foreach (var oneof in message.Oneofs)
        {
            Oneofs.TryAdd(oneof.Name, oneof);
            foreach (var field in oneof.Fields.Where(field => Fields.TryAdd(field.Number, field)))
                _places.Add(field.Number, oneof.Name);
        }
    }

    public Dictionary<int, ProtoField> Fields { get; } = [];

    public Dictionary<string, ProtoOneof> Oneofs { get; } = new(StringComparer.Ordinal);

    /// <summary>The name of the oneof that has the field; null for one of the message itself.</summary>
    public string? OneofOf(int number) => _places.GetValueOrDefault(number);
}
