using Platform.Streams.Records;
using Platform.Streams.State;

namespace Platform.Streams.Dsl;

/// <summary>A key serde that appends a window. Records are partitioned by the bytes before it.</summary>
internal interface IWindowedSerde
{
    int WindowBytes { get; }
}

/// <summary>Kafka Streams' format of a windowed key: the key and the start, or for a session the key, the end and the start.</summary>
internal sealed class WindowedSerde<TKey>(ISerde<TKey> keys, WindowDefinition windows) : ISerde<Windowed<TKey>>, IWindowedSerde
{
    public int WindowBytes => (windows.Kind == WindowKind.Session ? 2 : 1) * sizeof(long);

    public async ValueTask<byte[]?> SerializeAsync(Windowed<TKey> value, SerializationContext context, CancellationToken cancellation)
    {
        var key = await keys.SerializeAsync(value.Key, context, cancellation) ?? [];
        return windows.Kind == WindowKind.Session ? [.. key, .. ByteKeys.Of(value.End), .. ByteKeys.Of(value.Start)] : [.. key, .. ByteKeys.Of(value.Start)];
    }

    public async ValueTask<Windowed<TKey>> DeserializeAsync(ReadOnlyMemory<byte>? data, SerializationContext context, CancellationToken cancellation)
    {
        if (data is not { } bytes || bytes.Length < WindowBytes)
            throw new SerializationException("The key is too short to contain a window.");
        var start = ByteKeys.NumberAt(bytes.Span, bytes.Length - sizeof(long));
        var end = windows.Kind == WindowKind.Session ? ByteKeys.NumberAt(bytes.Span, bytes.Length - WindowBytes) : start + windows.Size;
        return new(await keys.DeserializeAsync(bytes[..^WindowBytes], context, cancellation), start, end);
    }
}
