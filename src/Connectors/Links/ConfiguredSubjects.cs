using System.Text.Json;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Connectors.Links;

/// <summary>
/// Reads from the source registry's topic which subjects and contexts have a config or a mode. No route lists those
/// without versions, such as aliases. Not thread-safe.
/// </summary>
/// <param name="source">The source cluster.</param>
/// <param name="topicName">Returns the topic's name, which the source can declare at any time.</param>
internal sealed class ConfiguredSubjects(AdminClient source, Func<string> topicName)
{
    private const string ConfigKey = "CONFIG";

    // Brokers log each denied request, and a hosted source never grants this one.
    private static readonly TimeSpan DeniedInterval = TimeSpan.FromMinutes(5);

    /// <summary>Whether the last record of each key has a value.</summary>
    private readonly Dictionary<(string KeyType, string Subject), bool> _keys = [];

    private Uuid _topicId;
    private long _nextOffset;
    private DateTimeOffset _nextAttempt;

    /// <summary>The result of the last successful read.</summary>
    public IEnumerable<string> Names => _keys.Where(one => one.Value).Select(one => one.Key.Subject).Distinct();

    /// <summary>The subjects whose config was deleted, until compaction removes its tombstone.</summary>
    public IEnumerable<string> Deleted =>
        _keys.Where(one => !one.Value && one.Key.KeyType == ConfigKey).Select(one => one.Key.Subject);

    /// <summary>Why <see cref="Names"/> may be incomplete, or null.</summary>
    public Difference? Problem { get; private set; }

    /// <summary>How often the topic was found deleted, replaced or truncated.</summary>
    public int Replacements { get; private set; }

    private DateTimeOffset Now => source.Cluster.Options.TimeProvider.GetUtcNow();

    /// <param name="skipsBackoff">Whether it also repeats a request that was denied recently.</param>
    /// <param name="cancellation">Cancels the requests.</param>
    public async Task RefreshAsync(bool skipsBackoff, CancellationToken cancellation)
    {
        if (!skipsBackoff && Now < _nextAttempt)
            return;
        const string Statement = "Aliases and the configs of contexts and of subjects without versions are not copied";
        var name = topicName();
        try
        {
            Problem = await TryReadAsync(name, cancellation)
                ? null
                : Expected($"{Statement}, because the source has no topic {name}. Set them in the target.");
            _nextAttempt = default;
        }
        catch (KafkaException error) when (error.Code == ErrorCode.TopicAuthorizationFailed)
        {
            Problem = Expected($"{Statement}. If the source has the topic {name}, allow Read on it. The link retries "
                + $"every {DeniedInterval.TotalMinutes} minutes, and in a promotion.");
            _nextAttempt = Now + DeniedInterval;
        }
        catch (KafkaException error)
        {
            Problem = new(DifferenceKind.Schema, $"{Statement}: {error.Message}");
        }

        static Difference Expected(string description) => new(DifferenceKind.Schema, description) { IsExpected = true };
    }

    /// <summary>Returns false if the topic does not exist.</summary>
    private async Task<bool> TryReadAsync(string name, CancellationToken cancellation)
    {
        var topic = (await source.DescribeTopicsAsync([name], cancellation))[0];
        if (topic.Error == ErrorCode.UnknownTopicOrPartition)
        {
            StartOver(topicId: default);
            return false;
        }
        KafkaException.ThrowIfError(topic.Error, name);
        var end = await new StateTopic(TopicKinds.Schemas, source, name).EndOffsetAsync(cancellation);
        if (topic.Id != _topicId || end < _nextOffset)
            StartOver(topic.Id);
        if (end == _nextOffset)
            return true;
        await using var reader = new RangeReader(source.Cluster.Options);
        await foreach (var record in reader.ReadAsync(new(name, 0), _nextOffset, end, cancellation))
            Apply(record);
        _nextOffset = end;
        return true;
    }

    private void StartOver(Uuid topicId)
    {
        if (_nextOffset > 0)
            Replacements++;
        _keys.Clear();
        _topicId = topicId;
        _nextOffset = 0;
    }

    private void Apply(ConsumeResult record)
    {
        try
        {
            var key = JsonElement.Parse(record.Key.GetValueOrDefault().Span);
            var type = key.GetProperty("keytype").GetString();
            // The global config and the global mode have no subject.
            if (type is not (ConfigKey or "MODE") || !key.TryGetProperty("subject", out var name)
                || name.GetString() is not { Length: > 0 } subject)
                return;
            _keys[(type, subject)] = record.Value is not null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            // The registry skips such a record too.
        }
    }
}
