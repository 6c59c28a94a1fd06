using System.Collections.Concurrent;
using System.Text;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Operations.Services;

namespace Platform.Sql.Engine;

/// <summary>Follows and appends to the command topic, from which every server of a service derives the same catalog.</summary>
internal sealed class CommandLog(SqlEngineOptions options, AdminClient admin, ILogger logger, Action onChange) : IAsyncDisposable
{
    private const int BrokerWaitMs = 60_000;
    private static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(15);

    private readonly TopicPartition _partition = new(ServiceNames.CommandTopic(options.ServiceId), 0);
    private readonly Lazy<KafkaProducer> _producer = new(() =>
        StateTopic.CreateProducer(ProducerOptions.From(options.Client) with { LingerMs = 0, DeliveryTimeoutMs = 60_000 }));

    private readonly StateTopic _topic =
        new(TopicKinds.SqlCommands, admin, ServiceNames.CommandTopic(options.ServiceId), logger)
        {
            BrokerWaitMs = BrokerWaitMs,
        };

    /// <summary>The keys of this server's commands in flight, and whether each took effect.</summary>
    private readonly ConcurrentDictionary<string, bool> _outcomes = new();
    private volatile ServiceState _state = ServiceState.Empty;
    private volatile TaskCompletionSource _advanced = Background.NewCompletion(options.Time);
    private volatile string? _damage;
    private long _position;

    public ServiceState State => _state;

    /// <summary>Why the topic cannot be applied any further, or null. Running queries continue, but the catalog is read-only.</summary>
    public string? Damage => _damage;

    public Task CreateTopicAsync(CancellationToken cancellation) => _topic.OpenAsync(cancellation);

    public async Task FollowAsync(CancellationToken stop)
    {
        await using var reader =
            new StateTopicReader(_partition.Topic, () => ConsumerOptions.From(options.Client) with { FetchMaxWaitMs = 5_000 }, options.Time);
        reader.Follow(_partition.Partition);
        await reader.RunAsync(async cancellation =>
        {
            var before = _state;
            if (await reader.PollAsync(Apply, PollTimeout, cancellation) is StatePoll.Rewound or StatePoll.Replaced)
                MarkDamaged("was deleted or truncated, or replaced by another topic");
            Volatile.Write(ref _position, reader.Position(_partition.Partition));
            if (!ReferenceEquals(before, _state))
                onChange();
            Interlocked.Exchange(ref _advanced, Background.NewCompletion(options.Time)).TrySetResult();
        }, error => logger.BackgroundFailure("read the command topic", error.Message), PollTimeout, stop);
    }

    /// <summary>Waits until all commands that exist now are applied.</summary>
    public async Task<ServiceState> CatchUpAsync(CancellationToken cancellation)
    {
        var end = await _topic.EndOffsetAsync(cancellation);
        if (end < Volatile.Read(ref _position) && await _topic.EndOffsetAsync(cancellation) == 0)
            MarkDamaged("was deleted");
        await WaitUntilAsync(() => Volatile.Read(ref _position) >= end, cancellation);
        return _state;
    }

    public Task WaitForSequenceAsync(long sequence, CancellationToken cancellation) => WaitUntilAsync(() => _state.Catalog.Sequence > sequence, cancellation);

    /// <summary>Returns false if another command came first. The statement must then be checked again.</summary>
    public async Task<bool> TryAppendAsync(CatalogCommand command, CancellationToken cancellation)
    {
        ThrowIfDamaged();
        var key = Guid.NewGuid().ToString();
        _outcomes[key] = false;
        try
        {
            // An administrator may have created the topic with more partitions, but only the first one is read.
            var record = new ProducerRecord(_partition.Topic, command.ToJson(), Encoding.UTF8.GetBytes(key))
            {
                Partition = _partition.Partition,
            };
            var written = await _producer.Value.SendAsync(record, cancellation);
            await WaitUntilAsync(() => Volatile.Read(ref _position) > written.Offset, cancellation);
            ThrowIfDamaged();
            return _outcomes[key];
        }
        finally
        {
            _outcomes.TryRemove(key, out _);
        }
    }

    public void ThrowIfDamaged()
    {
        if (_damage is { } damage)
            throw new SqlServiceException(SqlErrorCodes.ServerError, damage);
    }

    public ValueTask DisposeAsync() => _producer.IsValueCreated ? _producer.Value.CloseAsync(TimeSpan.Zero) : default;

    private void Apply(ConsumeResult record)
    {
        if (_damage is not null)
            return;
        try
        {
            var command = CatalogCommand.Parse(record.Value.GetValueOrDefault().Span);
            if (command.Sequence > _state.Catalog.Sequence)
            {
                MarkDamaged($"has lost records before offset {record.Offset}");
                return;
            }
            _outcomes.TryUpdate(Encoding.UTF8.GetString(record.Key.GetValueOrDefault().Span), command.Sequence == _state.Catalog.Sequence, false);
            _state = _state.Apply(command);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            MarkDamaged($"has a record at offset {record.Offset} that this server cannot read ({error.Message})");
        }
    }

    private void MarkDamaged(string what)
    {
        if (_damage is not null)
            return;
        _damage = $"The command topic {_partition.Topic} {what}, so streams, tables and queries cannot be changed. "
            + "Restore the topic and restart the servers, or run your statements again with a new ksql.service.id.";
        logger.CommandTopicDamaged(_damage);
    }

    private async Task WaitUntilAsync(Func<bool> condition, CancellationToken cancellation)
    {
        var started = options.Time.GetTimestamp();
        for (var advanced = _advanced.Task; !condition(); advanced = _advanced.Task)
        {
            var remaining = CatchUpTimeout - options.Time.GetElapsedTime(started);
            if (remaining <= TimeSpan.Zero)
                throw new SqlServiceException(SqlErrorCodes.CommandNotApplied, "This server has not caught up with the command topic in time. Retry.");
            await Background.WhenEnded(advanced.WaitAsync(remaining, options.Time, cancellation));
            cancellation.ThrowIfCancellationRequested();
        }
    }
}
