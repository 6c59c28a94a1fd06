using System.Text.Json;
using System.Text.Json.Nodes;

namespace Platform.Streams.Dsl;

/// <summary>
/// The default serde of state. JSON writes a property without a setter but does not read it, so such state would vanish at the next restart.
/// This serde reads a sample of its values back, and fails if one has changed.
/// </summary>
internal sealed class CheckedJsonSerde<T> : ISerde<T>, ICopyingDeserializer
{
    /// <summary>It checks this many values, and then one in this many.</summary>
    private const int SampleSize = 256;

    private const string Remedy = "Give its properties setters or constructor parameters, or set a serde with Topology.UseSerde.";

    private readonly ISerde<T> _json = Serdes.Json<T>();

    /// <summary>Threads may lose counts, which only changes the sample.</summary>
    private long _written;

    public ValueTask<byte[]?> SerializeAsync(T value, SerializationContext context, CancellationToken cancellation)
    {
        if (value is null)
            return default;
        var bytes = JsonSerializer.SerializeToUtf8Bytes(value, Serdes.JsonOptions);
        var count = _written++;
        if (count < SampleSize || count % SampleSize == 0)
            Check(bytes);
        return new(bytes);
    }

    public ValueTask<T> DeserializeAsync(ReadOnlyMemory<byte>? data, SerializationContext context, CancellationToken cancellation) =>
        _json.DeserializeAsync(data, context, cancellation);

    private static void Check(byte[] bytes)
    {
        JsonNode? read;
        try
        {
            read = JsonNode.Parse(JsonSerializer.SerializeToUtf8Bytes(Serdes.ReadJson<T>(bytes, Serdes.JsonOptions), Serdes.JsonOptions));
        }
        catch (Exception error) when (error is JsonException or NotSupportedException or InvalidOperationException)
        {
            throw new StreamsException($"The type {typeof(T).Name} cannot be read back from JSON: {error.Message} {Remedy}", error);
        }
        var written = JsonNode.Parse(bytes);
        if (!JsonNode.DeepEquals(written, read))
            throw new StreamsException($"The type {typeof(T).Name} loses data when it is stored as JSON, at {DifferenceOf(written!, read)}. {Remedy}");
    }

    private static string DifferenceOf(JsonNode written, JsonNode? read)
    {
        if (written is not JsonObject properties || read is not JsonObject readProperties)
            return written.GetPath();
        var (name, value) = properties.FirstOrDefault(property => !JsonNode.DeepEquals(property.Value, readProperties[property.Key]));
        return value is null ? written.GetPath() : DifferenceOf(value, readProperties[name]);
    }
}
