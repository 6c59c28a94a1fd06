using Platform.S3;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Holds a transaction's events until its outcome is known. A large one moves to a temporary file.</summary>
internal sealed class EventBuffer : IDisposable
{
    public const int MaxMemoryBytes = 8 << 20;

    private const int FileBufferBytes = 64 << 10;

    // The fields before the body of an event in the file.
    private const int FieldBytes = sizeof(byte) + (3 * sizeof(long)) + (2 * sizeof(int));

    // Empty once the file exists.
    private readonly List<BinlogEvent> _events = [];
    private BinaryWriter? _file;
    private long _fileBytes;

    public long MemoryBytes { get; private set; }

    /// <summary>The current end, for <see cref="Truncate"/>.</summary>
    public long Length => _fileBytes + MemoryBytes;

    public void Add(BinlogEvent logged)
    {
        _events.Add(logged);
        MemoryBytes += FieldBytes + logged.Body.Length;
        if (_file is not null || MemoryBytes > MaxMemoryBytes)
            Spill();
    }

    public void Truncate(long length)
    {
        while (Length > length && _events is [.., var last])
        {
            MemoryBytes -= FieldBytes + last.Body.Length;
            _events.RemoveAt(_events.Count - 1);
        }
        _fileBytes = Math.Min(_fileBytes, length);
        _file?.BaseStream.Position = _fileBytes;
    }

    public void Spill()
    {
        try
        {
            _file ??= new BinaryWriter(S3Objects.CreateTemporaryFile(FileBufferBytes));
            foreach (var logged in _events)
            {
                _file.Write((byte)logged.Type);
                _file.Write(logged.Seconds);
                _file.Write(logged.OriginId);
                _file.Write(logged.Body.Length);
                _file.Write(logged.Body.Span);
                _file.Write(logged.Position);
                _file.Write(logged.Index);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new RetriableException($"A large transaction cannot be buffered in {Path.GetTempPath()}: "
                + $"{error.Message} Free space there, or set TMPDIR for the worker.", error);
        }
        _fileBytes += MemoryBytes;
        MemoryBytes = 0;
        _events.Clear();
    }

    public IEnumerable<BinlogEvent> Read() => _file is null ? _events : ReadFile(_file.BaseStream);

    public void Dispose() => _file?.Dispose();

    private IEnumerable<BinlogEvent> ReadFile(Stream file)
    {
        file.Position = 0;
        var reader = new BinaryReader(file);
        while (file.Position < _fileBytes)
        {
            var type = (EventType)reader.ReadByte();
            yield return new(type, reader.ReadInt64(), reader.ReadInt64(), reader.ReadBytes(reader.ReadInt32()))
            {
                Position = reader.ReadInt64(),
                Index = reader.ReadInt32(),
            };
        }
    }
}
