using System.Runtime.InteropServices;

namespace Platform.Connect.Mappings;

/// <summary>Creates maps in which each key occurs once. As in Java, the last value of a repeated key wins.</summary>
internal static class MapBuilder
{
    // Up to this size, comparing all keys is faster than hashing them.
    private const int SmallMap = 16;

    public static Value Build(List<KeyValuePair<Value, Value>> entries) => Build(CollectionsMarshal.AsSpan(entries));

    public static Value Build(ReadOnlySpan<KeyValuePair<Value, Value>> entries)
    {
        if (entries.Length <= SmallMap && HasDistinctStringKeys(entries))
            return Value.FromMap(entries.ToArray());
        var distinct = new OrderedDictionary<Value, Value>(entries.Length);
        foreach (var (key, value) in entries)
            distinct[key] = value;
        return Value.FromMap([.. distinct]);
    }

    private static bool HasDistinctStringKeys(ReadOnlySpan<KeyValuePair<Value, Value>> entries)
    {
        for (var index = 0; index < entries.Length; index++)
        {
            if (entries[index].Key.Kind != ValueKind.String)
                return false;
            var key = entries[index].Key.AsString();
            foreach (ref readonly var earlier in entries[..index])
            {
                if (earlier.Key.AsString() == key)
                    return false;
            }
        }
        return true;
    }
}
