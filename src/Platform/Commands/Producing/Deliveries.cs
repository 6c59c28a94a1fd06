using Platform.Client;
using Platform.Client.Producing;

namespace Platform.Commands.Producing;

/// <summary>Tracks which input lines the brokers have acknowledged.</summary>
internal sealed class Deliveries
{
    private readonly Lock _lock = new();
    private long _count;
    private long _lastSentLine;
    private long _unknownCount;
    private volatile Failure? _firstFailure;

    /// <summary>The number of acknowledged records.</summary>
    public long Count => Interlocked.Read(ref _count);

    public bool HasFailed => _firstFailure is not null;

    /// <summary>The producer's callback. The state is the record's line.</summary>
    public void OnDelivered(in RecordMetadata metadata, KafkaException? error, object? state)
    {
        var line = (long)state!;
        lock (_lock)
        {
            if (error is null)
            {
                Interlocked.Increment(ref _count);
                _lastSentLine = Math.Max(_lastSentLine, line);
                return;
            }
            if (error.IsOutcomeUnknown)
                _unknownCount++;
            if (_firstFailure is null || line < _firstFailure.Line)
                _firstFailure = new Failure(line, error);
        }
    }

    /// <summary>The end of an error message about a line.</summary>
    public string SentBefore => Count == 1 ? "1 record before it was sent" : $"the {Count} records before it were sent";

    /// <summary>Reports the first line that failed. Call it after a flush.</summary>
    public void ThrowIfAnyFailed()
    {
        if (_firstFailure is not var (line, error))
            return;
        // Later records may have been in flight when the failure arrived.
        var outcome = _lastSentLine < line
            ? SentBefore
            : $"{Count} records were sent: all before this line, and some up to line {_lastSentLine}";
        if (_unknownCount > 0)
            outcome += $"; {_unknownCount} more were not acknowledged but may have been written";
        throw new KafkaException(error.Code, $"line {line}: {error.Message}; {outcome}", error);
    }

    private sealed record Failure(long Line, KafkaException Error);
}
