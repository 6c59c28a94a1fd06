using System.Collections.Concurrent;
using Platform.Client.Admin;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

using Offsets = IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>;

/// <summary>Reads the commits of this application and of those that write its sources.</summary>
internal sealed class CommitReader(AppRuntime app)
{
    /// <summary>An application without offsets is not running, so its positions rarely change.</summary>
    private const int PositionCacheMs = 10_000;

    private readonly ConcurrentDictionary<FlowApp, (long ReadAtMs, Offsets Offsets)> _positions = new();

    public async Task<Offsets> ReadAsync(FlowApp owner, CancellationToken cancellation)
    {
        var commits = await app.Admin.ListGroupOffsetsAsync(owner.Plan.ApplicationId, cancellation: cancellation);
        if (commits.Count > 0 || owner == app.Flow.App)
            return commits;
        // The offsets of a paused application expire.
        var now = app.Time.SteadyMs();
        if (!_positions.TryGetValue(owner, out var cached) || now - cached.ReadAtMs > PositionCacheMs)
            _positions[owner] = cached = (now, await ReadPositionsAsync(owner, cancellation));
        return cached.Offsets;
    }

    private static IEnumerable<TopicPartition> InputsOf(FlowApp owner, string key, TaskPosition position)
    {
        var task = PositionTopic.PartitionOf(key);
        var subtopology = owner.Plan.Subtopologies.FirstOrDefault(part => PositionTopic.KeyOf(part, task) == key);
        foreach (var source in subtopology?.Sources ?? [])
        {
            var input = new TopicPartition(source.Name, task);
            while (position.InputOffsetOf(TaskPosition.NameOf(input, owner.HasSingleTask)) is not null)
            {
                yield return input;
                if (!owner.HasSingleTask)
                    break;
                input = new(source.Name, input.Partition + 1);
            }
        }
    }

    private async Task<Offsets> ReadPositionsAsync(FlowApp owner, CancellationToken cancellation)
    {
        var offsets = new Dictionary<TopicPartition, OffsetAndMetadata>();
        var name = PositionTopic.NameOf(owner.Plan.ApplicationId);
        var topic = (await app.Admin.DescribeTopicsAsync([name], cancellation))[0];
        if (topic.Error != ErrorCode.None)
            return offsets;
        foreach (var (key, text) in await new PositionTopic(name, topic.Id).ReadAsync(app, cancellation))
        {
            if (TaskPosition.Parse(text) is not { } position)
                continue;
            foreach (var input in InputsOf(owner, key, position))
            {
                var offset = position.InputOffsetOf(TaskPosition.NameOf(input, owner.HasSingleTask));
                offsets[input] = new(offset!.Value, Metadata: text);
            }
        }
        return offsets;
    }
}
