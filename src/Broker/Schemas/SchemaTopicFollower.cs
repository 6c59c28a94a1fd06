using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Cluster.Schemas;
using Platform.Operations.Services;

namespace Platform.Broker.Schemas;

/// <summary>Reads the topic of the schema registry, from its beginning and for ever, as any consumer does: it may be led
/// by another broker.</summary>
internal sealed class SchemaTopicFollower(
    RegisteredSchemas schemas, string topic, Func<ConsumerOptions> options, TimeProvider time, ILogger logger)
    : IAsyncDisposable
{
    private static readonly TimeSpan PollTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryBackoff = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopped = new();
    private readonly AppliedOffset _applied = new(time);
    private readonly TopicPartition _partition = new(topic, 0);
    private AdminClient? _admin;
    private Task? _loop;

    /// <summary>Name of the topic.</summary>
    public string Topic => topic;

    /// <summary>Begins to read; once is enough, more does no harm.</summary>
    public void Start()
    {
        lock (_lock)
        {
            if (_loop is not null || _stopped.IsCancellationRequested)
                return;
            _loop = Client.Background.Run(time, ReadAsync);
        }
    }

    /// <summary>Completes when everything is known that was written before the call. Nothing is when there is no such
    /// topic.</summary>
    /// <exception cref="KafkaException">The topic cannot be read now.</exception>
    /// <exception cref="OperationCanceledException">It took too long.</exception>
    public async Task CatchUpAsync(CancellationToken cancellation)
    {
        Start();
        var ends = await Admin().ListOffsetsAsync([_partition], OffsetSpec.Latest, cancellation);
        var end = ends[_partition];
        if (end.Error == ErrorCode.UnknownTopicOrPartition)
            return;
        KafkaException.ThrowIfError(end.Error, $"reading {topic}");
        await _applied.WhenAsync(end.Offset - 1).WaitAsync(cancellation);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopped.CancelAsync();
        if (_loop is not null)
            await _loop;
        if (_admin is not null)
            await _admin.DisposeAsync();
    }

    private AdminClient Admin()
    {
        lock (_lock)
            return _admin ??= new AdminClient(options());
    }

    private Task ReadAsync()
    {
        var reader = new StateTopicReader(topic, options, time);
        reader.Follow(_partition.Partition);
        return reader.RunAsync(stopping => PollAsync(reader, stopping), error => logger.SchemaTopicUnreadable(error, topic), RetryBackoff, _stopped.Token);
    }

    private async Task PollAsync(StateTopicReader reader, CancellationToken stopping)
    {
        if (await reader.PollAsync(Apply, PollTime, stopping) is StatePoll.Rewound or StatePoll.Replaced)
        {
            // In this order, a check that misses a schema waits for the reload.
            _applied.StartOver();
            schemas.Clear();
        }
        _applied.Advance(reader.Position(_partition.Partition));
    }

    private void Apply(ConsumeResult record) =>
        schemas.Apply(record.Key is { } key ? key.Span : default, record.Value is { } value ? value.Span : default);
}
