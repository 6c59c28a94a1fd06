namespace Platform.Sql.Formats;

/// <summary>A key or value without columns. Its bytes are ignored.</summary>
internal sealed class EmptyRows(bool isKey) : LocalRows("NONE")
{
    public override byte[]? Write(Value[] row) => isKey ? null : [];

    public override Value[]? Read(ReadOnlySpan<byte> bytes) => isKey ? null : [];
}
