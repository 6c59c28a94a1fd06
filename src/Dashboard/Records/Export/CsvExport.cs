using System.Text;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Filters.Expressions;
using Platform.Dashboard.Records.Views;

namespace Platform.Dashboard.Records.Export;

/// <summary>Records as comma-separated values (RFC 4180), with the chosen fields behind the usual columns.</summary>
internal sealed class CsvExport(IReadOnlyList<FieldPath> columns) : ExportFormat
{
    private const string LineEnd = "\r\n";

    // A spreadsheet runs text that begins so as a formula; the wide forms are those of Chinese and Japanese keyboards.
    private const string FormulaStarts = "=+-@\t\r\n＝＋－＠";

    public override string Extension => "csv";

    public override string ContentType => "text/csv; charset=utf-8";

    public override string Head => Line(["partition", "offset", "timestamp", "key", "value", "headers", .. columns.Select(static column => column.Text)]);

    public override byte[] Write(RecordView record) => Encoding.UTF8.GetBytes(Line(
    [
        string.Create(CultureInfo.InvariantCulture, $"{record.Partition}"),
        string.Create(CultureInfo.InvariantCulture, $"{record.Offset}"),
        TimeOf(record.TimestampMs),
        TextOf(record.Key),
        TextOf(record.Value),
        string.Join("; ", record.Headers().Select(static header => $"{header.Key}: {header.Value ?? "null"}")),
        .. columns.Select(record.TextOf),
    ]));

    /// <summary>One cell: in quotes where it must be, and never a formula.</summary>
    internal static string Cell(string text)
    {
        var isFormula = text.Length > 0 && FormulaStarts.Contains(text[0], StringComparison.Ordinal) && NumberText.LengthAt(text, 0) != text.Length;
        var safe = isFormula ? "'" + text : text;
        return safe.AsSpan().IndexOfAny(",\"\r\n") < 0 ? safe : $"\"{safe.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }

    private static string Line(IEnumerable<string> cells) => string.Join(',', cells.Select(Cell)) + LineEnd;

    private static string TimeOf(long timestampMs) => timestampMs < 0 ? ""
        : DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(timestampMs, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()))
            .ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    private static string TextOf(ContentView content) => content.Content.Kind == ContentKind.Binary
        ? "0x" + Convert.ToHexStringLower(content.Content.Bytes.Span) : content.Text.ToString();
}
