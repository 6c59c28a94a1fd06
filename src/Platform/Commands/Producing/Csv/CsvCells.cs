using System.Text;
using Platform.Serialization.Mapping;
using Platform.Serialization.Text;
using Platform.Serialization.Values;

namespace Platform.Commands.Producing.Csv;

/// <summary>Converts CSV cells to the types of a schema.</summary>
internal sealed class CsvCells(CsvNumbers numbers)
{
    public static bool IsNumber(DataType type) => type.WithoutNull.Kind is >= DataKind.Int32 and <= DataKind.Decimal;

    /// <summary>Returns <see cref="Value.Absent"/> if an empty cell leaves the field unset.</summary>
    /// <exception cref="DataMismatchException">The cell does not fit the field.</exception>
    public Value Read(Field field, string cell)
    {
        var isText = field.Type.WithoutNull.Kind == DataKind.String;
        if (isText ? cell.Length > 0 : !string.IsNullOrWhiteSpace(cell))
            return Read(field.Type, cell);
        var hasDefault = field.Default.Kind != ValueKind.Absent;
        if (field.Type.IsNullable && field.Type.Kind != DataKind.Any && !field.IsUnsetByNull)
            return Value.Null;
        if (field.Type.Kind == DataKind.String && field.Oneof is null && (hasDefault || !field.IsOptional))
            return "";
        return field.IsOptional ? Value.Absent : throw new DataMismatchException("the cell is empty, but the field has no default and is not nullable");
    }

    /// <exception cref="DataMismatchException">The cell does not fit the type.</exception>
    public Value Read(DataType type, string cell)
    {
        type = type.WithoutNull;
        if (type.Kind is DataKind.String or DataKind.Any)
            return cell;
        if (type.Kind == DataKind.Union)
            return ReadUnion(type, cell);
        if (type.Kind is DataKind.Struct or DataKind.Array or DataKind.Map)
        {
            using var json = SchemaEncoder.ParseJson(Encoding.UTF8.GetBytes(cell));
            return JsonMapping.Read(type, json.RootElement, JsonStyle.Plain);
        }
        var text = cell.Trim();
        if (type.Kind == DataKind.Boolean)
            return ReadBoolean(text);
        // Spreadsheets save a long id as 1.23457E+15, without its last digits.
        if (type.Kind is >= DataKind.Int32 and <= DataKind.UInt64 && text.Contains("E+", StringComparison.OrdinalIgnoreCase))
            throw new DataMismatchException($"\"{DataMismatchException.Excerpt(text)}\" may have lost digits. Format the column as a number or as text");
        if (IsNumber(type))
            text = numbers.WithPoint(text);
        return ValueText.TryParse(type, text, out var value) is { } problem ? throw new DataMismatchException(problem) : value;
    }

    // Databases and spreadsheets each export their own spelling.
    private static bool ReadBoolean(string text) => text.ToUpperInvariant() switch
    {
        "TRUE" or "T" or "1" or "YES" or "Y" => true,
        "FALSE" or "F" or "0" or "NO" or "N" => false,
        _ => throw new DataMismatchException($"true or false (also t, 1, yes, y; f, 0, no, n) is expected, not \"{DataMismatchException.Excerpt(text)}\""),
    };

    // A string branch wins, because it keeps a cell such as 007 unchanged.
    private Value ReadUnion(DataType union, string cell)
    {
        if (Array.FindIndex(union.BranchArray, branch => branch.Kind == DataKind.String) is >= 0 and var text)
            return ((Value)cell).InBranch(text);
        if (cell.TrimStart() is ['{' or '[', ..])
        {
            using var json = SchemaEncoder.ParseJson(Encoding.UTF8.GetBytes(cell));
            return JsonMapping.Read(union, json.RootElement, JsonStyle.Plain);
        }
        foreach (var (index, branch) in union.BranchArray.Index())
        {
            if (ValueText.TryParse(branch, IsNumber(branch) ? numbers.WithPoint(cell.Trim()) : cell.Trim(), out var value) is null)
                return value.InBranch(index);
        }
        throw new DataMismatchException(ScalarConversion.Mismatch(union, cell));
    }
}
