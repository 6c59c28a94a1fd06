namespace Platform.Serialization.Values;

/// <summary>Collects the fields of a struct in any order. For a wide type it stores only the fields that are set.</summary>
internal readonly struct StructBuilder
{
    private const int MaxDenseFields = 48;

    private readonly DataType _type;
    private readonly Value[]? _dense;
    private readonly Dictionary<int, Value>? _sparse;

    /// <param name="type">The struct type.</param>
    /// <param name="expectedFields">An estimate of the number of fields that will be set, at most linear in the size of the input.</param>
    public StructBuilder(DataType type, int expectedFields = 0)
    {
        _type = type;
        var count = type.FieldArray.Length;
        if (count <= MaxDenseFields || Math.Max(type.RequiredFields, expectedFields) >= count / 2)
            _dense = new Value[count];
        else
            _sparse = [];
    }

    public Value this[int index]
    {
        get => _dense is null ? _sparse!.GetValueOrDefault(index) : _dense[index];
        set
        {
            if (_dense is null)
                _sparse![index] = value;
            else
                _dense[index] = value;
        }
    }

    public StructValue Build(IReadOnlyList<KeyValuePair<string, Value>>? otherFields = null)
    {
        otherFields ??= [];
        if (_dense is null)
        {
            var fields = _sparse!.Keys.ToArray();
            var slots = _sparse.Values.ToArray();
            Array.Sort(fields, slots);
            return new StructValue(_type, slots, fields) { OtherFields = otherFields };
        }
        var count = 0;
        foreach (var value in _dense)
            count += value.Kind == ValueKind.Absent ? 0 : 1;
        return count * 4 >= _dense.Length ? new StructValue(_type, _dense, null) { OtherFields = otherFields } : Compact(_dense, count, otherFields);
    }

    // An empty message takes two bytes on the wire, and must not keep a slot for each field alive.
    private StructValue Compact(Value[] dense, int count, IReadOnlyList<KeyValuePair<string, Value>> otherFields)
    {
        var slots = new Value[count];
        var fields = new int[count];
        for (int index = 0, slot = 0; slot < count; index++)
        {
            if (dense[index].Kind == ValueKind.Absent)
                continue;
            slots[slot] = dense[index];
            fields[slot++] = index;
        }
        return new StructValue(_type, slots, fields) { OtherFields = otherFields };
    }
}
