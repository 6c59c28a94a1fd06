using System.Collections.Concurrent;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Queues.State;
using Platform.Client;
using Platform.Client.Producing;
using Platform.Operations.Services;

namespace Platform.Api.RestProxy.Queues.Storage;

/// <summary>
/// The queues topic (ADR 37). A proxy appends a command, and learns the result when it applies that record in log
/// order. The first queue creates the topic.
/// </summary>
internal sealed class QueueLog(
    ApiOptions options, ClusterGateway gateway, [FromKeyedServices(RecordProducer.ForState)] RecordProducer producer,
    ILogger<QueueLog> logger)
    : TopicReader(TopicKinds.Queues, options.QueuesTopic, options, gateway, logger)
{
    private const int KeyBytes = 16;
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMilliseconds(ClusterGateway.OperationTimeoutMs);

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<Guid, PendingCommand> _pending = [];
    private QueueTable _table = new();
    private volatile Task? _started;
    private volatile bool _hasAppendFailed;
    private long _bytesSinceSnapshot;

    /// <summary>Raised with the name of a queue after each of its commands. A handler must not block.</summary>
    public event Action<string>? Changed;

    /// <summary>Raised for the commands of this proxy, with their results.</summary>
    public event Action<QueueCommand, List<QueueMessage>>? Executed;

    public long NowMs => Options.Time.GetUtcNow().ToUnixTimeMilliseconds();

    public bool IsOpen => Loaded.IsCompletedSuccessfully;

    public bool HasAppendFailed => _hasAppendFailed;

    public long BytesSinceSnapshot => Volatile.Read(ref _bytesSinceSnapshot);

    /// <summary>Returns null for a record of another program.</summary>
    /// <exception cref="JsonException">A newer release has written the record.</exception>
    public static QueueCommand? Parse(ReadOnlySpan<byte> value) => value.StartsWith(StoredSecrets.QueueCommandPrefix)
        ? JsonSerializer.Deserialize(value, QueueCommandJson.Default.QueueCommand)
        : null;

    /// <summary>Creates the topic if it is missing, and reads it.</summary>
    public async Task OpenAsync(CancellationToken cancellation)
    {
        lock (_lock)
            _started ??= StartAsync(CancellationToken.None);
        await WaitAsync(Loaded, cancellation);
    }

    /// <summary>Applies all commands that were stored before the call. It does not create the topic.</summary>
    public async Task RefreshAsync(CancellationToken cancellation)
    {
        if (_started is null && await TopicErrorAsync(cancellation) is var error and not ErrorCode.None)
        {
            if (error == ErrorCode.UnknownTopicOrPartition)
                return;
            throw Unavailable(error == ErrorCode.TopicAuthorizationFailed
                ? "The REST proxy's principal needs an ACL for all operations on it."
                : error.Describe());
        }
        await OpenAsync(cancellation);
        await WaitAsync(WhenAppliedAsync(await EndAsync(cancellation) - 1), cancellation);
    }

    public async Task<ErrorCode> TopicErrorAsync(CancellationToken cancellation) =>
        (await Gateway.Admin.DescribeTopicsAsync([Partition.Topic], cancellation))[0].Error;

    /// <summary>The queue as this proxy knows it, or null.</summary>
    public QueueDefinition? Find(string name) => Read(table => table.Queues.GetValueOrDefault(name)?.Definition);

    /// <summary>Reads the table under its lock. The result must not refer to mutable state.</summary>
    public T Read<T>(Func<QueueTable, T> read)
    {
        var applied = NextOffset;
        lock (_lock)
        {
            if (_table.IsComplete && !_table.HasGapBefore(applied))
                return read(_table);
        }
        throw Incomplete();
    }

    public T Read<T>(QueueDefinition queue, Func<QueueState, T> read) => Read(table =>
        table.Queues.TryGetValue(queue.Name, out var state) && state.Definition.Id == queue.Id
            ? read(state)
            : throw QueueProblems.NotFound(queue.Name));

    /// <summary>As <see cref="TryExecuteAsync"/>, for a command that only a deleted queue rejects.</summary>
    public async Task<List<QueueMessage>> ExecuteAsync(QueueDefinition queue, QueueCommand command) =>
        await TryExecuteAsync(queue, command) ?? throw QueueProblems.NotFound(queue.Name);

    /// <summary>Stores a command, and returns the result of <see cref="QueueTable.Apply"/>.</summary>
    /// <exception cref="ProblemException">The topic is unavailable. The command may still take effect.</exception>
    public async Task<List<QueueMessage>?> TryExecuteAsync(QueueDefinition queue, QueueCommand command)
    {
        // Without a time, an acknowledgement is never late. It fails only after a new delivery, which has another id.
        var atMs = command is SettleMessages { Action: SettleAction.Acknowledge } ? 0 : NowMs;
        command = command with { Queue = queue.Name, QueueId = queue.Id, AtMs = atMs };
        var result = await AppendAsync(command);
        if (result is not null)
            Executed?.Invoke(command, result);
        return result;
    }

    public async Task<List<QueueMessage>?> AppendAsync(QueueCommand command)
    {
        var id = Guid.NewGuid();
        var pending = _pending[id] = new PendingCommand(command);
        var value = JsonSerializer.SerializeToUtf8Bytes(command, QueueCommandJson.Default.QueueCommand);
        var record = new StateRecord(id.ToByteArray(), value);
        try
        {
            var stored = await producer.SendAsync(
                new ProducerRecord(Partition.Topic, value, record.Key) { Partition = 0 }, CancellationToken.None);
            if (!TryApply([record], stored.Offset, stored.Timestamp))
                await WaitAsync(WhenAppliedAsync(stored.Offset), CancellationToken.None);
            return pending.IsApplied ? pending.Result : throw Incomplete();
        }
        catch (KafkaException error)
        {
            throw Unavailable(error.Message);
        }
        finally
        {
            _hasAppendFailed = !pending.IsApplied;
            _pending.TryRemove(id, out _);
        }
    }

    protected override void Clear()
    {
        lock (_lock)
            _table = new QueueTable();
    }

    protected override void Replay(
        ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool hasValue, long offset, long timestampMs)
    {
        var pending = key.Length == KeyBytes ? _pending.GetValueOrDefault(new Guid(key)) : null;
        var command = pending?.Command;
        try
        {
            command ??= Parse(value);
        }
        catch (JsonException error)
        {
            // Other proxies may have applied it, so skipping it would give this one a different state.
            logger.QueueCommandUnreadable(error, Partition.Topic, offset);
            lock (_lock)
                _table.SkipTo(offset + 1);
            return;
        }
        lock (_lock)
        {
            var result = _table.Apply(offset, command);
            if (_table.IsComplete)
                pending?.Complete(result);
            _bytesSinceSnapshot = command is SnapshotPart ? 0 : _bytesSinceSnapshot + value.Length;
        }
        if (command is not null)
            Changed?.Invoke(command.Queue);
    }

    private async Task WaitAsync(Task read, CancellationToken cancellation)
    {
        try
        {
            await read.WaitAsync(ReadTimeout, Options.Time, cancellation);
        }
        catch (TimeoutException)
        {
            throw Unavailable(LastFailure ?? "It was not read in time. Retry shortly.");
        }
    }

    private ProblemException Incomplete() => Unavailable(
        "Records are missing, or a newer version wrote them. If a retry does not help, upgrade this proxy or restore "
        + "the topic. Deleting the topic discards all queues.");

    private ProblemException Unavailable(string cause) =>
        QueueProblems.Unavailable($"The topic {Partition.Topic}, which stores the queues, is unavailable. {cause}");

    private sealed class PendingCommand(QueueCommand command)
    {
        public QueueCommand Command => command;

        public bool IsApplied { get; private set; }

        public List<QueueMessage>? Result { get; private set; }

        public void Complete(List<QueueMessage>? result)
        {
            Result = result;
            IsApplied = true;
        }
    }
}
