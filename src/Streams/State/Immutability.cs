using System.Collections.Immutable;
using System.Numerics;
using System.Reflection;
using System.Text.Json;

namespace Platform.Streams.State;

/// <summary>Finds the types whose values a cache can share with the application's functions without a copy.</summary>
internal static class Immutability
{
    private const BindingFlags OwnFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Type[] KnownTypes = [typeof(string), typeof(Uri), typeof(BigInteger), typeof(JsonElement)];

    private static readonly Type[] ReadOnlyCollections =
    [
        typeof(IReadOnlyCollection<>), typeof(IReadOnlyList<>), typeof(IReadOnlySet<>), typeof(IReadOnlyDictionary<,>),
        typeof(ImmutableArray<>), typeof(ImmutableList<>), typeof(ImmutableHashSet<>), typeof(ImmutableSortedSet<>),
        typeof(ImmutableDictionary<,>), typeof(ImmutableSortedDictionary<,>), typeof(ReadOnlyMemory<>),
    ];

    public static bool IsImmutable(Type type) => IsImmutable(type, []);

    private static bool IsImmutable(Type type, HashSet<Type> visited)
    {
        if (type.IsPrimitive || type.IsEnum || KnownTypes.Contains(type) || !visited.Add(type))
            return true;
        if (type.IsGenericType && ReadOnlyCollections.Contains(type.GetGenericTypeDefinition()))
            return type.GenericTypeArguments.All(item => IsImmutable(item, visited));
        if (type.IsArray || type.IsAbstract || type == typeof(object))
            return false;
        for (var declaring = type; declaring is not null; declaring = declaring.BaseType)
        {
            foreach (var field in declaring.GetFields(OwnFields))
            {
                // A function gets its own copy of a struct, so only the objects in it matter.
                if (!(field.IsInitOnly || type.IsValueType) || !IsImmutable(field.FieldType, visited))
                    return false;
            }
        }
        return true;
    }
}
