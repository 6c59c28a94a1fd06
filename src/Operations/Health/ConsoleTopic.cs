using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Operations.Monitoring;
using Platform.Operations.Services;

namespace Platform.Operations.Health;

/// <summary>
/// What consoles keep across restarts and share among each other, in a compacted topic of the cluster that they show. Where none is named, all
/// of it lives as long as the process.
/// </summary>
public sealed class ConsoleTopic(MonitorOptions options, AdminClient admin, ILogger<ConsoleTopic> logger) : BackgroundService
{
    // What waits while the cluster is away; the oldest gives way.
    private const int MaxWaiting = 10_000;
    private const int WriteTimeoutMs = 15_000;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    private readonly StateTopic _topic = new(TopicKinds.Dashboard, admin, options.ConsoleTopic, logger);

    private readonly Channel<(string Key, byte[]? Value)> _waiting = Channel.CreateBounded<(string, byte[]?)>(
        new BoundedChannelOptions(MaxWaiting) { FullMode = BoundedChannelFullMode.DropOldest });

    private readonly ConcurrentDictionary<string, Action<string, byte[]?>> _readers = new();
    private readonly ConcurrentQueue<Action> _resets = new();

    // Taken from the queue, and not known to be written.
    private (string Key, byte[]? Value)? _unwritten;

    // The latest run of WriteAsync. It ends normally once the queue is completed and empty.
    private Task _writing = Task.CompletedTask;

    /// <summary>Whether the topic has been read to its end, since the start or since it was replaced.</summary>
    public bool IsLoaded { get; private set; }

    /// <summary>Why the topic cannot be read or written; null if the last attempt succeeded.</summary>
    public string? Failure { get; private set; }

    /// <summary>The number of records that wait to be written.</summary>
    internal int QueuedRecords => _waiting.Reader.Count;

    /// <summary>What is wrong with the partitions or the cleanup policy of the topic, which is used anyway.</summary>
    internal string? LayoutProblem => _topic.Problem;

    /// <summary>Keeps a value, or forgets it when it is null. Whoever keeps it has it already; others hear of it.</summary>
    /// <param name="kind">What kind of thing it is.</param>
    /// <param name="id">Tells it from others of its kind.</param>
    /// <param name="value">The value.</param>
    public void Keep<T>(string kind, string id, T? value)
        where T : class
    {
        if (options.ConsoleTopic is not null)
            _waiting.Writer.TryWrite(($"{kind}/{id}", value is null ? null : JsonSerializer.SerializeToUtf8Bytes(value, JsonSerializerOptions.Web)));
    }

    /// <summary>Has a kind read: first what was kept, then what others keep; null for what they forget.</summary>
    public void Read<T>(string kind, Action<string, T?> take)
        where T : class => _readers[kind] = (id, value) => take(id, value is null ? null : JsonSerializer.Deserialize<T>(value, JsonSerializerOptions.Web));

    /// <summary>Registers an action that clears what was read, before the topic is read from its start again.</summary>
    public void OnReset(Action reset) => _resets.Enqueue(reset);

    /// <summary>Writes the queued records first, such as the last audit entry or the delivery of an alert.</summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        _waiting.Writer.TryComplete();
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limited.CancelAfter(FlushTimeout);
        await _writing.WaitAsync(limited.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await base.StopAsync(cancellationToken);
    }

    /// <summary>Reads an existing topic once, for a process that does not start this service.</summary>
    internal async Task ReadToEndAsync(string topic, CancellationToken cancellation)
    {
        await using var reader = NewReader(topic);
        await LoadAsync(reader, cancellation);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (options.ConsoleTopic is not { } topic)
            return;
        // One reader for all attempts, because only it remembers which topic the state came from.
        await using var reader = NewReader(topic);
        try
        {
            for (; ; await Task.Delay(Pause, options.TimeProvider, stoppingToken))
                await TryAsync(topic, reader, stoppingToken);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            return;
        }
    }

    private StateTopicReader NewReader(string topic)
    {
        var reader = new StateTopicReader(topic, () => ConsumerOptions.From(options.Client), options.TimeProvider);
        reader.Follow(partition: 0);
        return reader;
    }

    private async Task TryAsync(string topic, StateTopicReader reader, CancellationToken stopping)
    {
        try
        {
            await _topic.OpenAsync(stopping);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            var following = FollowAsync(reader, either.Token);
            _writing = WriteAsync(topic, either.Token);
            var ended = await Task.WhenAny(following, _writing);
            await either.CancelAsync();
            // A writer that outlived its attempt could overwrite a later record with an earlier one.
            await Task.WhenAll(following, _writing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await reader.DisconnectAsync();
            await ended;
        }
        catch (KafkaException error)
        {
            Failure = error.Message;
            logger.ConsoleTopicFailed(topic, error.Message);
        }
    }

    private async Task FollowAsync(StateTopicReader reader, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            if (!IsLoaded)
                await LoadAsync(reader, stopping);
            await PollAsync(reader, stopping);
            if (_unwritten is null)
                Failure = null;
        }
    }

    private async Task LoadAsync(StateTopicReader reader, CancellationToken cancellation)
    {
        var end = await _topic.EndOffsetAsync(cancellation);
        while (reader.Position(partition: 0) < end)
        {
            if (await PollAsync(reader, cancellation) is StatePoll.Replaced or StatePoll.Rewound)
                throw new KafkaException(ErrorCode.OffsetOutOfRange, "the topic was replaced while it was read");
        }
        IsLoaded = true;
    }

    private async Task<StatePoll> PollAsync(StateTopicReader reader, CancellationToken cancellation)
    {
        var outcome = await reader.PollAsync(Take, Poll, cancellation);
        if (outcome is StatePoll.Replaced or StatePoll.Rewound)
        {
            IsLoaded = false;
            foreach (var reset in _resets)
                reset();
        }
        return outcome;
    }

    private void Take(ConsumeResult record)
    {
        if (record.Key is { } key)
            Take(Encoding.UTF8.GetString(key.Span), record.Value?.ToArray());
    }

    private void Take(string key, byte[]? value)
    {
        if (key.IndexOf('/', StringComparison.Ordinal) is var slash && slash < 0 || !_readers.TryGetValue(key[..slash], out var take))
            return;
        try
        {
            take(key[(slash + 1)..], value);
        }
        catch (Exception error)
        {
            // Another version or application can write any value. An exception would stop the dashboard at each start.
            logger.ConsoleRecordUnreadable(key, error.Message);
        }
    }

    private async Task WriteAsync(string topic, CancellationToken stopping)
    {
        var producer = StateTopic.CreateProducer(ProducerOptions.From(options.Client) with
        {
            LingerMs = 0,
            MaxBlockMs = WriteTimeoutMs,
            RequestTimeoutMs = WriteTimeoutMs,
            DeliveryTimeoutMs = WriteTimeoutMs,
        });
        try
        {
            while (_unwritten is not null || await _waiting.Reader.WaitToReadAsync(stopping))
            {
                var (key, value) = _unwritten ??= await _waiting.Reader.ReadAsync(stopping);
                // An administrator may have created the topic with more partitions, but only the first one is read.
                var record = new ProducerRecord(topic, value, Encoding.UTF8.GetBytes(key)) { Partition = 0 };
                try
                {
                    await producer.SendAsync(record, stopping).AsTask().WaitAsync(stopping);
                }
                catch (KafkaException error) when (error.Code == ErrorCode.MessageTooLarge)
                {
                    // A retry would fail too, and block all later records.
                    logger.ConsoleRecordTooLarge(key);
                }
                _unwritten = null;
            }
        }
        finally
        {
            await producer.CloseAsync(TimeSpan.Zero);
        }
    }
}
