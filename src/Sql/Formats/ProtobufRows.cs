using Platform.Sql.Types;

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
        var draft = DerivedSchema.Of(format, shape.Type);
        var schema = MappedSchema.Parse(draft, format);
        SchemaText = draft.Schema;
        _shape = shape;
        _read = schema.CreateReader(shape.Type);
        _write = schema.CreateWriter(shape.Type);
    }

    public string SchemaText { get; }

    /// <summary>The encoding of a query's result. Key columns are fields like all others.</summary>
    /// <exception cref="SqlException">Protobuf cannot hold the columns.</exception>
    public static ProtobufRows ForResult(IReadOnlyList<Column> columns)
    {
        var format = new FormatSpec("PROTOBUF_NOSR");
        FormatRules.Check(format, columns, isKey: false);
        return new ProtobufRows(format, new RowShape(format, columns));
    }

    public override byte[] Write(Value[] row) => _write(_shape.Pack(row))[1..];

    public override Value[]? Read(ReadOnlySpan<byte> bytes) => _shape.Unpack(_read((byte[])[FirstMessage, .. bytes]));
}
