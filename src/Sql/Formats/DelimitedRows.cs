using System.Text;
using Platform.Connect.Java;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Formats;

/// <summary>One line of CSV. An empty field is null.</summary>
internal sealed class DelimitedRows(IReadOnlyList<Column> columns, char delimiter) : LocalRows("DELIMITED")
{
    private const char Quote = '"';

    public override byte[] Write(Value[] row)
    {
        var line = new StringBuilder();
        for (var index = 0; index < columns.Count; index++)
        {
            if (index > 0)
                line.Append(delimiter);
            if (row[index].IsNull)
                continue;
            var text = TextOf(row[index]);
            if (NeedsQuotes(text, isFirst: index == 0))
                line.Append(Quote).Append(text.Replace("\"", "\"\"", StringComparison.Ordinal)).Append(Quote);
            else
                line.Append(text);
        }
        return Encoding.UTF8.GetBytes(line.ToString());
    }

    public override Value[] Read(ReadOnlySpan<byte> bytes)
    {
        var rest = Encoding.UTF8.GetString(bytes).AsSpan().TrimEnd("\r\n");
        var row = new Value[columns.Count];
        for (var index = 0; index < row.Length; index++)
        {
            if (index > 0 && rest.IsEmpty)
                throw new DataMismatchException($"the line has {index} fields, but there are {row.Length} columns");
            rest = rest[(index > 0 ? 1 : 0)..];
            row[index] = ValueOf(columns[index], rest.StartsWith(Quote) ? ReadQuoted(ref rest) : ReadPlain(ref rest));
        }
        if (!rest.IsEmpty && row.Length > 0)
            throw new DataMismatchException($"the line has more fields than the {row.Length} columns");
        return row;
    }

    private static string TextOf(Value value) => value.Kind switch
    {
        ValueKind.Bytes => Convert.ToBase64String(value.AsBytes().Span),
        ValueKind.Date or ValueKind.Time or ValueKind.Timestamp => JavaDate.ToNumber(value).ToString(CultureInfo.InvariantCulture),
        _ => SqlValueText.OfPrimitive(value),
    };

    private static Value ValueOf(Column column, string text)
    {
        if (text.Length == 0)
            return Value.Null;
        // As in Java, any other text is false.
        if (column.Type.Kind == SqlKind.Boolean)
            return text.Equals("true", StringComparison.OrdinalIgnoreCase);
        try
        {
            return Scalars.FromText(column.Type, text);
        }
        catch (DataMismatchException error) when (error.PassesThrough(column.Name))
        {
            throw;
        }
    }

    // These are ksqlDB's rules. Keys must have the same bytes as there, or they would go to other partitions.
    private bool NeedsQuotes(string text, bool isFirst)
    {
        if (text.Length == 0)
            return isFirst;
        if (isFirst && !char.IsAsciiLetterOrDigit(text[0]))
            return true;
        return text[0] <= '#' || text[^1] <= ' ' || text.AsSpan().ContainsAny([Quote, '\r', '\n', delimiter]);
    }

    private string ReadPlain(ref ReadOnlySpan<char> rest)
    {
        var end = rest.IndexOf(delimiter);
        var field = end < 0 ? rest : rest[..end];
        rest = rest[field.Length..];
        return field.ToString();
    }

    private string ReadQuoted(ref ReadOnlySpan<char> rest)
    {
        var end = 1;
        while (true)
        {
            var distance = rest[end..].IndexOf(Quote);
            if (distance < 0)
                throw new DataMismatchException("a field has no closing quote");
            end += distance + 1;
            if (!rest[end..].StartsWith(Quote))
                break;
            end++;
        }
        var field = rest[1..(end - 1)].ToString().Replace("\"\"", "\"", StringComparison.Ordinal);
        rest = rest[end..];
        if (!string.IsNullOrWhiteSpace(ReadPlain(ref rest)))
            throw new DataMismatchException("a field has text after its closing quote");
        return field;
    }
}
