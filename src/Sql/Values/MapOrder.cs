using System.Numerics;

namespace Platform.Sql.Values;

/// <summary>The order in which ksqlDB visits the entries of a map: that of a Java HashMap. The result of REDUCE can depend on it.</summary>
internal static class MapOrder
{
    public static KeyValuePair<Value, Value>[] Entries(Value map)
    {
        var entries = map.AsMap().ToArray();
        var buckets = BitOperations.RoundUpToPowerOf2((uint)entries.Length);
        if (entries.Length > buckets * 3L / 4)
            buckets *= 2;
        // The index makes the sort stable: a bucket keeps its entries in the order of insertion.
        var positions = new long[entries.Length];
        for (var index = 0; index < entries.Length; index++)
        {
            var hash = Hash(entries[index].Key);
            positions[index] = ((long)((hash ^ (hash >> 16)) & (buckets - 1)) << 32) + index;
        }
        Array.Sort(positions, entries);
        return entries;
    }

    private static uint Hash(Value key)
    {
        if (key.Kind != ValueKind.String)
            return key.Kind == ValueKind.Integer ? (uint)key.AsInt64() : 0;
        var hash = 0u;
        foreach (var character in key.AsString())
            hash = (hash * 31) + character;
        return hash;
    }
}
