using Platform.Client.Serialization;

namespace Platform.Sql.Formats;

internal sealed class BinaryRows : ISerde<Value[]?>
{
    public static BinaryRows Instance { get; } = new();

    public ValueTask<byte[]?> SerializeAsync(Value[]? value, SerializationContext context, CancellationToken cancellation) => throw new NotImplementedException();

    public ValueTask<Value[]?> DeserializeAsync(ReadOnlyMemory<byte>? data, SerializationContext context, CancellationToken cancellation) => throw new NotImplementedException();
}
