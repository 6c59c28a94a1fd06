using Platform.Streams;

namespace Platform.Sql.Engine;

/// <summary>Tells the client of a SELECT that records were skipped, which would otherwise look like an empty topic.</summary>
internal sealed class SkippedRecordNotice(string serviceId)
{
    private SkippedRecord? _first;
    private long _count;
    private bool _hasWarned;

    public void Add(SkippedRecord record)
    {
        _first ??= record;
        _count++;
    }

    /// <summary>Warns once, because a push query has no end to wait for.</summary>
    public Task WarnAsync(IResultSink sink, CancellationToken cancellation)
    {
        if (_first is null || _hasWarned)
            return Task.CompletedTask;
        _hasWarned = true;
        return sink.WarnAsync(Describe(_first), cancellation);
    }

    public string AppendTo(string finalMessage) => _first is null ? finalMessage : $"{finalMessage}. Skipped records: {_count}. {Describe(_first)}";

    private string Describe(SkippedRecord record) =>
        $"Skipped offset {record.Offset} of {record.TopicPartition}: {ProcessingLogWriter.Shorten(record.Reason).TrimEnd('.')}. "
        + $"Check the formats and columns of the source. The topic {ServiceNames.ProcessingLog(serviceId)} lists the skipped records.";
}
