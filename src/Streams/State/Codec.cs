using Platform.Streams.Records;

namespace Platform.Streams.State;

/// <summary>A synchronous serde for one topic.</summary>
internal sealed class Codec<T>(Func<T, byte[]?> write, Func<ReadOnlyMemory<byte>?, T> read)
{
    private bool IsMutable { get; init; }

    /// <summary>A serde completes synchronously unless it asks a schema registry, which it does once for each schema. The task then blocks.</summary>
    public static Codec<T> Of(ISerde<T> serde, string topic, bool isKey)
    {
        var context = new SerializationContext(topic, isKey);
        if (serde is ICodecSource<T> source)
            return source.CreateCodec(context);
        return new(
            value => Wait(serde.SerializeAsync(value, context, default)),
            data => Wait(serde.DeserializeAsync(data, context, default)))
        {
            IsMutable = !Immutability.IsImmutable(typeof(T)),
        };
    }

    public byte[]? WriteOrNull(T value) => value is null ? null : write(value);

    public byte[] Write(T value) => write(value) ?? throw new StreamsException($"The serde of {typeof(T).Name} returned null for a value that is not null.");

    public T Read(ReadOnlyMemory<byte>? data) => read(data);

    /// <summary>Separates a cached value from a function of the application, which may change its arguments.</summary>
    public T Copy(T value) => IsMutable && value is not null ? read(Write(value)) : value;

    public Optional<T> Copy(Optional<T> value) =>
        IsMutable && value.HasValue ? Optional<T>.Of(Copy(value.Value)) : value;

    private static TResult Wait<TResult>(ValueTask<TResult> result) =>
        result.IsCompletedSuccessfully ? result.Result : result.AsTask().GetAwaiter().GetResult();
}

/// <summary>A serde with its own codec, which saves a task for each record. Its values are never changed.</summary>
internal interface ICodecSource<T>
{
    Codec<T> CreateCodec(SerializationContext context);
}

internal static class Codecs
{
    public static Codec<byte[]> Bytes { get; } = new(static bytes => bytes, static data => data!.Value.ToArray());
}
