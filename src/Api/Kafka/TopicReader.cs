using Microsoft.Extensions.Hosting;
using Platform.Client;
using Platform.Client.Consuming;
using Platform.Operations.Services;

namespace Platform.Api.Kafka;

/// <summary>
/// A topic of one partition that holds state: its records are applied in order, from the first one on, for as long as
/// the process runs. Creates the topic when it is missing.
/// </summary>
internal abstract class TopicReader(
    TopicKind kind, string topic, ApiOptions options, ClusterGateway gateway, ILogger logger) : BackgroundService
{
    private const int SourceCheckIntervalMs = 1_000;
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan PollTime = TimeSpan.FromSeconds(1);

    private readonly AppliedOffset _applied = new(options.Time);
    private readonly Lock _applying = new();
    private volatile TaskCompletionSource _loaded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile int _reading;
    private string? _lastFailure;

    // The id of the topic whose records a reading has applied.
    private (int Reading, Uuid TopicId)? _source;
    private long _checkSourceAtMs;

    protected ApiOptions Options => options;

    protected ClusterGateway Gateway => gateway;

    protected TopicPartition Partition { get; } = new(topic, 0);

    /// <summary>Completes when everything that the topic held at the start was applied; another task after the topic has lost
    /// records and is read anew.</summary>
    public Task Loaded => _loaded.Task;

    /// <summary>Changes whenever the topic has lost records and is read from the start again.</summary>
    protected int Reading => _reading;

    /// <summary>Offset of the next record to apply: everything below it was applied.</summary>
    public long NextOffset => _applied.Next;

    /// <summary>Why the topic cannot be read at present, or null.</summary>
    protected string? LastFailure => _lastFailure;

    /// <summary>The configs of a new topic that depend on the options.</summary>
    protected virtual Dictionary<string, string> TopicConfigs => [];

    protected StateTopic Topic => field ??= new StateTopic(kind, gateway.Admin, topic, logger)
    {
        Configs = TopicConfigs,
        Group = kind == TopicKinds.Schemas ? (GroupKind.Registry, options.RegistryGroupId) : null,
    };

    /// <summary>Completes when the record at <paramref name="offset"/> was applied.</summary>
    public Task WhenAppliedAsync(long offset) => _applied.WhenAsync(offset);

    public override void Dispose()
    {
        _loaded.TrySetCanceled();
        base.Dispose();
    }

    /// <summary>Applies one record. It must not throw: one bad record of a foreign writer would keep all others away.</summary>
    protected abstract void Replay(
        ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool hasValue, long offset, long timestampMs);

    /// <summary>Forgets everything that was applied.</summary>
    protected abstract void Clear();

    /// <summary>
    /// The topic has lost records that were applied: a broker lost its tail, or somebody deleted the topic. The state here is
    /// no longer what others will see, so the topic is read again from its first record.
    /// </summary>
    protected void StartOver()
    {
        lock (_applying)
        {
            _reading++;
            if (_loaded.Task.IsCompleted)
                _loaded = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Clear();
            _applied.StartOver();
        }
        logger.RecordsLost(topic);
    }

    /// <summary>The topic is there, and ends at <paramref name="end"/>.</summary>
    protected virtual void OnOpened(long end)
    {
    }

    /// <summary>Applies records that this process has written, if nothing that comes before them is missing.</summary>
    protected bool TryApply(IReadOnlyList<StateRecord> records, long offset, long timestampMs)
    {
        lock (_applying)
        {
            if (_applied.Next != offset)
                return false;
            foreach (var record in records)
                Replay(record.Key, record.Value, record.Value is not null, offset++, timestampMs);
            _applied.Advance(offset);
            return true;
        }
    }

    /// <summary>Offset behind the last record of the topic.</summary>
    protected Task<long> EndAsync(CancellationToken cancellation) => Topic.EndOffsetAsync(cancellation);

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var reader = new StateTopicReader(topic, () => ConsumerOptions.From(options.Client) with { ClientId = "platform-api-schemas" }, options.Time);
        return reader.RunAsync(stopping => ReadAsync(reader, stopping), Report, RetryPause, stoppingToken);
    }

    private void Report(Exception error)
    {
        if (topic == options.SchemasTopic)
            options.OnSchemasTopicError?.Invoke(error);
        if (error is not KafkaException)
            logger.ReaderFailed(error, topic);
        else if (_lastFailure != error.Message) // The same error recurs several times a second until its cause is fixed.
            logger.SchemasTopicUnavailable(error, topic);
        _lastFailure = error.Message;
    }

    // Returns when the topic must be read again from its start.
    private async Task ReadAsync(StateTopicReader reader, CancellationToken stopping)
    {
        await Topic.OpenAsync(stopping);
        var (reading, next) = Position();
        var end = await EndAsync(stopping);
        OnOpened(end);
        _lastFailure = null;
        if (end < next || await IsReplacedAsync(reading, stopping))
        {
            StartOver();
            return;
        }
        // The topic may have been recreated, and the old connections would still know its old id.
        await reader.DisconnectAsync();
        reader.Follow(Partition.Partition, next);
        var sourceCheck = Task.FromResult(false);
        for (var lowEnds = 0; Advance(reading, next, end); next = reader.Position(Partition.Partition))
        {
            var outcome = await reader.PollAsync(record => Apply(reading, record), PollTime, stopping);
            // A deleted topic also yields no records. One low end offset is not conclusive, because a former leader may have sent it.
            lowEnds = outcome == StatePoll.Idle && await EndAsync(stopping) < next ? lowEnds + 1 : 0;
            var isReplaced = sourceCheck.IsCompleted && await sourceCheck;
            // It runs beside the polls, because it can go to a broker that does not respond.
            if (!isReplaced && sourceCheck.IsCompleted && options.Time.SteadyMs() >= _checkSourceAtMs)
                sourceCheck = IsReplacedAsync(reading, stopping);
            if (lowEnds > 1 || outcome is StatePoll.Rewound or StatePoll.Replaced || isReplaced)
            {
                StartOver();
                return;
            }
        }
    }

    // An undelete or a restore can replace the topic with a longer one, which the offsets do not show.
    private async Task<bool> IsReplacedAsync(int reading, CancellationToken stopping)
    {
        _checkSourceAtMs = options.Time.SteadyMs() + SourceCheckIntervalMs;
        var found = (await gateway.Admin.DescribeTopicsAsync([topic], stopping))[0];
        if (found.Error != ErrorCode.None || reading != _reading)
            return false;
        if (_source?.Reading != reading)
            _source = (reading, found.Id);
        return _source.Value.TopicId != found.Id;
    }

    private (int Reading, long Next) Position()
    {
        lock (_applying)
            return (_reading, _applied.Next);
    }

    // False when a writer has found out meanwhile that the topic must be read anew.
    private bool Advance(int reading, long next, long end)
    {
        lock (_applying)
        {
            if (reading != _reading)
                return false;
            _applied.Advance(next);
            if (_applied.Next >= end)
                _loaded.TrySetResult();
            return true;
        }
    }

    private void Apply(int reading, in ConsumeResult record)
    {
        lock (_applying)
        {
            if (reading != _reading || record.Offset < _applied.Next)
                return;
            Replay(record.Key is { } key ? key.Span : default, record.Value is { } value ? value.Span : default,
                record.Value is not null, record.Offset, record.Timestamp);
            _applied.Advance(record.Offset + 1);
        }
    }
}

internal static partial class SchemaLogMessages
{
    [LoggerMessage(LogLevel.Warning, "The topic {Topic} cannot be read; retrying")]
    public static partial void SchemasTopicUnavailable(this ILogger logger, Exception error, string topic);

    [LoggerMessage(LogLevel.Error, "The topic {Topic} has lost records that were already read; reloading it from the start")]
    public static partial void RecordsLost(this ILogger logger, string topic);

    [LoggerMessage(LogLevel.Error, "Reading the topic {Topic} stopped unexpectedly; restarting")]
    public static partial void ReaderFailed(this ILogger logger, Exception error, string topic);
}
