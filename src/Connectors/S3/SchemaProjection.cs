namespace Platform.Connectors.S3;

internal enum SchemaCompatibility { None, Backward, Forward, Full }

/// <summary>Converts values to another version of their schema, so that several versions can share an object.</summary>
internal static class SchemaProjection
{
    // Each type can be promoted to those after it.
    private static readonly SchemaType[] Numbers =
    [
        SchemaType.Int8, SchemaType.Int16, SchemaType.Int32, SchemaType.Int64, SchemaType.Float32, SchemaType.Float64,
    ];

    /// <summary>Returns null if values of the source schema need a new object.</summary>
    public static Func<Value, Value>? Find(SchemaCompatibility mode, Schema source, Schema target)
    {
        // Different schemas with one version have no order, and a projection could drop the newer fields.
        var isAllowed = mode switch
        {
            SchemaCompatibility.None => false,
            SchemaCompatibility.Forward => source.Version > target.Version,
            _ => source.Version < target.Version,
        };
        return isAllowed ? Create(source, target) : null;
    }

    private static Func<Value, Value>? Create(Schema? source, Schema? target)
    {
        if (source == target)
            return value => value;
        if (source is null || target is null || source.Name != target.Name || (source.IsOptional && !target.IsOptional))
            return null;
        // The parameters of a scalar hold the scale of a decimal and the symbols of an enum.
        if (source.Type != SchemaType.Struct && source.Parameters.Except(target.Parameters).Any())
            return null;
        var convert = source.Type switch
        {
            _ when source.Type != target.Type => Promote(source.Type, target.Type),
            SchemaType.Struct => ForStruct(source, target),
            SchemaType.Array => ForArray(source, target),
            SchemaType.Map => ForMap(source, target),
            _ => value => value,
        };
        return convert is null ? null : value => value.IsNull ? value : convert(value);
    }

    private static Func<Value, Value>? Promote(SchemaType source, SchemaType target)
    {
        if (!Numbers.Contains(source) || Array.IndexOf(Numbers, source) > Array.IndexOf(Numbers, target))
            return null;
        return (source, target) switch
        {
            (SchemaType.Float32, _) => value => value.AsDouble(),
            // These promotions would round large integers.
            (SchemaType.Int64, _) or (SchemaType.Int32, SchemaType.Float32) => null,
            (_, SchemaType.Float32) => value => (float)value.AsInt64(),
            (_, SchemaType.Float64) => value => (double)value.AsInt64(),
            _ => value => value,
        };
    }

    private static Func<Value, Value>? ForStruct(Schema source, Schema target)
    {
        // The fields of a union are its branches, and a value must not lose its only one.
        var isUnion = source.Name?.StartsWith("io.confluent.connect.", StringComparison.Ordinal) == true;
        if (isUnion && source.Fields.Any(branch => target.IndexOf(branch.Name) < 0))
            return null;
        var readers = new List<Func<StructValue, Value>>();
        foreach (var (name, schema) in target.Fields)
        {
            var index = source.IndexOf(name);
            if (index >= 0 && Create(source.Fields[index].Schema, schema) is { } convert)
                readers.Add(row => convert(row[index]));
            else if (index < 0 && (schema.IsOptional || !schema.Default.IsNull))
                readers.Add(_ => schema.Default.IsNull ? Value.Null : schema.Default);
            else
                return null;
        }
        return value => target.NewStruct([.. readers.Select(read => read(value.AsStruct()))]);
    }

    private static Func<Value, Value>? ForArray(Schema source, Schema target)
    {
        if (Create(source.ValueSchema, target.ValueSchema) is not { } convert)
            return null;
        return array => Value.FromArray([.. array.AsArray().ToArray().Select(convert)]);
    }

    private static Func<Value, Value>? ForMap(Schema source, Schema target)
    {
        if (source.KeySchema != target.KeySchema || Create(source.ValueSchema, target.ValueSchema) is not { } convert)
            return null;
        return map => Value.FromMap(
            [.. map.AsMap().ToArray().Select(entry => KeyValuePair.Create(entry.Key, convert(entry.Value)))]);
    }
}
