using System.Buffers.Binary;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Platform.Client.Serialization;

/// <summary>The built-in serializers. They write the same bytes as those of Apache Kafka's Java client.</summary>
public static class Serdes
{
    // Kafka substitutes U+FFFD for invalid text, which would change the data silently.
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private static readonly Dictionary<Type, object> BuiltIn = CreateBuiltIn();

    private delegate void SpanWriter<in T>(Span<byte> destination, T value);

    /// <summary>The default options for JSON: camelCase names that are read in any letter case, and enums as strings. A missing or null
    /// value for a constructor parameter that is not nullable is an error. Public fields and properties with private setters are included.</summary>
    public static JsonSerializerOptions JsonOptions => field ??= CreateJsonOptions();

    /// <summary>Gets the serde of <c>string</c> (UTF-8), <c>byte[]</c>, <c>bool</c>, <c>short</c>, <c>int</c>, <c>long</c>, <c>float</c>,
    /// <c>double</c> (all big-endian), <see cref="Guid"/> (as text), or a nullable form of these.</summary>
    /// <exception cref="ArgumentException">The type has no built-in serde.</exception>
    public static ISerde<T> For<T>() => BuiltInOrNull<T>() ?? throw new ArgumentException(
        $"{typeof(T).Name} has no built-in serializer. Specify one, such as Serdes.Json<{typeof(T).Name}>(), or register one with AddSerde");

    /// <summary>Creates a serde for JSON without a schema id.</summary>
    /// <param name="options">Null selects <see cref="JsonOptions"/>.</param>
    public static ISerde<T> Json<T>(JsonSerializerOptions? options = null)
    {
        options ??= JsonOptions;
        return Create(value => JsonSerializer.SerializeToUtf8Bytes(value, options), data => ReadJson<T>(data, options));
    }

    /// <summary>Creates a serde from two functions. Neither is called for null.</summary>
    public static ISerde<T> Create<T>(Func<T, byte[]> serialize, Func<ReadOnlySpan<byte>, T> deserialize) => new FunctionSerde<T>(serialize, deserialize);

    /// <summary>The result of deserializing null. A number must not become 0.</summary>
    internal static T NullOf<T>() => default(T) is null
        ? default!
        : throw new SerializationException($"it is null, which {typeof(T).Name} cannot hold. Use a nullable type");

    internal static ISerde<T>? BuiltInOrNull<T>() => BuiltIn.GetValueOrDefault(typeof(T)) as ISerde<T>;

    internal static T ReadJson<T>(ReadOnlySpan<byte> data, JsonSerializerOptions options)
    {
        var byteOrderMark = "\ufeff"u8;
        return JsonSerializer.Deserialize<T>(data.StartsWith(byteOrderMark) ? data[byteOrderMark.Length..] : data, options)!;
    }

    private static Dictionary<Type, object> CreateBuiltIn()
    {
        var serdes = new Dictionary<Type, object>
        {
            [typeof(string)] = Create<string>(Utf8.GetBytes, Utf8.GetString),
            [typeof(byte[])] = Create(bytes => bytes, data => data.ToArray()),
        };
        Add(id => Utf8.GetBytes(id.ToString()), data => Guid.Parse(Utf8.GetString(data)));
        AddFixed(sizeof(bool), (to, flag) => to[0] = (byte)(flag ? 1 : 0), ReadBoolean);
        AddFixed<short>(sizeof(short), BinaryPrimitives.WriteInt16BigEndian, BinaryPrimitives.ReadInt16BigEndian);
        AddFixed<int>(sizeof(int), BinaryPrimitives.WriteInt32BigEndian, BinaryPrimitives.ReadInt32BigEndian);
        AddFixed<long>(sizeof(long), BinaryPrimitives.WriteInt64BigEndian, BinaryPrimitives.ReadInt64BigEndian);
        AddFixed<float>(sizeof(float), BinaryPrimitives.WriteSingleBigEndian, BinaryPrimitives.ReadSingleBigEndian);
        AddFixed<double>(sizeof(double), BinaryPrimitives.WriteDoubleBigEndian, BinaryPrimitives.ReadDoubleBigEndian);
        return serdes;

        void AddFixed<T>(int size, SpanWriter<T> write, Func<ReadOnlySpan<byte>, T> read) where T : struct => Add(
            value =>
            {
                var bytes = new byte[size];
                write(bytes, value);
                return bytes;
            },
            data => data.Length == size ? read(data) : throw new SerializationException($"{typeof(T).Name} needs {size} bytes, not {data.Length}"));

        void Add<T>(Func<T, byte[]> serialize, Func<ReadOnlySpan<byte>, T> deserialize) where T : struct
        {
            serdes[typeof(T)] = Create(serialize, deserialize);
            serdes[typeof(T?)] = Create<T?>(value => serialize(value!.Value), data => deserialize(data));
        }
    }

    private static bool ReadBoolean(ReadOnlySpan<byte> data) =>
        data[0] <= 1 ? data[0] == 1 : throw new SerializationException($"a boolean is the byte 0 or 1, not {data[0]}");

    private static JsonSerializerOptions CreateJsonOptions()
    {
        var options = new JsonSerializerOptions
        {
            PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
            PropertyNameCaseInsensitive = true,
            IncludeFields = true,
            RespectNullableAnnotations = true,
            RespectRequiredConstructorParameters = true,
            Converters = { new JsonStringEnumConverter() },
            TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { AllowMissingNulls, UsePrivateSetters } },
        };
        options.MakeReadOnly();
        return options;
    }

    // Many producers omit properties that are null.
    private static void AllowMissingNulls(JsonTypeInfo type)
    {
        foreach (var property in type.Properties.Where(property => property.AssociatedParameter is { IsNullable: true, IsMemberInitializer: false }))
            property.IsRequired = false;
    }

    // System.Text.Json would write such a property, and silently leave it at its initial value when reading.
    private static void UsePrivateSetters(JsonTypeInfo type)
    {
        foreach (var property in type.Properties)
        {
            if (property is { Get: not null, Set: null, AttributeProvider: PropertyInfo { CanWrite: true } member })
                property.Set = member.SetValue;
        }
    }

    private sealed class FunctionSerde<T>(Func<T, byte[]> serialize, Func<ReadOnlySpan<byte>, T> deserialize) : ISerde<T>, ICopyingDeserializer
    {
        public ValueTask<byte[]?> SerializeAsync(T value, SerializationContext context, CancellationToken cancellation) =>
            new(value is null ? null : serialize(value));

        public ValueTask<T> DeserializeAsync(ReadOnlyMemory<byte>? data, SerializationContext context, CancellationToken cancellation) =>
            new(data is { } bytes ? deserialize(bytes.Span) : NullOf<T>());
    }
}
