using System.Runtime.CompilerServices;

namespace Platform.Sql.Values;

/// <summary>Estimates the bytes that values occupy on the heap.</summary>
internal static class ValueSize
{
    private const int ObjectHeader = 32;

    /// <summary>The size of a value inside an array or another object.</summary>
    public static int Slot => Unsafe.SizeOf<Value>();

    public static long OfRow(ReadOnlySpan<Value> row)
    {
        long bytes = ObjectHeader;
        foreach (ref readonly var value in row)
            bytes += Slot + OfContent(value);
        return bytes;
    }

    /// <summary>The size of the objects that a value refers to.</summary>
    public static long OfContent(in Value value) => value.Kind switch
    {
        ValueKind.String => ObjectHeader + ((long)sizeof(char) * value.AsString().Length),
        ValueKind.Bytes => ObjectHeader + value.AsBytes().Length,
        ValueKind.Decimal => ObjectHeader + value.AsDecimal().Unscaled.GetByteCount(),
        ValueKind.Array => OfRow(value.AsArray().Span),
        ValueKind.Map => OfEntries(value.AsMap().Span),
        _ => 0,
    };

    private static long OfEntries(ReadOnlySpan<KeyValuePair<Value, Value>> entries)
    {
        long bytes = ObjectHeader;
        foreach (var (key, item) in entries)
            bytes += (2 * Slot) + OfContent(key) + OfContent(item);
        return bytes;
    }
}
