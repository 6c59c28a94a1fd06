namespace Platform.Sql.Formats;

/// <summary>Protobuf without a registry. The columns are the fields with the numbers 1, 2, 3 and so on.</summary>
internal sealed class ProtobufRows : LocalRows
{
    // The codec reads and writes Confluent's message indexes, which are one zero byte for the first message.
    private const byte FirstMessage = 0;

    private readonly RowShape _shape;
    private readonly Func<ReadOnlyMemory<byte>, Value> _read;
    private readonly Func<Value, byte[]> _write;

    public ProtobufRows(FormatSpec format, RowShape shape)
        : base(format.Name)
    {
        var schema = MappedSchema.Parse(DerivedSchema.Of(format, shape.Type), format);
        _shape = shape;
        _read = schema.CreateReader(shape.Type);
        _write = schema.CreateWriter(shape.Type);
    }

    public override byte[] Write(Value[] row) => _write(_shape.Pack(row))[1..];

    public override Value[]? Read(ReadOnlySpan<byte> bytes) => _shape.Unpack(_read((byte[])[FirstMessage, .. bytes]));
}
