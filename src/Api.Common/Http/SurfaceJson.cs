using System.Text.Encodings.Web;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Platform.Api.Http;

/// <summary>How each surface reads and writes JSON. An endpoint finds it in its metadata, where the list of all endpoints puts it.</summary>
internal static class SurfaceJson
{
    /// <summary>Quotes and other letters stay as they are, for people who read answers with curl.</summary>
    public static JsonSerializerOptions Readable(JsonSerializerContext types, params ReadOnlySpan<JsonConverter> converters)
    {
        var options = new JsonSerializerOptions(types.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        foreach (var converter in converters)
            options.Converters.Add(converter);
        // Only then types are kept once they are made.
        options.MakeReadOnly();
        return options;
    }

    public static JsonTypeInfo<T> TypeOf<T>(this JsonSerializerOptions options) => (JsonTypeInfo<T>)options.GetTypeInfo(typeof(T));

    /// <summary>The type as the surface of the endpoint that runs reads and writes it.</summary>
    public static JsonTypeInfo<T> JsonOf<T>(this HttpContext context) =>
        context.GetEndpoint()!.Metadata.GetRequiredMetadata<SurfaceMetadata>().Json.TypeOf<T>();
}
