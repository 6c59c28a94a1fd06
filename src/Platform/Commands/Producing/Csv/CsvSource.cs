using Platform.Client.Producing;

namespace Platform.Commands.Producing.Csv;

/// <summary>Reads one record from each CSV row below the header row. Blank rows are skipped.</summary>
internal sealed class CsvSource(Stream input, SourceContext context, CsvOptions options) : IRecordSource
{
    /// <summary>The parser needs several times the size of a row, and a missing quote makes one row of the whole file.</summary>
    public const int MaxRowBytes = 4 << 20;

    private Table? _table;
    private CsvRow? _row;

    public long Line => _row?.Line ?? 0;

    public async ValueTask<bool> MoveNextAsync(CancellationToken cancellation)
    {
        _table ??= await OpenAsync(cancellation);
        if (_table is null)
            return false;
        do
        {
            _table.Text.StartRow(_row!.LastLine + 1);
            _row = await _table.Rows.ReadAsync();
        }
        while (_row is { FilledCells: 0, HasBadQuotes: false });
        return _row is not null;
    }

    public ValueTask<ProducerRecord> ConvertAsync(CancellationToken cancellation)
    {
        CheckText(_table!.Text, _row!);
        return new(_table.Records.Convert(_row!));
    }

    private static void CheckText(CsvText text, CsvRow row)
    {
        if (text.FindInvalidLine(row) is { } line)
            throw InputError.At(line, InputError.NotUtf8);
        if (row.HasBadQuotes)
            throw InputError.At(row.Line, "a quoted cell has no closing quote, or has text after it. Write a quote inside a quoted cell as \"\"");
    }

    private async Task<Table?> OpenAsync(CancellationToken cancellation)
    {
        var text = new CsvText(input, cancellation);
        var sample = await text.ReadSampleAsync();
        if (sample is [['P', 'K', '\x03', '\x04', ..], ..])
            throw new CommandException("the input is a workbook or a ZIP archive. Save the sheet as CSV");
        var names = (context.Value?.Type.WithoutNull.Fields ?? []).Select(field => field.Name).Concat(options.ColumnNames);
        if (await CsvLayout.DetectAsync(sample, options, names) is not { } layout)
            return sample.Length < CsvLayout.SampleLines ? null : throw new CommandException($"the first {CsvLayout.SampleLines} lines have no header row");
        if (options.HeaderLine is null && layout.Titles.Any())
            context.Warn($"the header row is on line {layout.Header.Line}; the lines above it are skipped");
        text.Skip(layout.Header.Line - 1);
        var rows = new CsvRowReader(text, layout.Delimiter, layout.IsPadded, layout.Header.Line - 1);
        _row = (await rows.ReadAsync())!;
        CheckText(text, _row);
        return new Table(text, rows, new CsvRecords(context, options, layout, _row));
    }

    private sealed record Table(CsvText Text, CsvRowReader Rows, CsvRecords Records);
}
