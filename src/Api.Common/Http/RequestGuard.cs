using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Platform.Serialization.Text;

namespace Platform.Api.Http;

/// <summary>
/// Refuses null and missing values where the type of a request allows none, also in lists and maps, which the serializer does not
/// check. The client gets 422 instead of the 500 that a null would cause later, and that it would retry. Refuses repeated fields
/// too. Numbers and flags may stand in quotes, and bytes in any base64, as the reference product takes them.
/// </summary>
internal static class RequestGuard
{
    private static readonly ConcurrentDictionary<JsonSerializerOptions, JsonSerializerOptions> Guarded = new();

    /// <summary>The same type, read with the guard.</summary>
    public static JsonTypeInfo<T> For<T>(JsonTypeInfo<T> type) =>
        (JsonTypeInfo<T>)Guarded.GetOrAdd(type.Options, WithGuard).GetTypeInfo(typeof(T));

    private static JsonSerializerOptions WithGuard(JsonSerializerOptions options)
    {
        var guarded = new JsonSerializerOptions(options)
        {
            TypeInfoResolver = options.TypeInfoResolver!.WithAddedModifier(Guard),
            AllowDuplicateProperties = false,
            MaxDepth = JsonBody.MaxDepth,
            NumberHandling = options.NumberHandling | JsonNumberHandling.AllowReadingFromString,
        };
        guarded.Converters.Add(new DataConverter());
        guarded.Converters.Add(new FlagConverter());
        guarded.Converters.Add(new Base64Text.Converter());
        // Only then types are kept once they are made.
        guarded.MakeReadOnly();
        return guarded;
    }

    private static void Guard(JsonTypeInfo type)
    {
        if (type.Kind != JsonTypeInfoKind.Object)
            return;
        var nullability = new NullabilityInfoContext();
        var guarded = (from property in type.Properties
                       where property is { Get: not null, AttributeProvider: PropertyInfo } && !property.PropertyType.IsValueType
                       select (property.Name, Get: property.Get!, Info: nullability.Create((PropertyInfo)property.AttributeProvider!)))
            .Where(property => MayBeWrong(property.Info)).ToArray();
        if (guarded.Length > 0)
            type.OnDeserialized = read =>
            {
                foreach (var (name, get, info) in guarded)
                    Check(name, get(read), info);
            };
    }

    private static bool MayBeWrong(NullabilityInfo info) => !info.Type.IsValueType
        && (info.ReadState == NullabilityState.NotNull || Items(info) is { } items && MayBeWrong(items));

    private static void Check(string name, object? value, NullabilityInfo info)
    {
        if (value is null)
        {
            if (info.ReadState == NullabilityState.NotNull && !info.Type.IsValueType)
                throw new ProblemException(StatusCodes.Status422UnprocessableEntity, $"{name} must not be null or contain null.");
            return;
        }
        if (Items(info) is not { } items || !MayBeWrong(items))
            return;
        foreach (var item in value is IDictionary map ? map.Values : (IEnumerable)value)
            Check(name, item, items);
    }

    // Of a list its elements, of a map its values.
    private static NullabilityInfo? Items(NullabilityInfo info) => info.Type == typeof(string) ? null
        : info.ElementType ?? (info.Type.IsAssignableTo(typeof(IEnumerable)) ? info.GenericTypeArguments.LastOrDefault() : null);

    private sealed class FlagConverter : JsonConverter<bool>
    {
        public override bool Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TokenType switch
            {
                JsonTokenType.True => true,
                JsonTokenType.False => false,
                JsonTokenType.String when bool.TryParse(reader.GetString(), out var flag) => flag,
                _ => throw new JsonException("true or false is expected."),
            };

        public override void Write(Utf8JsonWriter writer, bool value, JsonSerializerOptions options) => writer.WriteBooleanValue(value);
    }

    // The data of a record is the sender's own: all of it is written, whatever it repeats.
    private sealed class DataConverter : JsonConverter<JsonElement>
    {
        public override JsonElement Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonElement.ParseValue(ref reader);

        public override void Write(Utf8JsonWriter writer, JsonElement value, JsonSerializerOptions options) => value.WriteTo(writer);
    }
}
