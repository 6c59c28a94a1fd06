namespace Platform.Serialization.Protobuf;

/// <summary>A message of a descriptor, with its fields by name.</summary>
internal readonly struct DescriptorPart(ProtoValue value)
{
    private readonly IEnumerable<(string Name, ProtoValue Value)> _members = ProtoMeta.Members(value);

    /// <summary>Null when it is not there.</summary>
    public string? Text(string name) => (Value(name) as ProtoValue.Text)?.Value;

    public string Name => Text("name") ?? "";

    /// <summary>A constant, or an empty text.</summary>
    public string Word(string name) => (Value(name) as ProtoValue.Word)?.Value ?? "";

    public bool Is(string name) => Word(name) == "true";

    public int? Number(string name) =>
        int.TryParse(Word(name), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;

    public IEnumerable<DescriptorPart> Parts(string name) => Items(name).Select(item => new DescriptorPart(item));

    public IEnumerable<string> Texts(string name) => Items(name).OfType<ProtoValue.Text>().Select(text => text.Value);

    public IEnumerable<int> Numbers(string name) => Items(name).OfType<ProtoValue.Word>()
        .Select(word => int.Parse(word.Value, CultureInfo.InvariantCulture));

    /// <summary>In their bytes, for <see cref="DescriptorOptions"/>.</summary>
    public List<ProtoOption> Options => Value("options") is { } options ? [new ProtoOption("", options)] : [];

    // A struct that nobody made has no members at all.
    private ProtoValue? Value(string name) => (_members ?? []).FirstOrDefault(member => member.Name == name).Value;

    private IEnumerable<ProtoValue> Items(string name) => Value(name) switch
    {
        null => [],
        ProtoValue.List list => list.Items,
        var one => [one],
    };
}
