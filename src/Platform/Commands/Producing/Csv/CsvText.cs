using System.Text;
using System.Text.Unicode;

namespace Platform.Commands.Producing.Csv;

/// <summary>Feeds the CSV parser line by line, so that invalid UTF-8 and overlong rows are found with their line numbers.</summary>
internal sealed class CsvText(Stream input, CancellationToken cancellation) : TextReader
{
    private const int MaxSampleChars = 1 << 20;

    private readonly LineReader _lines = new(input) { KeepsLineBreaks = true };
    private readonly Queue<string> _sample = new();
    private readonly Queue<long> _invalidLines = new();
    private ReadOnlyMemory<char> _rest;
    private long _rowLine;
    private long _rowBytes;

    /// <summary>The first line of a row that is not UTF-8, or null.</summary>
    public long? FindInvalidLine(CsvRow row)
    {
        foreach (var line in _invalidLines)
        {
            if (line >= row.Line && line <= row.LastLine)
                return line;
        }
        return null;
    }

    /// <summary>Reads the first lines ahead. The parser still receives them.</summary>
    public async Task<string[]> ReadSampleAsync()
    {
        for (var length = 0; _sample.Count < CsvLayout.SampleLines && length < MaxSampleChars && await NextLineAsync() is { } line; length += line.Length)
            _sample.Enqueue(line);
        return [.. _sample];
    }

    /// <summary>Drops lines from the start of the sample.</summary>
    public void Skip(long lines)
    {
        for (var skipped = 0; skipped < lines; skipped++)
            _sample.Dequeue();
    }

    /// <summary>Starts counting the size of the row at <paramref name="line"/>.</summary>
    public void StartRow(long line)
    {
        _rowLine = line;
        _rowBytes = 0;
        while (_invalidLines.TryPeek(out var invalid) && invalid < line)
            _invalidLines.Dequeue();
    }

    public override async ValueTask<int> ReadAsync(Memory<char> buffer, CancellationToken cancellationToken)
    {
        if (_rest.IsEmpty)
            _rest = (_sample.TryDequeue(out var line) ? line : await NextLineAsync()).AsMemory();
        var length = Math.Min(buffer.Length, _rest.Length);
        _rest[..length].CopyTo(buffer);
        _rest = _rest[length..];
        return length;
    }

    private async ValueTask<string?> NextLineAsync()
    {
        if (await _lines.ReadAsync(cancellation) is not { } line)
            return null;
        _rowBytes += line.Length;
        if (_rowBytes > CsvSource.MaxRowBytes)
            throw InputError.At(Math.Max(1, _rowLine), $"the row exceeds the limit of {CsvSource.MaxRowBytes >> 20} MiB. Check for a missing closing quote");
        if (!Utf8.IsValid(line))
            _invalidLines.Enqueue(_lines.Number);
        return Encoding.UTF8.GetString(line);
    }
}
