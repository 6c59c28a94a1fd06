using System.Text;

namespace Platform.Connectors.Databases;

/// <summary>The placeholder for a large value that PostgreSQL leaves out of the log because an update did not change it (TOAST).</summary>
internal static class UnavailableValue
{
    public static readonly ConfigKey<string> Key = ConfigKey.String("unavailable.value.placeholder",
        "The value that stands for an unchanged TOAST column. With the prefix hex: the rest is its bytes.", "__debezium_unavailable_value");

    /// <summary>Returns the placeholder in the form of a schema, or <see cref="Value.Absent"/> if the schema has no such form.</summary>
    /// <param name="schema">The schema of the column.</param>
    /// <param name="placeholder">The value of <see cref="Key"/>.</param>
    public static Value For(Schema schema, string placeholder)
    {
        var bytes = placeholder.StartsWith("hex:", StringComparison.Ordinal) ? Convert.FromHexString(placeholder[4..]) : Encoding.UTF8.GetBytes(placeholder);
        var text = Encoding.UTF8.GetString(bytes);
        return schema switch
        {
            { Type: SchemaType.String } => text,
            { Type: SchemaType.Bytes, Logical: LogicalKind.None } => bytes,
            { Type: SchemaType.Map } => Value.FromMap(KeyValuePair.Create<Value, Value>(text, text)),
            { Name: DebeziumTypes.Geometry or DebeziumTypes.Geography, Fields.Count: 2 } => schema.NewStruct(bytes, Value.Null),
            { ValueSchema.Name: DebeziumTypes.Uuid } => Value.FromArray(NameBasedUuid(bytes)),
            { ValueSchema.Logical: LogicalKind.Decimal } => Each(bytes, number => new BigDecimal(number, schema.ValueSchema.Scale ?? 0)),
            { ValueSchema.Logical: not LogicalKind.None } => Value.Absent,
            { ValueSchema.Type: SchemaType.Int16 or SchemaType.Int32 or SchemaType.Int64 } => Each(bytes, number => (long)number),
            { ValueSchema.Type: SchemaType.Float32 } => Each(bytes, number => (float)number),
            { ValueSchema.Type: SchemaType.Float64 } => Each(bytes, number => (double)number),
            { ValueSchema: { Type: SchemaType.String or SchemaType.Bytes } item } => Value.FromArray(For(item, placeholder)),
            _ => Value.Absent,
        };
    }

    private static Value Each(byte[] bytes, Func<byte, Value> convert) => Value.FromArray([.. bytes.Select(convert)]);

    // Java's UUID.nameUUIDFromBytes: version 3 of RFC 4122, without a namespace.
    private static string NameBasedUuid(byte[] name)
    {
        var hash = System.Security.Cryptography.CryptographicOperations.HashData(System.Security.Cryptography.HashAlgorithmName.MD5, name);
        hash[6] = (byte)((hash[6] & 0x0f) | 0x30);
        hash[8] = (byte)((hash[8] & 0x3f) | 0x80);
        return new Guid(hash, bigEndian: true).ToString();
    }
}
