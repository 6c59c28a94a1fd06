using Microsoft.Win32.SafeHandles;

namespace Platform.Connectors.Files;

/// <summary>Reads the lines of an open file that may grow, be truncated or be renamed.</summary>
internal sealed class LineReader : IDisposable
{
    private const int MaxLineBytes = 64 * 1024 * 1024;
    private const int AnchorBytes = 256;

    private readonly SafeFileHandle _file;
    private byte[] _buffer = new byte[64 * 1024];

    // The bytes from _start to _end are read but not returned. The first _scanned of them contain no line break.
    private int _start;
    private int _end;
    private int _scanned;

    /// <summary>The last bytes that were read. If the file no longer has them at their position, it was truncated or rewritten.</summary>
    private byte[] _anchor = [];

    public LineReader(string path, long position)
    {
        _file = Open(path);
        Position = position;
    }

    /// <summary>The position after the last line that was returned.</summary>
    public long Position { get; private set; }

    /// <summary>The number of bytes that were read after <see cref="Position"/>.</summary>
    public int Pending => _end - _start;

    public bool IsTruncated => !HasAnchor(_file);

    /// <summary>Whether <see cref="Position"/> follows a byte that does not end a line.</summary>
    public bool IsInsideLine
    {
        get
        {
            Span<byte> previous = stackalloc byte[1];
            return Position > 0 && RandomAccess.Read(_file, previous, Position - 1) == 1 && previous[0] != '\n';
        }
    }

    private long ReadPosition => Position + Pending;

    /// <summary>Finds the next line among the bytes that were read. A line ends with LF, CRLF or CR.</summary>
    /// <param name="acceptsUnterminated">Whether the end of the bytes also ends a line.</param>
    /// <param name="line">The line without its line break.</param>
    /// <param name="length">The length with the line break, to pass to <see cref="Consume"/>.</param>
    public bool TryPeek(bool acceptsUnterminated, out ReadOnlySpan<byte> line, out int length)
    {
        line = _buffer.AsSpan(_start, Pending);
        length = line.Length;
        var found = line[_scanned..].IndexOfAny((byte)'\n', (byte)'\r');
        _scanned = found < 0 ? line.Length : _scanned + found;
        var rest = line[_scanned..];
        line = line[.._scanned];
        // A final CR may be the first half of CRLF.
        if (rest is [] or [(byte)'\r'])
            return acceptsUnterminated && length > 0;
        length = line.Length + (rest.StartsWith("\r\n"u8) ? 2 : 1);
        return true;
    }

    public void Consume(int length)
    {
        _start += length;
        _scanned = 0;
        Position += length;
    }

    /// <summary>Reads more bytes. Returns false at the end of the file, and if the file was truncated.</summary>
    public bool Fill()
    {
        if (Pending >= MaxLineBytes)
            throw new ConnectException($"The line at byte {Position} is longer than the limit of {MaxLineBytes} bytes. Check that the file is a text file.");
        _buffer.AsSpan(_start, Pending).CopyTo(_buffer);
        (_start, _end) = (0, Pending);
        if (_end == _buffer.Length)
            Array.Resize(ref _buffer, 2 * _buffer.Length);
        var count = RandomAccess.Read(_file, _buffer.AsSpan(_end), ReadPosition);
        // Checked after the read, so that bytes of a rewritten file are never appended to those of the old one.
        if (count == 0 || IsTruncated)
            return false;
        _end += count;
        byte[] recent = [.. _anchor, .. _buffer.AsSpan(Math.Max(_end - count, _end - AnchorBytes).._end)];
        _anchor = recent[Math.Max(0, recent.Length - AnchorBytes)..];
        return true;
    }

    /// <summary>Whether the path now names another file, and a writer has started on it. Until then it may still write to this one.</summary>
    public bool IsReplacedAt(string path)
    {
        var before = Stamp(_file);
        using var current = Open(path);
        var stamp = Stamp(current);
        return stamp.Length > 0 && (stamp != before || !HasAnchor(current)) && Stamp(_file) == before;
    }

    public void Dispose() => _file.Dispose();

    private static SafeFileHandle Open(string path) => File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);

    private static (long Length, DateTime Modified) Stamp(SafeFileHandle file) => (RandomAccess.GetLength(file), File.GetLastWriteTimeUtc(file));

    private bool HasAnchor(SafeFileHandle file)
    {
        if (_anchor.Length == 0)
            return RandomAccess.GetLength(file) >= ReadPosition;
        Span<byte> found = stackalloc byte[_anchor.Length];
        return RandomAccess.Read(file, found, ReadPosition - found.Length) == found.Length && found.SequenceEqual(_anchor);
    }
}
