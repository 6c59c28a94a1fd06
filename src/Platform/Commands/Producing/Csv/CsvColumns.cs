using Platform.Serialization.Values;

namespace Platform.Commands.Producing.Csv;

/// <summary>A column that is part of the value.</summary>
/// <param name="Index">Its position in a row.</param>
/// <param name="Name">The name in the value.</param>
/// <param name="Field">The field of the schema, or null if the cells stay text.</param>
internal sealed record CsvColumn(int Index, string Name, Field? Field);

/// <summary>Matches the header row with the options and the fields of the schema.</summary>
internal sealed class CsvColumns
{
    private readonly CsvRow _header;
    private readonly string[] _names;
    private readonly HashSet<int> _ignored;

    /// <param name="header">The header row.</param>
    /// <param name="options">Names the key column and the ignored columns.</param>
    /// <param name="type">The type of the values, or null without a schema.</param>
    /// <exception cref="CommandException">The columns do not fit.</exception>
    public CsvColumns(CsvRow header, CsvOptions options, DataType? type)
    {
        _header = header;
        _names = Array.ConvertAll(header.Cells, cell => cell.Trim());
        foreach (var (index, name) in options.RenamedColumns.Select(rename => (IndexOf(rename.Old), rename.New)).ToList())
            _names[index] = name;
        KeyIndex = options.KeyColumn is null ? null : IndexOf(options.KeyColumn);
        _ignored = [.. options.IgnoredColumns.Select(IndexOf)];
        var fields = type?.Fields.ToLookup(field => Normalize(field.Name));
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, name) in _names.Index())
        {
            if (name.Length == 0 || _ignored.Contains(index))
                continue;
            var field = fields is null ? null : FindField(fields[Normalize(name)].ToList(), name);
            if (field is null && type is { Kind: DataKind.Struct, IsOpen: false })
            {
                if (index == KeyIndex)
                    continue;
                throw Error($"the schema has no field for the column '{Excerpt(name)}'. "
                    + $"Its fields are {List(type.Fields.Select(one => one.Name))}. Use --rename-column or --ignore-column");
            }
            if (!names.Add(field?.Name ?? name))
                throw Error($"the column '{Excerpt(name)}' appears twice");
            Values.Add(new CsvColumn(index, field?.Name ?? name, field));
        }
        MissingFields = [.. (type?.Fields ?? []).Where(field => !names.Contains(field.Name))];
        if (MissingFields.Find(field => !field.IsOptional && !field.Type.IsNullable) is { } required)
            throw Error($"there is no column for the field '{required.Name}'. The columns are {List(_names)}");
    }

    public int? KeyIndex { get; }

    public List<CsvColumn> Values { get; } = [];

    /// <summary>The fields without a column. Each is optional or nullable.</summary>
    public List<Field> MissingFields { get; }

    /// <summary>Reduces a name to its letters and digits, so that "Order ID" matches order_id and orderId.</summary>
    public static string Normalize(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToUpperInvariant();

    public string NameAt(int index) => _names[index];

    /// <summary>Checks that the cells of a row line up with the header row.</summary>
    /// <exception cref="CommandException">They do not.</exception>
    public void CheckShape(CsvRow row)
    {
        if (row.Cells.Length <= Math.Max(KeyIndex ?? -1, Array.FindLastIndex(_names, name => name.Length > 0)))
            throw InputError.At(row.Line, $"the row has {row.Cells.Length} cells, but the header row on line {_header.Line} has {_names.Length}");
        for (var index = 0; index < row.Cells.Length; index++)
        {
            if (string.IsNullOrWhiteSpace(row.Cells[index]) || IsAccountedFor(index))
                continue;
            var remedy = index < _names.Length
                ? $"Use --rename-column '#{index + 1}=NAME' or --ignore-column '#{index + 1}'"
                : "Quote cells that contain the delimiter, name the column, or use --header-line";
            throw InputError.At(row.Line, $"cell {index + 1} ('{Excerpt(row.Cells[index])}') has no column name on line {_header.Line}. {remedy}");
        }
        if (_names.Length > 1 && row.Cells.AsSpan().SequenceEqual(_header.Cells))
            throw InputError.At(row.Line, "the header row is repeated. Load each file separately");
    }

    private static Field? FindField(List<Field> similar, string name) => similar is [var only] ? only : similar.Find(field => field.Name == name);

    private static string Excerpt(string text) => DataMismatchException.Excerpt(text);

    private static string List(IEnumerable<string> names) => string.Join(", ", names.Where(name => name.Length > 0).Take(30).Select(Excerpt));

    private bool IsAccountedFor(int index) =>
        index < _names.Length && (_names[index].Length > 0 || index == KeyIndex || _ignored.Contains(index));

    private int IndexOf(string name)
    {
        if (Array.IndexOf(_names, name) is >= 0 and var exact)
            return exact;
        if (CsvOptions.NumberOf(name) is { } number)
            return number >= 1 && number <= _names.Length ? number - 1 : throw Error($"there is no column {name}. The header row has {_names.Length}");
        if (_names.Index().Where(column => column.Item.Length > 0 && Normalize(column.Item) == Normalize(name)).ToList() is [var similar])
            return similar.Index;
        throw Error($"there is no column '{name}'. The columns are {List(_names)}");
    }

    private CommandException Error(string reason) => InputError.At(_header.Line, reason);
}
