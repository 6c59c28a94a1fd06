using System.Globalization;
using System.Text;

namespace Platform.Commands.Producing.Csv;

/// <summary>The CSV options of `produce`. Those that are null are detected from the input.</summary>
internal sealed record CsvOptions
{
    private static readonly Option<string?> DelimiterOption = new("--delimiter") { Description = @"CSV delimiter, such as ; or \t. Default: detected." };
    private static readonly Option<int?> HeaderLineOption = new("--header-line") { Description = "Line of the CSV header row. Default: detected." };
    private static readonly Option<string[]> IgnoreColumnOption = new("--ignore-column") { Description = "CSV column to omit from values; may be repeated." };

    private static readonly Option<string[]> RenameColumnOption = new("--rename-column")
    {
        Description = "New name of a CSV column, as OLD=NEW; may be repeated. In all options, '#1' is the first column.",
    };

    private static readonly Option<string> DecimalSeparatorOption = new Option<string>("--decimal-separator")
    {
        Description = "Decimal separator of CSV numbers: a point or a comma. Default: detected.",
    }.AcceptOnlyFromAmong(".", ",");

    public static Option<string?> KeyColumnOption { get; } = new("--key-column") { Description = "CSV column that contains the key." };

    public static Option[] All => [KeyColumnOption, IgnoreColumnOption, RenameColumnOption, DelimiterOption, DecimalSeparatorOption, HeaderLineOption];

    public string? KeyColumn { get; init; }

    public IReadOnlyList<string> IgnoredColumns { get; init; } = [];

    public IReadOnlyList<(string Old, string New)> RenamedColumns { get; init; } = [];

    /// <summary>The names that the header row must contain.</summary>
    public IEnumerable<string> ColumnNames => IgnoredColumns.Append(KeyColumn).Concat(RenamedColumns.Select(rename => rename.Old))
        .OfType<string>().Where(name => NumberOf(name) is null);

    public char? Delimiter { get; init; }

    public char? DecimalSeparator { get; init; }

    public int? HeaderLine { get; init; }

    /// <exception cref="CommandException">An option is invalid.</exception>
    public static CsvOptions From(ParseResult parsed)
    {
        if (parsed.GetValue(HeaderLineOption) is < 1 or > CsvLayout.SampleLines)
            throw new CommandException($"{HeaderLineOption.Name} takes a line from 1 to {CsvLayout.SampleLines}");
        return new CsvOptions
        {
            KeyColumn = parsed.GetValue(KeyColumnOption),
            IgnoredColumns = parsed.GetValue(IgnoreColumnOption) ?? [],
            RenamedColumns = [.. (parsed.GetValue(RenameColumnOption) ?? []).Select(ParseRename)],
            Delimiter = parsed.GetValue(DelimiterOption) is { } delimiter ? ParseDelimiter(delimiter) : null,
            DecimalSeparator = parsed.GetValue(DecimalSeparatorOption)?[0],
            HeaderLine = parsed.GetValue(HeaderLineOption),
        };
    }

    /// <summary>The number in a reference such as #1, or null for a name.</summary>
    public static int? NumberOf(string column) =>
        column is ['#', .. var digits] && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static (string Old, string New) ParseRename(string text) => text.LastIndexOf('=') is >= 0 and var at && at < text.Length - 1
        ? (text[..at], text[(at + 1)..])
        : throw new CommandException($"{RenameColumnOption.Name} takes OLD=NEW, such as '#1=id', not '{text}'");

    private static char ParseDelimiter(string text) => Encoding.UTF8.GetString(Escapes.Read(text)) is [not ('"' or '\r' or '\n') and var delimiter]
        ? delimiter
        : throw new CommandException($@"{DelimiterOption.Name} takes one character such as ; or \t, not '{text}'");
}
