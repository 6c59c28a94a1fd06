using Microsoft.Win32.SafeHandles;

namespace Platform.Connectors.Files;

/// <summary>Reads the lines of an open file that may grow, be truncated or be renamed.</summary>
internal sealed class LineReader : IDisposable
{
    private const int MaxLineBytes = 64 * 1024 * 1024;
    private const int AnchorBytes = 256;

    private SafeFileHandle _file;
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
        var recent = new byte[Math.Min(position, AnchorBytes)];
        if (RandomAccess.Read(_file, recent, position - recent.Length) == recent.Length)
            _anchor = recent;
    }

    /// <summary>The position after the last line that was returned.</summary>
    public long Position { get; private set; }

    /// <summary>The number of bytes that were read after <see cref="Position"/>.</summary>
    public int Pending => _end - _start;

    public bool IsTruncated => !HasAnchor(_file);

    /// <summary>Whether the bytes that were read end inside a line.</summary>
    public bool IsInsideLine => _anchor is [.., not (byte)'\n'];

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

    /// <summary>Opens the path again. If that file has the bytes that were read last, it is this file or an editor's copy of it, and reading
    /// continues there.</summary>
    /// <returns>False if it is another file, and a writer has started on it. Until then, the writer may still append to this one.</returns>
    public bool TryReopen(string path)
    {
        var other = Open(path);
        try
        {
            if (RandomAccess.GetLength(other) == 0)
                return true;
            // Bytes that were appended to this file in the meantime are read first.
            if (RandomAccess.GetLength(_file) > ReadPosition)
                return true;
            if (!HasAnchor(other))
                return false;
            (_file, other) = (other, _file);
            return true;
        }
        finally
        {
            other.Dispose();
        }
    }

    public void Dispose() => _file.Dispose();

    private static SafeFileHandle Open(string path) => File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);

    private bool HasAnchor(SafeFileHandle file)
    {
        if (_anchor.Length == 0)
            return RandomAccess.GetLength(file) >= ReadPosition;
        Span<byte> found = stackalloc byte[_anchor.Length];
        return RandomAccess.Read(file, found, ReadPosition - found.Length) == found.Length && found.SequenceEqual(_anchor);
    }
}
