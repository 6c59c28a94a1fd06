using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using Npgsql;
using Platform.Client;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Reads the text format of COPY: a line for each row, with tabs between the columns.</summary>
internal static class CopyText
{
    // A block stays out of the large object heap unless its last row is large.
    private const int BlockBytes = 64 << 10;

    /// <summary>Runs a query, and returns its result in blocks of whole rows.</summary>
    public static async IAsyncEnumerable<byte[]> ReadBlocksAsync(
        NpgsqlConnection connection, string query, int maxRows, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var export = await connection.BeginTextExportAsync($"COPY ({query}) TO STDOUT", cancellation);
        var stream = (NpgsqlRawCopyStream)export.BaseStream;
        var buffer = new ArrayBufferWriter<byte>();
        var isComplete = false;
        try
        {
            while (!isComplete)
            {
                isComplete = !await FillAsync(stream, buffer, maxRows, cancellation);
                yield return buffer.WrittenSpan.ToArray();
                buffer.ResetWrittenCount();
            }
        }
        finally
        {
            if (isComplete)
                await stream.DisposeAsync();
            else
                await Background.WhenEnded(CancelAsync(stream));
        }
    }

    /// <summary>Parses the first row of a block, and removes it from the span.</summary>
    public static Value[] ParseRow(ref ReadOnlySpan<byte> block, int columns)
    {
        var length = block.IndexOf((byte)'\n');
        var line = length >= 0 ? block[..length] : throw PostgresText.Malformed("row");
        block = block[(length + 1)..];
        var hasEscapes = line.Contains((byte)'\\');
        var row = new Value[columns];
        for (var column = 0; column < columns; column++)
        {
            var tab = line.IndexOf((byte)'\t');
            if ((tab < 0) != (column == columns - 1))
                throw PostgresText.Malformed("row");
            var field = tab < 0 ? line : line[..tab];
            row[column] = hasEscapes && field.Contains((byte)'\\') ? Unescape(field) : Encoding.UTF8.GetString(field);
            line = line[(tab + 1)..];
        }
        return row;
    }

    /// <summary>Returns false at the end of the result.</summary>
    private static async ValueTask<bool> FillAsync(
        Stream stream, ArrayBufferWriter<byte> buffer, int maxRows, CancellationToken cancellation)
    {
        // Each read returns one row, or a part of one.
        var rows = 0;
        while (await stream.ReadAsync(buffer.GetMemory(), cancellation) is var length and > 0)
        {
            buffer.Advance(length);
            if (buffer.WrittenSpan[^1] == '\n' && (++rows == maxRows || buffer.WrittenCount >= BlockBytes))
                return true;
        }
        return false;
    }

    // Disposing the stream would otherwise read all remaining rows.
    private static async Task CancelAsync(NpgsqlRawCopyStream stream)
    {
        await using (stream)
            await stream.CancelAsync();
    }

    private static string? Unescape(ReadOnlySpan<byte> field)
    {
        if (field.SequenceEqual(@"\N"u8))
            return null;
        var bytes = new ArrayBufferWriter<byte>(field.Length);
        while (field.IndexOf((byte)'\\') is var backslash and >= 0)
        {
            var escape = backslash + 1 < field.Length ? @"\bfnrtv"u8.IndexOf(field[backslash + 1]) : -1;
            if (escape < 0)
                throw PostgresText.Malformed("row");
            bytes.Write(field[..backslash]);
            bytes.Write("\\\b\f\n\r\t\v"u8.Slice(escape, 1));
            field = field[(backslash + 2)..];
        }
        bytes.Write(field);
        return Encoding.UTF8.GetString(bytes.WrittenSpan);
    }
}
