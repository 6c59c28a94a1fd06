using CsvHelper;

namespace Platform.Commands.Producing.Csv;

/// <summary>One row of a CSV file.</summary>
/// <param name="Line">The line at which it starts.</param>
/// <param name="LastLine">The line at which it ends; a quoted cell may contain line breaks.</param>
/// <param name="Cells">The cells, without quotes.</param>
/// <param name="HasBadQuotes">Whether a cell starts with a quote but does not end with the closing quote.</param>
internal sealed record CsvRow(long Line, long LastLine, string[] Cells, bool HasBadQuotes)
{
    /// <summary>The number of cells that are not blank.</summary>
    public int FilledCells { get; } = Cells.Count(cell => !string.IsNullOrWhiteSpace(cell));
}

/// <summary>Splits RFC 4180 text into rows with their line numbers.</summary>
internal sealed class CsvRowReader
{
    /// <summary>The parser takes only an ASCII delimiter, so any other one trades places with this one.</summary>
    private const char UnitSeparator = '\x1f';

    private readonly CsvReader _parser;
    private readonly char _delimiter;
    private readonly bool _trims;
    private long _lastLine;

    /// <param name="text">The text, which the caller disposes.</param>
    /// <param name="delimiter">The character between cells.</param>
    /// <param name="trims">Whether spaces around a cell are removed.</param>
    /// <param name="linesBefore">The number of lines in the file before <paramref name="text"/>.</param>
    public CsvRowReader(TextReader text, char delimiter, bool trims, long linesBefore)
    {
        _delimiter = delimiter;
        _trims = trims && delimiter != ' ';
        _lastLine = linesBefore;
        var isAscii = char.IsAscii(delimiter);
        var options = new CsvReaderOptions
        {
            Separator = isAscii ? delimiter : UnitSeparator,
            DetectSeparatorHint = false,
            HasHeader = false,
            SkipEmptyLines = false,
            TrimWhitespace = _trims,
            WhitespaceCharacters = " ",
        };
        _parser = CsvReader.Create(isAscii ? text : new SwappingReader(text, delimiter), options, leaveOpen: true);
    }

    /// <summary>Returns null at the end of the text.</summary>
    public async ValueTask<CsvRow?> ReadAsync()
    {
        if (!await _parser.ReadAsync())
            return null;
        var cells = new string[_parser.FieldCount];
        var hasBadQuotes = false;
        for (var index = 0; index < cells.Length; index++)
        {
            cells[index] = Restore(_parser.GetString(index));
            hasBadQuotes |= HasBadQuotes(_parser.GetRawSpan(index));
        }
        var line = _lastLine + 1;
        _lastLine = line + LineBreaksIn(_parser.RawRecord);
        return new CsvRow(line, _lastLine, cells, hasBadQuotes);
    }

    private static int LineBreaksIn(ReadOnlySpan<byte> row) =>
        row.Count((byte)'\n') + row.Count((byte)'\r') - row.Count("\r\n"u8);

    private static void Swap(Span<char> text, char delimiter)
    {
        foreach (ref var character in text)
        {
            if (character == delimiter)
                character = UnitSeparator;
            else if (character == UnitSeparator)
                character = delimiter;
        }
    }

    private string Restore(string cell)
    {
        if (char.IsAscii(_delimiter))
            return cell;
        var characters = cell.ToCharArray();
        Swap(characters, _delimiter);
        return new string(characters);
    }

    private bool HasBadQuotes(ReadOnlySpan<byte> cell)
    {
        // A quote inside an unquoted cell, as in 5" disk, is ordinary text.
        if (!cell.TrimStart((byte)' ').StartsWith((byte)'"'))
            return false;
        if ((_trims ? cell.Trim((byte)' ') : cell) is not [(byte)'"', .. var inside, (byte)'"'])
            return true;
        return inside.Count((byte)'"') != 2 * inside.Count("\"\""u8);
    }

    private sealed class SwappingReader(TextReader text, char delimiter) : TextReader
    {
        public override async ValueTask<int> ReadAsync(Memory<char> buffer, CancellationToken cancellationToken)
        {
            var length = await text.ReadAsync(buffer, cancellationToken);
            Swap(buffer.Span[..length], delimiter);
            return length;
        }
    }
}
