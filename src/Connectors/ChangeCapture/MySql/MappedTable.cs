namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>A table map, and the table that a query would show for it.</summary>
/// <param name="Map">The bytes of the map.</param>
/// <param name="Columns">The logged columns, including hidden ones.</param>
/// <param name="Table">The table without hidden columns.</param>
/// <param name="RowEnd">The place of the end time in a system-versioned table, or -1.</param>
internal sealed record MappedTable(ReadOnlyMemory<byte> Map, List<BinlogColumn> Columns, MySqlTable Table, int RowEnd)
{
    /// <summary>Returns null for a history row. A versioned table deletes a row by setting its end time.</summary>
    public Value[]? ReadRow(PacketReader rows)
    {
        var row = BinlogValues.ReadRow(rows, Columns);
        // The largest TIMESTAMP depends on MariaDB's version.
        if (RowEnd >= 0 && row[RowEnd].ToString() is not ("2038-01-19 03:14:07.999999" or "2106-02-07 06:28:15.999999"))
            return null;
        if (row.Length != Table.Columns.Count)
            row = [.. row.Where((_, index) => !Columns[index].IsHidden)];
        // A zero date in a NOT NULL column is read as null, and becomes the column's default or 1970.
        return Table.Captured.FillRequired(row);
    }
}
