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
internal sealed class ConfiguredSubjects(AdminClient source)
{
    // Brokers log each denied request, and a hosted source never grants this one.
    private static readonly TimeSpan DeniedInterval = TimeSpan.FromMinutes(5);

    private readonly StateTopic _topic = new(TopicKinds.Schemas, source);
    private readonly HashSet<(string KeyType, string Subject)> _keys = [];
    private Uuid _topicId;
    private long _nextOffset;
    private DateTimeOffset _nextAttempt;

    /// <summary>The result of the last successful read.</summary>
    public IEnumerable<string> Names => _keys.Select(key => key.Subject).Distinct();

    /// <summary>Why <see cref="Names"/> may be incomplete, or null.</summary>
    public Difference? Problem { get; private set; }

    private DateTimeOffset Now => source.Cluster.Options.TimeProvider.GetUtcNow();

    /// <param name="skipsBackoff">Whether it also repeats a request that was denied recently.</param>
    /// <param name="cancellation">Cancels the requests.</param>
    public async Task RefreshAsync(bool skipsBackoff, CancellationToken cancellation)
    {
        if (!skipsBackoff && Now < _nextAttempt)
            return;
        const string Statement = "The configs of subjects without versions, such as aliases, are not copied";
        try
        {
            Problem = await TryReadAsync(cancellation)
                ? null
                : Expected($"{Statement}, because the source has no topic {_topic.Name}. Set them in the target.");
            _nextAttempt = default;
        }
        catch (KafkaException error) when (error.Code == ErrorCode.TopicAuthorizationFailed)
        {
            Problem = Expected($"{Statement}. If the source has the topic {_topic.Name}, allow Read on it.");
            _nextAttempt = Now + DeniedInterval;
        }
        catch (KafkaException error)
        {
            Problem = new(DifferenceKind.Schema, $"{Statement}: {error.Message}");
        }

        static Difference Expected(string description) => new(DifferenceKind.Schema, description) { IsExpected = true };
    }

    /// <summary>Returns false if the topic does not exist.</summary>
    private async Task<bool> TryReadAsync(CancellationToken cancellation)
    {
        var topic = (await source.DescribeTopicsAsync([_topic.Name], cancellation))[0];
        if (topic.Error == ErrorCode.UnknownTopicOrPartition)
            return false;
        KafkaException.ThrowIfError(topic.Error, _topic.Name);
        var end = await _topic.EndOffsetAsync(cancellation);
        if (topic.Id != _topicId || end < _nextOffset)
        {
            _keys.Clear();
            _topicId = topic.Id;
            _nextOffset = 0;
        }
        if (end == _nextOffset)
            return true;
        await using var reader = new RangeReader(source.Cluster.Options);
        await foreach (var record in reader.ReadAsync(new(_topic.Name, 0), _nextOffset, end, cancellation))
            Apply(record);
        _nextOffset = end;
        return true;
    }

    private void Apply(ConsumeResult record)
    {
        try
        {
            var key = JsonElement.Parse(record.Key.GetValueOrDefault().Span);
            var type = key.GetProperty("keytype").GetString();
            // The global config and the global mode have no subject.
            if (type is not ("CONFIG" or "MODE") || !key.TryGetProperty("subject", out var name)
                || name.GetString() is not { Length: > 0 } subject)
                return;
            if (record.Value is null)
                _keys.Remove((type, subject));
            else
                _keys.Add((type, subject));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            // The registry skips such a record too.
        }
    }
}
