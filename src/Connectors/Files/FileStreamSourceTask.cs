using System.Text;
using System.Text.Unicode;
using static Platform.Connectors.Files.FileStreamSourceConnector;

namespace Platform.Connectors.Files;

internal sealed class FileStreamSourceTask(SourceTaskContext context) : SourceTask
{
    private const int MaxBatchBytes = 4 * 1024 * 1024;

    private static readonly TimeSpan IdleWait = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(5);

    private readonly string _name = context.Config.Get(FileName);
    private readonly string _topic = context.Config.Get(Topic);
    private readonly int _batchSize = context.Config.Get(BatchSize);
    private readonly long? _unterminatedTimeoutMs = context.Config.Get(UnterminatedLineTimeout);
    private readonly OffsetMap _partition = new((FileNameKey, context.Config.Get(FileName)));
    private readonly ILogger _logger = context.Plugin.Logger;
    private readonly TimeProvider _time = context.Plugin.Time;
    private readonly List<SourceRecord> _records = [];
    private LineReader? _reader;
    private long _startPosition;
    private long _lastGrowth;
    private bool _hasWarned;
    private bool _isReplaced;

    /// <summary>Whether the previous line was produced before its line break, which must then not count as an empty line.</summary>
    private bool _awaitsLineBreak;

    public override async ValueTask StartAsync(CancellationToken cancellation)
    {
        if ((await context.ReadOffsetsAsync(cancellation)).TryGetValue(_partition, out var offset))
            _startPosition = PositionOf(offset);
    }

    public override async ValueTask<IReadOnlyList<SourceRecord>> PollAsync(CancellationToken cancellation)
    {
        _records.Clear();
        var isIdle = true;
        try
        {
            _reader ??= Open();
            isIdle = !ReadLines(_reader) && !FollowRotation(_reader);
        }
        catch (IOException error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            if (_reader is null)
                WarnOnce($"The file {_name} does not exist. The task waits for it.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw new ConnectException($"Cannot read the file {_name}: {error.Message}", error);
        }
        if (isIdle && _records.Count == 0)
            await Task.Delay(IdleWait, cancellation);
        return _records;
    }

    public override ValueTask DisposeAsync()
    {
        _reader?.Dispose();
        return ValueTask.CompletedTask;
    }

    private LineReader Open()
    {
        var path = FilePaths.Resolve(context.Plugin, FileName, _name);
        var reader = new LineReader(path, _startPosition);
        _awaitsLineBreak = reader.IsInsideLine;
        _lastGrowth = _time.GetTimestamp();
        return reader;
    }

    /// <summary>Returns false if no complete line is left.</summary>
    private bool ReadLines(LineReader reader)
    {
        var limit = reader.Position + MaxBatchBytes;
        while (_records.Count < _batchSize && reader.Position < limit)
        {
            if (!reader.TryPeek(acceptsUnterminated: false, out var line, out var length))
            {
                if (reader.Fill())
                {
                    _lastGrowth = _time.GetTimestamp();
                    _hasWarned = false;
                    continue;
                }
                if (!AcceptsUnterminatedLine(reader) || !reader.TryPeek(acceptsUnterminated: true, out line, out length))
                    return false;
            }
            // The lines before an invalid one are delivered first, because the error may fail the task.
            if (_records.Count > 0 && !Utf8.IsValid(line))
                break;
            Take(reader, line, length);
        }
        return true;
    }

    private bool AcceptsUnterminatedLine(LineReader reader)
    {
        var idle = _time.GetElapsedTime(_lastGrowth);
        if (_isReplaced || idle.TotalMilliseconds >= _unterminatedTimeoutMs)
            return true;
        if (reader.Pending > 0 && _unterminatedTimeoutMs is null && idle >= WarnAfter)
            WarnOnce($"The last line of {_name} has no line break, so it is not produced yet. Add one, or set {UnterminatedLineTimeout.Name}.");
        return reader.Pending > 0 && reader.IsTruncated;
    }

    private void Take(LineReader reader, ReadOnlySpan<byte> line, int length)
    {
        var start = reader.Position;
        var isLateLineBreak = _awaitsLineBreak && line.IsEmpty;
        _awaitsLineBreak = length == line.Length;
        if (start == 0 && line is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..])
            throw new ConnectException($"The file {_name} is encoded in UTF-16. Save it as UTF-8.");
        if (start == 0 && line.StartsWith(Encoding.UTF8.Preamble))
            line = line[Encoding.UTF8.Preamble.Length..];
        var offset = new OffsetMap((PositionKey, start + length));
        if (!Utf8.IsValid(line))
        {
            context.ReportError(new DataException($"The line at byte {start} of {_name} is not valid UTF-8. Save the file as UTF-8."));
            context.AdvanceOffset(_partition, offset);
        }
        else if (!isLateLineBreak)
        {
            var value = new SchemaAndValue(Schema.String, Encoding.UTF8.GetString(line));
            _records.Add(new SourceRecord { Topic = _topic, Value = value, SourcePartition = _partition, SourceOffset = offset });
        }
        reader.Consume(length);
    }

    /// <summary>Starts over if the file was truncated or replaced. Returns true if there may be more to read at once.</summary>
    private bool FollowRotation(LineReader reader)
    {
        if (_records.Count > 0)
            return true;
        if (!_isReplaced && !reader.IsTruncated)
        {
            // The next poll reads the old file to its end.
            _isReplaced = !reader.TryReopen(FilePaths.Resolve(context.Plugin, FileName, _name));
            return _isReplaced;
        }
        _logger.LogWarning("The file {File} was truncated or replaced after byte {Position}. The task reads it from the start.", _name, reader.Position);
        reader.Dispose();
        _reader = null;
        _startPosition = 0;
        _isReplaced = false;
        context.AdvanceOffset(_partition, new OffsetMap((PositionKey, 0)));
        return true;
    }

    private void WarnOnce(string message)
    {
        if (!_hasWarned)
            _logger.LogWarning("{Warning}", message);
        _hasWarned = true;
    }
}
