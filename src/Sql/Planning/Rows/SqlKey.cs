using Platform.Sql.Types;

namespace Platform.Sql.Planning.Rows;

/// <summary>The window of a key. A topic stores the end only for sessions, so only their ends count when keys are compared.</summary>
internal sealed record KeyWindow(long Start, long End, bool IsSession)
{
    public bool Equals(KeyWindow? other) => other is not null && Start == other.Start && (!IsSession || End == other.End);

    public override int GetHashCode() => Start.GetHashCode();
}

/// <summary>The key of a record in a query: its key columns, and its window if it has one. A record without a key has a null reference.</summary>
internal sealed record SqlKey(Value[] Columns, KeyWindow? Window = null)
{
    /// <summary>A single null column is written as a null key, so it is one.</summary>
    public static SqlKey? Of(Value[]? columns) => columns is null or [] or [{ IsNull: true }] ? null : new(columns);

    public static void CheckType(SqlType type, TextPosition position)
    {
        if (type.Contains(part => part.Kind == SqlKind.Map))
            throw new SqlException($"A key cannot have the type {type}, because equal maps can have different bytes. Use a STRUCT or an ARRAY.", position);
    }

    public bool HasNullColumn()
    {
        foreach (var column in Columns)
        {
            if (column.IsNull)
                return true;
        }
        return false;
    }

    public bool Equals(SqlKey? other) => other is not null && Columns.AsSpan().SequenceEqual(other.Columns) && Window == other.Window;

    public override int GetHashCode()
    {
        var hash = Window?.GetHashCode() ?? 0;
        foreach (var column in Columns)
            hash = (hash * 31) + column.GetHashCode();
        return hash;
    }
}
