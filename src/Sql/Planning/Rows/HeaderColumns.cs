using Platform.Protocol.Records;
using Platform.Sql.Types;

namespace Platform.Sql.Planning.Rows;

/// <summary>Reads the columns that are declared with HEADERS or HEADER('name').</summary>
internal static class HeaderColumns
{
    public static SqlType AllHeadersType { get; } = SqlType.Array(SqlType.Struct(new SqlField("KEY", SqlType.String), new SqlField("VALUE", SqlType.Bytes)));

    /// <summary>Returns the last header with the name, or all headers if the name is null.</summary>
    public static Value Read(ReadOnlySpan<RecordHeader> headers, string? name)
    {
        if (name is null)
        {
            var items = new Value[headers.Length];
            for (var i = 0; i < items.Length; i++)
                items[i] = Value.FromArray(headers[i].Key, headers[i].Value?.ToArray());
            return Value.FromArray(items);
        }
        for (var i = headers.Length - 1; i >= 0; i--)
        {
            if (headers[i].Key == name)
                return headers[i].Value?.ToArray();
        }
        return Value.Null;
    }
}
