using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>The offsets from which a task starts.</summary>
/// <param name="Inputs">The first offset to process in each input partition. Empty for a standby task.</param>
/// <param name="Committed">The group's committed offsets of those partitions.</param>
/// <param name="Logs">The ranges of the changelogs and the input partitions.</param>
internal sealed record TaskStart(
    Dictionary<TopicPartition, long> Inputs, Dictionary<TopicPartition, OffsetAndMetadata> Committed, Dictionary<TopicPartition, LogRange> Logs)
{
    public static async Task<TaskStart> ReadAsync(AppRuntime app, StreamTask task, CancellationToken cancellation)
    {
        var sources = task.IsActive ? await InputsOfAsync(app, task, cancellation) : [];
        // The offsets are read first. They wait for a pending commit of the previous owner, whose changelog records are then below the end offsets.
        var committed = task.IsActive
            ? (await app.Admin.ListGroupOffsetsAsync(app.Plan.ApplicationId, requireStable: true, cancellation))
                .Where(offset => sources.ContainsKey(offset.Key) && offset.Value.Offset >= 0).ToDictionary()
            : [];
        var logs = await LogRange.ReadAsync(app.Admin, [.. sources.Keys, .. task.Changelogs.Select(static changelog => changelog.Partition)], cancellation);
        var inputs = sources.ToDictionary(static source => source.Key, source => committed.TryGetValue(source.Key, out var offset)
            ? offset.Offset
            : FirstOffset(app.Options, source.Key, source.Value, logs[source.Key]));
        return new(inputs, committed, logs);
    }

    // Merged topics may have different partition counts, and a stateless application gets new tasks when a topic grows.
    private static async Task<Dictionary<TopicPartition, TopicUse>> InputsOfAsync(AppRuntime app, StreamTask task, CancellationToken cancellation)
    {
        var layout = task.Id.Partition < app.Layout!.TasksOf(task.Subtopology) ? app.Layout : await app.PrepareTopicsAsync(cancellation);
        return task.Subtopology.Sources.Where(source => task.Id.Partition < layout.PartitionsOf(source.Name))
            .ToDictionary(source => new TopicPartition(source.Name, task.Id.Partition));
    }

    private static long FirstOffset(StreamsOptions options, TopicPartition partition, TopicUse topic, LogRange log)
    {
        if (topic.StartsAtEarliest)
            return log.Start;
        if (options.StartOffsets is { } offsets)
            return Math.Max(log.Start, offsets.GetValueOrDefault(partition));
        return options.AutoOffsetReset switch
        {
            AutoOffsetReset.Earliest => log.Start,
            AutoOffsetReset.Latest => log.End,
            _ => throw new StreamsException($"The partition {partition} has no committed offset, and auto.offset.reset is none."),
        };
    }
}
