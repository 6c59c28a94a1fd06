using System.Collections.Concurrent;
using Platform.Client.Admin;
using Platform.Client.Producing;

namespace Platform.Streams.Runtime;

/// <summary>Keeps the limits of the sink, repartition and changelog topics up to date, and stops the application when one of them is deleted.</summary>
internal sealed class WrittenTopics(AppRuntime app)
{
    /// <summary>A broker may not know a new topic yet, so a topic counts as missing only after this many lookups.</summary>
    private const int Lookups = 10;

    private static readonly TimeSpan LookupBackoff = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(5);

    private readonly HashSet<string> _sinks =
        [.. app.Plan.Subtopologies.SelectMany(static part => part.Sinks).Where(static sink => !sink.IsInternal).Select(static sink => sink.Name)];

    private readonly ConcurrentDictionary<string, Uuid> _internalIds = new();
    private readonly ConcurrentDictionary<string, TopicLimits> _limits = new();
    private volatile bool _hasWarned;

    /// <summary>A topic is absent if its configs cannot be described.</summary>
    public IReadOnlyDictionary<string, TopicLimits> Limits => _limits;

    public async Task WatchAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(RefreshInterval, app.Time, stop);
            try
            {
                // The coordinator does not notice each added partition of a single task. Preparing refreshes too.
                if (app.Options.HasSingleTask)
                    await app.PrepareTopicsAsync(stop);
                else
                    await app.RefreshTopicsAsync(stop);
            }
            catch (KafkaException)
            {
                // The workers report an unreachable cluster.
            }
        }
    }

    /// <exception cref="StreamsException">A sink topic is missing, or an internal topic was deleted.</exception>
    public async Task RefreshAsync(CancellationToken cancellation)
    {
        List<string> names = [.. _sinks.Union(InternalTopicSetup.NamesOf(app.Plan))];
        if (app.PositionTopic is { } positions)
            names.Add(positions.Name);
        if (names.Count == 0)
            return;
        for (var lookup = 1; ; lookup++)
        {
            var topics = await app.Admin.DescribeTopicsAsync(names, cancellation);
            if (lookup == Lookups || topics.All(static topic => topic.Error != ErrorCode.UnknownTopicOrPartition))
            {
                foreach (var topic in topics)
                    Check(topic.Name, topic.Id, topic.Error);
                break;
            }
            await Task.Delay(LookupBackoff, app.Time, cancellation);
        }
        foreach (var description in await app.Admin.DescribeConfigsAsync(names.Select(ConfigResource.Topic), cancellation: cancellation))
            Remember(description);
    }

    private void Check(string topic, Uuid id, ErrorCode error)
    {
        var isMissing = error == ErrorCode.UnknownTopicOrPartition;
        if (_sinks.Contains(topic))
        {
            if (isMissing)
                throw new StreamsException($"The sink topic {topic} does not exist. {app.Options.Advice.MissingSink}");
            return;
        }
        if (topic == app.PositionTopic?.Name && (isMissing || (error == ErrorCode.None && id != app.PositionTopic.Id)))
        {
            throw new StreamsException(
                $"The internal topic {topic} was deleted. The next start continues from the group's offsets.");
        }
        // The coordinator of a streams group creates a missing internal topic again, so only the id shows the deletion.
        if (isMissing ? _internalIds.ContainsKey(topic) : error == ErrorCode.None && _internalIds.GetOrAdd(topic, id) != id)
            throw new StreamsException($"The internal topic {topic} was deleted, and its records are lost. {app.Options.Advice.Rebuild}");
    }

    private void Remember(ConfigDescription description)
    {
        var topic = description.Resource.Name;
        if (description.Error == ErrorCode.None)
        {
            _limits[topic] = TopicLimits.Of(topic, description.Entries.ToDictionary(static entry => entry.Name, static entry => entry.Value));
        }
        else if (description.Error == ErrorCode.TopicAuthorizationFailed && !_hasWarned)
        {
            _hasWarned = true;
            app.Logger.LimitsUnknown(app.Plan.ApplicationId, topic);
        }
    }
}
