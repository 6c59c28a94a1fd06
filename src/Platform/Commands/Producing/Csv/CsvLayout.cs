using Platform.Serialization.Values;

namespace Platform.Commands.Producing.Csv;

/// <summary>The delimiter and header row of a CSV file, detected from its first lines.</summary>
/// <param name="Delimiter">The character between cells.</param>
/// <param name="Above">The rows above the header row.</param>
/// <param name="Header">The header row.</param>
/// <param name="Rows">The rows below it that are in the sample and not blank.</param>
/// <param name="KnownNames">The number of columns that the schema or the options name.</param>
internal sealed record CsvLayout(char Delimiter, List<CsvRow> Above, CsvRow Header, List<CsvRow> Rows, int KnownNames)
{
    /// <summary>The header row must be within this many lines.</summary>
    public const int SampleLines = 100;

    private const string Delimiters = ",;\t|";
    private const string ExcelHint = "sep=";

    /// <summary>Whether the file is written as <c>a, b, c</c>. The spaces then belong to the delimiter.</summary>
    public bool IsPadded => Header.Cells.Length > 1 && Header.Cells.Skip(1).All(cell => cell.StartsWith(' '));

    /// <summary>The rows above the header row that the user may have meant as data.</summary>
    public IEnumerable<CsvRow> Titles => Above.Where(row => row.FilledCells > 0 && !row.Cells[0].StartsWith(ExcelHint, StringComparison.Ordinal));

    private (int KnownNames, bool IsSplit, int RegularRows) Score =>
        (KnownNames, Header.Cells.Length > 1, Rows.Count(row => row.Cells.Length == Header.Cells.Length && !row.HasBadQuotes));

    /// <summary>Returns null if the sample is blank.</summary>
    /// <param name="sample">The first lines, with their line breaks.</param>
    /// <param name="options">The user's choices, which take precedence.</param>
    /// <param name="expectedNames">Column names that identify the header row.</param>
    /// <exception cref="CommandException">The layout is ambiguous.</exception>
    public static async Task<CsvLayout?> DetectAsync(string[] sample, CsvOptions options, IEnumerable<string> expectedNames)
    {
        var names = expectedNames.Select(CsvColumns.Normalize).Where(name => name.Length > 0).ToHashSet();
        var hinted = sample is [var first, ..] && first.TrimEnd('\r', '\n') is ['s', 'e', 'p', '=', var hint] ? hint : (char?)null;
        var layouts = new List<CsvLayout>();
        foreach (var delimiter in (options.Delimiter ?? hinted)?.ToString() ?? Delimiters)
        {
            if (FindHeader(await ParseAsync(string.Concat(sample), delimiter), delimiter, options, names, hinted is null ? 1 : 2) is { } layout)
                layouts.Add(layout);
        }
        if (layouts.Count == 0)
            return options.HeaderLine is { } line ? throw InputError.At(line, "there is no header row on this line") : null;
        var ranked = layouts.OrderByDescending(layout => layout.Score).ToList();
        if (ranked is [var best, var second, ..] && best.Score == second.Score && best.Score.IsSplit)
            throw InputError.At(best.Header.Line, $"the delimiter may be '{best.Delimiter}' or '{second.Delimiter}'. Specify --delimiter");
        if (options.HeaderLine is null && ranked[0].KnownNames == 0)
            ranked[0].CheckGuessedHeader();
        return ranked[0];
    }

    private static async Task<List<CsvRow>> ParseAsync(string sample, char delimiter)
    {
        using var text = new StringReader(sample);
        var reader = new CsvRowReader(text, delimiter, trims: false, linesBefore: 0);
        var rows = new List<CsvRow>();
        while (await reader.ReadAsync() is { } row)
            rows.Add(row);
        return rows;
    }

    private static CsvLayout? FindHeader(List<CsvRow> rows, char delimiter, CsvOptions options, HashSet<string> names, int firstLine)
    {
        var filled = rows.FindAll(row => row.FilledCells > 0 && row.Line >= firstLine);
        var candidates = options.HeaderLine is { } line ? filled.FindAll(row => row.Line == line) : filled;
        // MaxBy returns the first of equal rows.
        if (candidates.MaxBy(row => (KnownNamesIn(row), IsTableRow(row))) is not { } header)
            return null;
        var above = rows.FindAll(row => row.Line < header.Line);
        return new CsvLayout(delimiter, above, header, filled.FindAll(row => row.Line > header.Line), KnownNamesIn(header));

        int KnownNamesIn(CsvRow row) => row.Cells.Select(CsvColumns.Normalize).Distinct().Count(names.Contains);

        // A title fills only the first cell.
        bool IsTableRow(CsvRow row) => KnownNamesIn(row) == 0 && row.Cells.Skip(1).Any(cell => !string.IsNullOrWhiteSpace(cell));
    }

    // Without known names, a wrong guess would silently turn a record into column names.
    private void CheckGuessedHeader()
    {
        const string Advice = "Specify --header-line, and --delimiter if the delimiter is wrong";
        if (Array.Find(Header.Cells, cell => BigDecimal.TryParse(cell.Trim().Replace(',', '.'), out _)) is { } number)
            throw InputError.At(Header.Line, $"this does not look like a header row, because it contains the number {number}. {Advice}");
        // Spreadsheets pad a title with delimiters, and people leave a blank line below it. Anything else may be a table of one column.
        if (Above is [.., { Cells: [var title], FilledCells: 1 } last] && Titles.Contains(last) && !title.StartsWith('#'))
            throw InputError.At(last.Line, $"this may be a title or the header row of a single column. {Advice}");
    }
}
