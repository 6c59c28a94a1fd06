using Platform.Client.Serialization;
using Platform.Connect;
using Platform.Operations.Services;
using Platform.Serialization.Schemas;
using Platform.Streams.State;

namespace Platform.Sql.Formats;

/// <summary>A format that needs no registry, so that its serde always completes synchronously.</summary>
internal abstract class LocalRows(string name) : ISerde<Value[]?>, ICopyingDeserializer, ICodecSource<Value[]?>
{
    public static bool IsDataError(Exception error) => error is DataMismatchException or DataException or SchemaParseException;

    public static SerializationException Failure(string verb, string format, SerializationContext context, Exception error, bool isRetriable = false) =>
        new($"Cannot {verb} the {context.Part} as {format}: {error.Message}", error) { IsRetriable = isRetriable };

    public Codec<Value[]?> CreateCodec(SerializationContext context) =>
        new(value => Serialize(value, context), data => Deserialize(data, context));

    public ValueTask<byte[]?> SerializeAsync(
        Value[]? value, SerializationContext context, CancellationToken cancellation) =>
        new(Serialize(value, context));

    public ValueTask<Value[]?> DeserializeAsync(
        ReadOnlyMemory<byte>? data, SerializationContext context, CancellationToken cancellation) =>
        new(Deserialize(data, context));

    /// <exception cref="DataMismatchException">The format cannot hold a value.</exception>
    public abstract byte[]? Write(Value[] row);

    /// <exception cref="DataMismatchException">The bytes do not fit the format or the columns.</exception>
    public abstract Value[]? Read(ReadOnlySpan<byte> bytes);

    private byte[]? Serialize(Value[]? value, in SerializationContext context)
    {
        try
        {
            return value is null ? null : Write(value);
        }
        catch (Exception error) when (IsDataError(error))
        {
            throw Failure("write", name, context, error);
        }
    }

    private Value[]? Deserialize(in ReadOnlyMemory<byte>? data, in SerializationContext context)
    {
        if (data is not { Span: var bytes })
            return null;
        try
        {
            if (StoredSecrets.AreIn(bytes))
                throw new DataMismatchException("the record can contain credentials of Connect or the schema registry");
            return Read(bytes);
        }
        catch (Exception error) when (IsDataError(error))
        {
            throw Failure("read", name, context, error);
        }
    }
}
