using System.Buffers.Binary;
using Platform.Client.Serialization;
using Platform.Sql.Catalog;
using Platform.Sql.Syntax;
using Platform.Streams.Dsl;

namespace Platform.Sql.Planning.Rows;

/// <summary>Writes the key columns in a format, followed by the window as Kafka Streams writes it: a session's end, and then the start.</summary>
internal sealed class KeySerde(ISerde<Value[]?> columns, SourceWindow? window) : ISerde<SqlKey?>, IWindowedSerde
{
    private readonly bool _isSession = window?.Type == WindowType.Session;

    /// <summary>The number of bytes after the columns. The partition of a key does not depend on them.</summary>
    public int WindowBytes => window is null ? 0 : sizeof(long) * (_isSession ? 2 : 1);

    public ValueTask<byte[]?> SerializeAsync(SqlKey? value, SerializationContext context, CancellationToken cancellation)
    {
        if (value is null)
            return default;
        var bytes = columns.SerializeAsync(value.Columns, context, cancellation);
        return window is null ? bytes : AppendWindowAsync(bytes, value.Window!);
    }

    public ValueTask<SqlKey?> DeserializeAsync(ReadOnlyMemory<byte>? data, SerializationContext context, CancellationToken cancellation)
    {
        if (data is not { } bytes)
            return default;
        if (bytes.Length < WindowBytes)
            throw new SerializationException($"The key has {bytes.Length} bytes, too few to end with a window. Check WINDOW_TYPE.");
        var values = columns.DeserializeAsync(bytes[..^WindowBytes], context, cancellation);
        // This runs for each record, and an async method costs a state machine even if it never waits.
        return values.IsCompletedSuccessfully ? new(KeyOf(values.Result, bytes)) : KeyOfAsync(values, bytes);
    }

    private async ValueTask<SqlKey?> KeyOfAsync(ValueTask<Value[]?> values, ReadOnlyMemory<byte> bytes) => KeyOf(await values, bytes);

    private SqlKey? KeyOf(Value[]? values, ReadOnlyMemory<byte> bytes)
    {
        var key = SqlKey.Of(values);
        if (key is null || window is null)
            return key;
        var start = BinaryPrimitives.ReadInt64BigEndian(bytes.Span[^sizeof(long)..]);
        var end = _isSession ? BinaryPrimitives.ReadInt64BigEndian(bytes.Span[^WindowBytes..]) : start + window.SizeMs!.Value;
        return key with { Window = new(start, end, _isSession) };
    }

    private async ValueTask<byte[]?> AppendWindowAsync(ValueTask<byte[]?> columnBytes, KeyWindow bounds)
    {
        var prefix = await columnBytes ?? [];
        var bytes = new byte[prefix.Length + WindowBytes];
        prefix.CopyTo(bytes, 0);
        if (_isSession)
            BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(prefix.Length), bounds.End);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(^sizeof(long)), bounds.Start);
        return bytes;
    }
}
