using Platform.Client.Consuming;
using Platform.Client.Serialization;
using Platform.Connect;
using Platform.Serialization.Schemas;

namespace Platform.Sql.Formats;

/// <summary>A format that needs no registry, so that its serde always completes synchronously.</summary>
internal abstract class LocalRows(string name) : ISerde<Value[]?>, ICopyingDeserializer
{
    public static bool IsDataError(Exception error) => error is DataMismatchException or DataException or SchemaParseException;

    public static SerializationException Failure(string verb, string format, SerializationContext context, Exception error, bool isRetriable = false) =>
        new($"Cannot {verb} the {context.Part} as {format}: {error.Message}", error) { IsRetriable = isRetriable };

    public ValueTask<byte[]?> SerializeAsync(Value[]? value, SerializationContext context, CancellationToken cancellation)
    {
        try
        {
            return new(value is null ? null : Write(value));
        }
        catch (Exception error) when (IsDataError(error))
        {
            throw Failure("write", name, context, error);
        }
    }

    public ValueTask<Value[]?> DeserializeAsync(ReadOnlyMemory<byte>? data, SerializationContext context, CancellationToken cancellation)
    {
        try
        {
            if (data is not { } bytes)
                return default;
            return StoredSecrets.AreIn(bytes.Span)
                ? throw new DataMismatchException("the record can contain credentials of Connect or the schema registry")
                : new(Read(bytes.Span));
        }
        catch (Exception error) when (IsDataError(error))
        {
            throw Failure("read", name, context, error);
        }
    }

    /// <exception cref="DataMismatchException">The format cannot hold a value.</exception>
    public abstract byte[]? Write(Value[] row);

    /// <exception cref="DataMismatchException">The bytes do not fit the format or the columns.</exception>
    public abstract Value[]? Read(ReadOnlySpan<byte> bytes);
}
