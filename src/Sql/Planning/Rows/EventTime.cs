using Platform.Sql.Catalog;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Planning.Rows;

/// <summary>Reads the time of a record from the column that the TIMESTAMP property names.</summary>
internal sealed class EventTime(Column column, int index, JavaDateTimeFormat? format)
{
    /// <summary>Returns null if the source has no timestamp column, and throws if that column cannot hold a time.</summary>
    public static EventTime? Of(SourceDefinition source)
    {
        if (source.Timestamp is not { } timestamp)
            return null;
        var name = Identifiers.Quote(timestamp.Name);
        var column = source.Columns.FirstOrDefault(column => column.Name == timestamp.Name && column.Role != ColumnRole.Headers)
            ?? throw new SqlException($"TIMESTAMP names the column {name}, which the {source} does not have. Name one of its columns.");
        var isText = column.Type.Kind == SqlKind.String;
        if (column.Type.Kind is not (SqlKind.BigInt or SqlKind.Timestamp or SqlKind.String))
            throw new SqlException($"The timestamp column {name} is {column.Type}. Use a BIGINT, a TIMESTAMP, or a STRING with TIMESTAMP_FORMAT.");
        if (isText != timestamp.Format is not null)
            throw new SqlException($"The timestamp column {name} is {column.Type}. {(isText ? "Add" : "Remove")} TIMESTAMP_FORMAT.");
        var index = source.Columns.Where(other => other.Role == column.Role).ToList().IndexOf(column);
        try
        {
            return new(column, index, isText ? JavaDateTimeFormat.Of(timestamp.Format!) : null);
        }
        catch (EvaluationException error)
        {
            throw new SqlException($"TIMESTAMP_FORMAT is invalid: {error.Message}", inner: error);
        }
    }

    /// <summary>A tombstone has no value columns, so it keeps the timestamp of its record.</summary>
    /// <exception cref="EvaluationException">The column is null, negative or unreadable.</exception>
    public long Read(SqlKey? key, Value[]? values, long recordTimestamp)
    {
        var isKey = column.Role == ColumnRole.Key;
        if (values is null && !isKey)
            return recordTimestamp;
        var value = isKey ? key?.Columns[index] ?? Value.Null : values![index];
        var time = value.Kind switch
        {
            ValueKind.Integer => value.AsInt64(),
            ValueKind.Timestamp => value.AsTimestamp().ToUnixTimeMilliseconds(),
            ValueKind.String => format!.ParseTimestamp(value.AsString()),
            _ => -1,
        };
        return time >= 0 ? time : throw new EvaluationException($"The timestamp column {Identifiers.Quote(column.Name)} is null or before 1970.");
    }
}
