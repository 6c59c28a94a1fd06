using System.Collections.Concurrent;
using Platform.Client.Admin;
using Platform.Client.Producing;

namespace Platform.Connect.Tasks;

/// <summary>
/// Lets a busy source send larger batches than the default <c>batch.size</c>, which saves CPU time on the worker and
/// the brokers. The producer cannot split a rejected batch, so a topic's <c>max.message.bytes</c> must be known first.
/// </summary>
internal sealed class BatchSizes(ProducerOptions options) : IAsyncDisposable
{
    public const int MaxBytes = 256 << 10;

    /// <summary>An operator may lower the topic's limit, so an older one is not used.</summary>
    private const int MaxAgeMs = 1_000;

    /// <summary>Brokers log each denied request.</summary>
    private const int RetryAfterFailureMs = 600_000;

    private readonly bool _isConfigured = options.BatchSize != ProducerOptions.DefaultBatchSize;
    private readonly Lazy<AdminClient> _admin = new(() => new AdminClient(options));
    private readonly ConcurrentDictionary<string, (int Bytes, long UntilMs)> _topics = [];

    /// <summary>Returns the batch size for a topic, or 0 while it is unknown.</summary>
    public int Of(string topic)
    {
        if (_isConfigured)
            return 0;
        if (_topics.TryGetValue(topic, out var known) && options.NowMs < known.UntilMs)
            return known.Bytes;
        _topics[topic] = (0, options.NowMs + RetryAfterFailureMs);
        _ = Background.WhenEnded(LookUpAsync(topic));
        return 0;
    }

    public ValueTask DisposeAsync() => _admin.IsValueCreated ? _admin.Value.DisposeAsync() : ValueTask.CompletedTask;

    private async Task LookUpAsync(string topic)
    {
        var described = await _admin.Value.DescribeConfigsAsync([ConfigResource.Topic(topic)]);
        var limit = described[0].Entries.FirstOrDefault(entry => entry.Name == "max.message.bytes")?.Value;
        if (!int.TryParse(limit, out var topicMax))
            return;
        // Half of the limit leaves room for records that grow when they are compressed.
        var bytes = Math.Min(MaxBytes, Math.Min(topicMax, options.MaxRequestSize) / 2);
        _topics[topic] = (bytes, options.NowMs + MaxAgeMs);
    }
}
