using System.Runtime.InteropServices;
using Platform.Sql.Types;

namespace Platform.Sql.Formats;

/// <summary>A row as the one value that a format writes: a struct of the columns, or a single column that is not wrapped.</summary>
internal sealed class RowShape
{
    public RowShape(FormatSpec format, IReadOnlyList<Column> columns)
    {
        IsWrapped = columns.Count != 1 || format.IsWrapped || !RowFormats.SupportsUnwrapping(format.Name);
        Type = IsWrapped ? SqlType.Struct(columns.Select(column => new SqlField(column.Name, column.Type))) : columns[0].Type;
    }

    public bool IsWrapped { get; }

    public SqlType Type { get; }

    public Value Pack(Value[] row) => IsWrapped ? Value.FromArray(row) : row[0];

    /// <summary>The row takes over the array of a struct.</summary>
    public Value[]? Unpack(Value value)
    {
        if (value.IsNull)
            return null;
        if (!IsWrapped)
            return [value];
        return MemoryMarshal.TryGetArray(value.AsArray(), out var fields) ? fields.Array : value.AsArray().ToArray();
    }
}
