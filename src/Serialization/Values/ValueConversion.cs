namespace Platform.Serialization.Values;

/// <summary>Matches structs and unions with a type that they were not created for.</summary>
internal static class ValueConversion
{
    /// <summary>Gets a value as a struct of <paramref name="type"/>. Other structs and maps are matched by field name.</summary>
    /// <exception cref="DataMismatchException">The value is not an object, or the type lacks one of its fields.</exception>
    public static StructValue ToStruct(DataType type, Value value)
    {
        if (value.Kind == ValueKind.Struct && value.AsStruct().Type == type)
            return value.AsStruct();
        var fields = new StructBuilder(type);
        foreach (var (key, item) in ToEntries(type, value).Span)
        {
            var index = type.IndexOf(key.ToString());
            if (index < 0)
                throw UnknownField(type, key.ToString());
            fields[index] = item;
        }
        if (value.Kind == ValueKind.Struct)
            CopyDefaults(value.AsStruct(), type, fields);
        return fields.Build();
    }

    /// <summary>Gets the entries of a map, or the fields of a struct.</summary>
    public static ReadOnlyMemory<KeyValuePair<Value, Value>> ToEntries(DataType type, Value value) => value.Kind switch
    {
        ValueKind.Map => value.AsMap(),
        ValueKind.Struct => value.AsStruct().ToEntries(),
        _ => throw new DataMismatchException(ScalarConversion.Mismatch(type, value)),
    };

    public static ReadOnlySpan<Value> ToItems(DataType type, Value value) =>
        value.Kind == ValueKind.Array ? value.AsArray().Span : throw new DataMismatchException(ScalarConversion.Mismatch(type, value));

    /// <summary>Chooses the branch of a union for a value: the one it was read from, then one of its own kind, then any that fits.</summary>
    /// <exception cref="DataMismatchException">No branch fits.</exception>
    public static int ChooseBranch(DataType union, Value value)
    {
        var branches = union.BranchArray;
        // With a single candidate, that type reports a mismatch with more detail.
        if (branches is [{ Kind: DataKind.Null }, _])
            return value.IsNull ? 0 : 1;
        if (branches is [_, { Kind: DataKind.Null }])
            return value.IsNull ? 1 : 0;
        if ((uint)value.Branch < (uint)branches.Length && IsOfKind(branches[value.Branch], value) && MayFit(branches[value.Branch], value))
            return value.Branch;
        var index = Array.FindIndex(branches, branch => IsOfKind(branch, value) && MayFit(branch, value));
        if (index < 0)
            index = Array.FindIndex(branches, branch => MayFit(branch, value));
        return index >= 0 ? index : throw new DataMismatchException(ScalarConversion.Mismatch(union, value));
    }

    public static DataMismatchException UnknownField(DataType type, string name) =>
        new($"{type} has no field '{DataMismatchException.Excerpt(name)}'") { Path = "/" + DataMismatchException.Excerpt(name) };

    public static DataMismatchException MissingField(Field field) => new($"the field '{field.Name}' is missing") { Path = "/" + field.Name };

    public static DataMismatchException OneofConflict(Field first, Field second) =>
        new($"'{first.Name}' and '{second.Name}' belong to the oneof '{first.Oneof}', so only one of them may be set") { Path = "/" + second.Name };

    // A Protobuf field that is not on the wire is zero, whatever default the other schema has.
    private static void CopyDefaults(StructValue source, DataType type, StructBuilder target)
    {
        foreach (var (position, field) in source.Type.FieldArray.Index())
        {
            if (field.Default.Kind != ValueKind.Absent && !source.IsSet(position) && type.IndexOf(field.Name) is var index and >= 0)
                target[index] = field.Default;
        }
    }

    private static bool IsOfKind(DataType type, Value value) => value.Kind switch
    {
        ValueKind.Integer => type.Kind is >= DataKind.Int32 and <= DataKind.UInt64,
        ValueKind.Float => type.Kind == DataKind.Float,
        ValueKind.Double => type.Kind == DataKind.Double,
        ValueKind.Decimal => type.Kind == DataKind.Decimal,
        ValueKind.Map => type.Kind == DataKind.Map,
        ValueKind.Struct => type.Kind == DataKind.Struct && type.Name == value.AsStruct().Type.Name,
        _ => true,
    };

    // Containers are not checked in depth: nested unions would take exponential time.
    private static bool MayFit(DataType type, Value value) => type.Kind switch
    {
        DataKind.Any => true,
        DataKind.Array => value.Kind == ValueKind.Array,
        DataKind.Map => value.Kind is ValueKind.Map or ValueKind.Struct,
        DataKind.Struct => value.Kind is ValueKind.Map or ValueKind.Struct && HasOnlyFieldsOf(type, value),
        _ => ScalarConversion.TryConvert(type, ref value) is null,
    };

    private static bool HasOnlyFieldsOf(DataType type, Value value)
    {
        if (value.Kind == ValueKind.Struct && value.AsStruct().Type == type)
            return true;
        foreach (var (key, _) in ToEntries(type, value).Span)
        {
            if (type.IndexOf(key.ToString()) < 0)
                return false;
        }
        return true;
    }
}
