using System.Text;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Connect.Configuration;
using Platform.Connect.Herding;
using Platform.Operations.Services;
using Platform.Protocol.Records;

namespace Platform.Connect.Storage;

/// <summary>A <see cref="StateLog"/> in a compacted topic. It reads only committed records, because exactly-once tasks write their offsets
/// in transactions.</summary>
internal sealed class TopicLog : StateLog
{
    private const string AnnotationHeader = "platform";
    private const int FetchMaxBytes = 4 << 20;

    // A poll does not return for transaction markers, so it must be short while a caller waits for the end of the topic.
    private static readonly TimeSpan CatchUpPoll = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan IdlePoll = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryBackoff = TimeSpan.FromSeconds(1);

    private readonly InternalTopic _topic;
    private readonly ILogger _logger;
    private readonly ClientOptions _readerOptions;
    private readonly ProducerOptions _writerOptions;
    private readonly AdminClient _admin;
    private readonly StateTopicReader _reader;
    private readonly Lazy<KafkaProducer> _producer;
    private readonly CancellationTokenSource _closing = new();
    private readonly Lock _lock = new();
    private readonly List<(long[] Ends, TaskCompletionSource Done)> _waiters = [];
    private CancellationTokenSource? _idlePoll;
    private long[] _positions = [];
    private Task _reading = Task.CompletedTask;

    public TopicLog(InternalTopic topic, ClientOptions admin, ClientOptions reader, ClientOptions writer, ILogger logger)
    {
        _topic = topic;
        _logger = logger;
        _readerOptions = reader;
        _writerOptions = ProducerOptions.From(writer) with { LingerMs = 1, BatchSize = 256 << 10 };
        _admin = new AdminClient(admin);
        _producer = new Lazy<KafkaProducer>(() => StateTopic.CreateProducer(_writerOptions));
        var consumer = ConsumerOptions.From(reader) with { IsolationLevel = IsolationLevel.ReadCommitted, FetchMaxBytes = FetchMaxBytes };
        _reader = new StateTopicReader(topic.Name, () => consumer, Time);
    }

    public string Topic => _topic.Name;

    private TimeProvider Time => _readerOptions.TimeProvider;

    public ProducerRecord RecordOf(StateEntry entry) =>
        new(Topic, entry.Value is null ? null : Encoding.UTF8.GetBytes(entry.Value), Encoding.UTF8.GetBytes(entry.Key))
        {
            Headers = entry.Annotation is null ? default : new[] { new RecordHeader(AnnotationHeader, Encoding.UTF8.GetBytes(entry.Annotation)) },
        };

    public override async Task StartAsync(IStateMachine state, CancellationToken cancellation)
    {
        _positions = new long[await _topic.PrepareAsync(_admin, _logger, cancellation)];
        for (var partition = 0; partition < _positions.Length; partition++)
            _reader.Follow(partition);
        _reading = Background.Run(Time, () => _reader.RunAsync(token => ReadAsync(state, token), OnReadFailure, RetryBackoff, _closing.Token));
        await ReadToEndAsync(cancellation);
    }

    public override async Task ReadToEndAsync(CancellationToken cancellation)
    {
        // These are high watermarks. The wait thus includes open transactions, which may hold newer offsets of a task.
        var ends = await _admin.Cluster.RetryAsync(EndOffsetsAsync, cancellation);
        var done = Background.NewCompletion(Time);
        CancellationTokenSource? idlePoll;
        lock (_lock)
        {
            if (HasReached(ends))
                return;
            _waiters.Add((ends, done));
            idlePoll = _idlePoll;
        }
        if (idlePoll is not null)
            await Background.CancelAsync(Time, idlePoll);
        await done.Task.WaitAsync(cancellation);
    }

    public override async Task<long> AppendAsync(IReadOnlyList<StateEntry> entries, CancellationToken cancellation)
    {
        try
        {
            // AsTask would continue on the thread pool, outside the simulator.
            var sent = entries.Select(async entry => await _producer.Value.SendAsync(RecordOf(entry), cancellation)).ToList();
            return (await Task.WhenAll(sent).WaitAsync(cancellation))[^1].Offset;
        }
        catch (KafkaException error) when (error.IsDenied())
        {
            throw AccessDenial.Explain(error, _writerOptions, $"Write on the topic '{Topic}'");
        }
    }

    public override async ValueTask DisposeAsync()
    {
        await Background.CancelAsync(Time, _closing);
        await _reading;
        if (_producer.IsValueCreated)
            await _producer.Value.CloseAsync(TimeSpan.Zero);
        await _admin.DisposeAsync();
    }

    private static string? TextOf(ReadOnlyMemory<byte>? bytes) => bytes is { } present ? Encoding.UTF8.GetString(present.Span) : null;

    private async Task<long[]> EndOffsetsAsync(CancellationToken cancellation)
    {
        TopicPartition[] partitions = [.. _positions.Select((_, partition) => new TopicPartition(Topic, partition))];
        var ends = await _admin.ListOffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
        foreach (var end in ends.Values)
            KafkaException.ThrowIfError(end.Error, $"end of topic {Topic}");
        return Array.ConvertAll(partitions, partition => ends[partition].Offset);
    }

    private bool HasReached(long[] ends) => ends.Zip(_positions).All(pair => pair.First <= pair.Second);

    private async Task ReadAsync(IStateMachine state, CancellationToken closing)
    {
        // It has no timer and is not linked to another token, so it needs no disposal, and another thread may cancel it at any time.
        var poll = new CancellationTokenSource();
        await using var onClose = closing.Register(poll.Cancel);
        bool isIdle;
        lock (_lock)
        {
            isIdle = _waiters.Count == 0;
            _idlePoll = isIdle ? poll : null;
        }
        try
        {
            var timeout = isIdle ? IdlePoll : CatchUpPoll;
            var outcome = await _reader.PollAsync(record => Apply(state, record), timeout, poll.Token);
            if (outcome == StatePoll.Replaced)
                state.OnReplaced();
            if (outcome != StatePoll.Idle)
                state.Publish();
        }
        catch (OperationCanceledException) when (!closing.IsCancellationRequested)
        {
            return;
        }
        ReleaseWaiters();
    }

    private void Apply(IStateMachine state, ConsumeResult record)
    {
        string? annotation = null;
        foreach (var header in record.Headers)
            annotation = header.Key == AnnotationHeader ? TextOf(header.Value) : annotation;
        try
        {
            state.Apply(new StateEntry(TextOf(record.Key) ?? "", TextOf(record.Value), annotation), record.Offset);
        }
        catch (FormatException error)
        {
            _logger.LogWarning("Skipping offset {Offset} of {Partition}: {Reason}", record.Offset, record.TopicPartition, error.Message);
        }
    }

    private void ReleaseWaiters()
    {
        List<(long[] Ends, TaskCompletionSource Done)> released;
        lock (_lock)
        {
            _positions = [.. _positions.Select((_, partition) => _reader.Position(partition))];
            released = _waiters.FindAll(waiter => HasReached(waiter.Ends));
            _waiters.RemoveAll(released.Contains);
        }
        foreach (var waiter in released)
            waiter.Done.SetResult();
    }

    private void OnReadFailure(Exception error)
    {
        if (error is KafkaException kafka && kafka.IsDenied())
            error = AccessDenial.Explain(kafka, _readerOptions, $"Read on the topic '{Topic}'");
        _logger.LogWarning("Reading the topic {Topic} failed and is retried: {Reason}", Topic, error.Message);
        if (error is KafkaException { IsRetriable: true })
            return;
        List<(long[] Ends, TaskCompletionSource Done)> failed;
        lock (_lock)
        {
            failed = [.. _waiters];
            _waiters.Clear();
        }
        foreach (var waiter in failed)
            waiter.Done.SetException(error);
    }
}
