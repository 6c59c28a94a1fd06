using System.Collections.Concurrent;
using Platform.Client.Admin;
using Platform.Client.Producing;

namespace Platform.Connect.Tasks;

/// <summary>Looks up and caches the limits of the topics that a source task produces to.</summary>
internal sealed class TopicLimitCache(ProducerOptions options) : IAsyncDisposable
{
    public const int MaxBatchSize = 256 << 10;

    /// <summary>An operator may lower the topic's limit, so an older one does not set the batch size.</summary>
    private const int MaxAgeMs = 1_000;

    /// <summary>Brokers log each denied request.</summary>
    private const int RetryAfterFailureMs = 600_000;

    private readonly bool _hasFixedBatchSize = options.BatchSize != ProducerOptions.DefaultBatchSize;
    private readonly Lazy<AdminClient> _admin = new(() => new AdminClient(options));
    private readonly ConcurrentDictionary<string, (TopicLimits Limits, long ReadAtMs)> _topics = [];

    /// <summary>The start of each background lookup that has not found a topic's limit.</summary>
    private readonly ConcurrentDictionary<string, long> _unanswered = [];

    public TopicLimits? Known(string topic, int maxAgeMs) =>
        _topics.TryGetValue(topic, out var known) && options.NowMs - known.ReadAtMs <= maxAgeMs ? known.Limits : null;

    /// <summary>Reads the limits. Without the DescribeConfigs permission, the result has none.</summary>
    public async Task<TopicLimits> ReadAsync(string topic, CancellationToken cancellation)
    {
        var described =
            await _admin.Value.DescribeConfigsAsync([ConfigResource.Topic(topic)], cancellation: cancellation);
        var limits = TopicLimits.Of(topic, described[0].Entries.ToDictionary(one => one.Name, one => one.Value));
        _topics[topic] = (limits, options.NowMs);
        if (HasBatchLimit(limits))
            _unanswered.TryRemove(topic, out _);
        return limits;
    }

    /// <summary>
    /// Returns a larger batch size than the default for a busy source, which saves CPU time on the worker and the
    /// brokers. The producer cannot split a rejected batch, so it is 0 until <c>max.message.bytes</c> is known.
    /// </summary>
    public int BatchSizeOf(string topic)
    {
        if (_hasFixedBatchSize)
            return 0;
        // Half of the limit leaves room for records that grow when they are compressed.
        if (Known(topic, MaxAgeMs) is { } limits && HasBatchLimit(limits))
            return Math.Min(MaxBatchSize, Math.Min(limits.MaxBatchBytes, options.MaxRequestSize) / 2);
        if (_unanswered.TryGetValue(topic, out var askedAtMs) && options.NowMs - askedAtMs < RetryAfterFailureMs)
            return 0;
        _unanswered[topic] = options.NowMs;
        _ = Background.WhenEnded(ReadAsync(topic, CancellationToken.None));
        return 0;
    }

    public ValueTask DisposeAsync() => _admin.IsValueCreated ? _admin.Value.DisposeAsync() : ValueTask.CompletedTask;

    private static bool HasBatchLimit(TopicLimits limits) => limits.MaxBatchBytes < int.MaxValue;
}
