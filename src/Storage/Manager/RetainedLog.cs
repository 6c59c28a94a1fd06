using System.Globalization;
using Platform.Storage.Checkpoints;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;
using Platform.Storage.Logs;

namespace Platform.Storage.Manager;

/// <summary>A transaction that has no marker in a log.</summary>
public readonly record struct RetainedTransaction(long ProducerId, short ProducerEpoch, long FirstOffset);

/// <summary>
/// The closed log of a deleted topic that can be undeleted. A file in its directory holds what the checkpoints of the log directory hold for
/// an open log, because those are keyed by the topic's name, which a new topic may have.
/// </summary>
/// <param name="Directory">The log directory.</param>
/// <param name="Path">The log's own directory.</param>
public sealed record RetainedLog(LogDirectory Directory, string Path)
{
    internal const string FileName = "retained-log-checkpoint";

    /// <summary>Id that the topic had when the log was closed.</summary>
    public Uuid TopicId { get; init; }

    /// <summary>Number of the partition.</summary>
    public int Partition { get; init; }

    /// <summary>True if the broker hosted the log until the deletion, so that no crash can have truncated it.</summary>
    public bool IsComplete { get; init; }

    /// <summary>Leader epoch of the last record; -1 when there is none.</summary>
    public int LastEpoch { get; init; }

    public long LogStartOffset { get; init; }

    public long LogEndOffset { get; init; }

    public long SizeInBytes { get; init; }

    public IReadOnlyList<RetainedTransaction> OpenTransactions { get; init; } = [];

    internal long HighWatermark { get; init; }

    internal long? CleanedOffset { get; init; }

    /// <summary>Describes a log that was just closed, and that is flushed before it is moved to the path.</summary>
    internal static RetainedLog Of(UnifiedLog log, string path, bool isComplete) => new(log.LogDirectory, path)
    {
        TopicId = log.TopicId,
        Partition = log.TopicPartition.Partition,
        IsComplete = isComplete,
        LastEpoch = log.LogEndOffset == 0 ? -1 : log.EpochForOffset(log.LogEndOffset - 1) ?? log.LatestEpoch,
        LogStartOffset = log.LogStartOffset,
        LogEndOffset = log.LogEndOffset,
        SizeInBytes = log.SizeInBytes,
        OpenTransactions = [.. log.DescribeProducers().Where(static producer => producer.CurrentTxnFirstOffset >= 0)
            .Select(static producer => new RetainedTransaction(producer.ProducerId, producer.Epoch, producer.CurrentTxnFirstOffset))],
        HighWatermark = log.HighWatermark,
        CleanedOffset = log.CleanedOffset,
    };

    /// <summary>Reads the file; returns null if there is none, because the log was purged.</summary>
    /// <exception cref="CorruptLogException">The file is malformed.</exception>
    internal static RetainedLog? Read(IFileSystem files, LogDirectory directory, string path)
    {
        var file = System.IO.Path.Combine(path, FileName);
        if (AtomicFile.ReadText(files, file) is not { } text)
            return null;
        var log = new RetainedLog(directory, path);
        CheckpointText.Parse(file, text, line =>
        {
            var next = log.With(line.Split(' '));
            log = next ?? log;
            return next is not null;
        });
        return log;
    }

    /// <summary>Writes the file into the directory that the log has before it is moved.</summary>
    internal void Write(IFileSystem files, string logPath, bool flush)
    {
        List<FormattableString> lines =
        [
            $"topic_id {TopicId}",
            $"partition {Partition}",
            $"complete {(IsComplete ? 1 : 0)}",
            $"last_epoch {LastEpoch}",
            $"log_start_offset {LogStartOffset}",
            $"log_end_offset {LogEndOffset}",
            $"size {SizeInBytes}",
            $"high_watermark {HighWatermark}",
            $"cleaned_offset {CleanedOffset ?? -1}",
        ];
        foreach (var open in OpenTransactions)
            lines.Add($"transaction {open.ProducerId} {open.ProducerEpoch} {open.FirstOffset}");
        var text = CheckpointText.Format(lines, static (text, line) => text.Append(line.ToString(CultureInfo.InvariantCulture)));
        AtomicFile.Write(files, System.IO.Path.Combine(logPath, FileName), text, flush);
    }

    // Returns null for a malformed line.
    private RetainedLog? With(string[] words)
    {
        if (words is ["topic_id", var id])
            return Uuid.TryParse(id, out var topicId) ? this with { TopicId = topicId } : null;
        var numbers = new long[words.Length - 1];
        for (var i = 0; i < numbers.Length; i++)
        {
            if (!CheckpointText.TryNumber(words[i + 1], out numbers[i]))
                return null;
        }
        return (words[0], numbers) switch
        {
            ("partition", [var value]) => this with { Partition = (int)value },
            ("complete", [var value]) => this with { IsComplete = value == 1 },
            ("last_epoch", [var value]) => this with { LastEpoch = (int)value },
            ("log_start_offset", [var value]) => this with { LogStartOffset = value },
            ("log_end_offset", [var value]) => this with { LogEndOffset = value },
            ("size", [var value]) => this with { SizeInBytes = value },
            ("high_watermark", [var value]) => this with { HighWatermark = value },
            ("cleaned_offset", [var value]) => this with { CleanedOffset = value < 0 ? null : value },
            ("transaction", [var producerId, var epoch, var firstOffset]) =>
                this with { OpenTransactions = [.. OpenTransactions, new RetainedTransaction(producerId, (short)epoch, firstOffset)] },
            _ => null,
        };
    }
}
