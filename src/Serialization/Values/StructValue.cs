namespace Platform.Serialization.Values;

/// <summary>The fields of an Avro record, a Protobuf message or a JSON object.</summary>
public sealed class StructValue
{
    /// <summary>Creates a struct with one value for each field of <paramref name="type"/>, in the order of the fields.</summary>
    public StructValue(DataType type, params Value[] values)
        : this(type, values, null)
    {
        if (type.Kind != DataKind.Struct || values.Length != type.FieldArray.Length)
            throw new ArgumentException($"The type {type} has {type.FieldArray.Length} fields, but {values.Length} values were given.", nameof(values));
    }

    internal StructValue(DataType type, Value[] slots, int[]? slotFields)
    {
        Type = type;
        Slots = slots;
        SlotFields = slotFields;
    }

    /// <summary>The type of the struct.</summary>
    public DataType Type { get; }

    /// <summary>Properties of a JSON object that its schema allows but does not declare.</summary>
    public IReadOnlyList<KeyValuePair<string, Value>> OtherFields { get; internal init; } = [];

    /// <summary>The stored values, in the order of the fields. A slot may be absent.</summary>
    internal Value[] Slots { get; }

    /// <summary>The field of each slot, or null if every field has a slot. A wide Protobuf message usually sets few fields, and its
    /// memory must not depend on the others.</summary>
    private int[]? SlotFields { get; }

    /// <summary>Gets a field by index. A field that is not set yields its default, or <see cref="Value.Absent"/>.</summary>
    public Value this[int index]
    {
        get
        {
            var value = Stored(index);
            return value.Kind == ValueKind.Absent ? Type.FieldArray[index].Default : value;
        }
    }

    /// <summary>Gets a field by name. A field that is not set yields its default, or <see cref="Value.Absent"/>.</summary>
    /// <exception cref="KeyNotFoundException">The type has no such field.</exception>
    public Value this[string name] =>
        Type.IndexOf(name) is var index and >= 0 ? this[index] : throw new KeyNotFoundException($"The type {Type} has no field '{name}'.");

    /// <summary>Whether the field has a value of its own.</summary>
    public bool IsSet(int index) => Stored(index).Kind != ValueKind.Absent;

    /// <inheritdoc/>
    public override string ToString() => ((Value)this).ToString();

    internal int FieldOfSlot(int slot) => SlotFields is null ? slot : SlotFields[slot];

    /// <summary>Lists the fields that are set, by name.</summary>
    internal KeyValuePair<Value, Value>[] ToEntries()
    {
        var entries = new List<KeyValuePair<Value, Value>>(Slots.Length);
        for (var slot = 0; slot < Slots.Length; slot++)
        {
            if (Slots[slot].Kind != ValueKind.Absent)
                entries.Add(new(Type.FieldArray[FieldOfSlot(slot)].Name, Slots[slot]));
        }
        foreach (var (name, value) in OtherFields)
            entries.Add(new(name, value));
        return [.. entries];
    }

    private Value Stored(int index)
    {
        if (SlotFields is null)
            return Slots[index];
        var slot = Array.BinarySearch(SlotFields, index);
        return slot < 0 ? Value.Absent : Slots[slot];
    }
}
