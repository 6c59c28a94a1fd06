using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Protocol;

namespace Platform.Connect;

/// <summary>Applies <c>auto.offset.reset</c> in place of a task's consumer, so that the status shows it.</summary>
internal sealed class OffsetResets(PluginContext plugin, ConsumerOptions options)
{
    /// <summary>The latest resets of a partition that its offsets store. The worker's log has earlier ones.</summary>
    private const int MaxStored = 5;

    // Each note has the form position>next,position>next.
    private readonly Dictionary<TopicPartition, string> _notes = [];

    /// <summary>The text that a partition's offsets must store to keep its warning; null without a reset.</summary>
    public string? NoteOf(TopicPartition partition) => _notes.TryGetValue(partition, out var note) ? note : null;

    /// <summary>Shows the warning of a stored note. Null removes the partition's warning.</summary>
    public void SetNote(TopicPartition partition, string? note)
    {
        var problems = Parse(note).Select(reset => Describe(partition, reset.Position, reset.Next)).ToList();
        if (note is null)
            _notes.Remove(partition);
        else
            _notes[partition] = note;
        plugin.SetWarning($"reset of {partition}", problems.Count == 0 ? null : string.Join('\n', problems));
    }

    public KafkaConsumer CreateConsumer() =>
        new(options with { FailsOutOfRange = options.AutoOffsetReset != AutoOffsetReset.None });

    /// <summary>Polls a consumer from <see cref="CreateConsumer"/>.</summary>
    public async ValueTask<IReadOnlyList<ConsumeResult>> PollAsync(
        KafkaConsumer consumer, TimeSpan timeout, CancellationToken cancellation)
    {
        try
        {
            return await consumer.PollAsync(timeout, cancellation);
        }
        catch (KafkaException error)
            when (error.Code == ErrorCode.OffsetOutOfRange && options.AutoOffsetReset != AutoOffsetReset.None)
        {
            await ResetAsync(consumer, cancellation);
            return [];
        }
    }

    public void Report(TopicPartition partition, long position, long next)
    {
        // A task that has not committed past a reset finds it again after a restart.
        var earlier = Parse(NoteOf(partition)).Where(reset => reset.Position != position).TakeLast(MaxStored - 1);
        var texts = earlier.Select(reset => $"{reset.Position}>{reset.Next}").Append($"{position}>{next}");
        SetNote(partition, string.Join(',', texts));
    }

    private static IEnumerable<(long Position, long Next)> Parse(string? note)
    {
        foreach (var reset in note?.Split(',') ?? [])
        {
            if (reset.Split('>') is [var from, var to]
                && long.TryParse(from, out var position) && long.TryParse(to, out var next))
                yield return (position, next);
        }
    }

    private static string Describe(TopicPartition partition, long position, long next) => position < next
        ? $"The task missed the offsets {position} to {next - 1} of {partition}, because unread records were deleted. "
            + "Raise the topic's retention, and load the missing data again. Setting the offsets dismisses this."
        : $"The offset {position} was beyond the end of {partition}, so the topic was recreated or truncated. "
            + $"The task continued at offset {next}. Setting the offsets dismisses this.";

    private async Task ResetAsync(KafkaConsumer consumer, CancellationToken cancellation)
    {
        await using var admin = new AdminClient(consumer.Cluster);
        // The lookup would wait for an offline partition.
        var partitions = consumer.Assignment.Where(one => consumer.Cluster.Metadata.LeaderOf(one) is not null).ToList();
        var starts = await admin.ListOffsetsAsync(partitions, OffsetSpec.Earliest, cancellation);
        var ends = await admin.ListOffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
        foreach (var partition in partitions)
        {
            var start = starts[partition];
            var end = ends[partition];
            if (start.Error != ErrorCode.None || end.Error != ErrorCode.None)
                continue;
            if (consumer.Position(partition) is not { } offset || (offset >= start.Offset && offset <= end.Offset))
                continue;
            var next = options.AutoOffsetReset == AutoOffsetReset.Earliest ? start.Offset : end.Offset;
            Report(partition, offset, next);
            consumer.Seek(partition, next);
        }
    }
}
