using Platform.Api.RestProxy.Queues.State;
using Platform.Api.RestProxy.Queues.Storage;
using Platform.Client;
using Platform.Client.Consuming;
using Platform.Client.Network;

namespace Platform.Api.RestProxy.Queues.Delivery;

/// <summary>
/// Serves all receives of one principal from one queue, in their order of arrival. Messages that are due take turns
/// with records from the share group. It fetches only what the waiting callers have asked for.
/// </summary>
internal sealed class QueueReceiver
{
    private const int MaxFetchWaitMs = 500;
    private const int MaxFetchRecords = 2_000;
    private const int IdleTimeoutMs = 30_000;
    private const int BackoffMs = 100;

    /// <summary>How long a receive waits for all leaders to respond, whatever its wait_ms.</summary>
    private const int FirstFetchTimeoutMs = 5_000;

    // The visibility timeout is already running, so a stalled broker must not delay the response for long.
    private static readonly TimeSpan AcceptTimeout = TimeSpan.FromMilliseconds(500);

    private readonly QueueDefinition _queue;
    private readonly QueueLog _log;
    private readonly QueueMessages _messages;
    private readonly DeletedBacklog _deleted;
    private readonly TimeProvider _time;
    private readonly Wakeup _wakeup;
    private readonly ShareMember _member;
    private readonly Lock _lock = new();

    // A receive is not in this list while messages are being leased to it.
    private readonly List<PendingReceive> _waiting = [];
    private Task _turn = Task.CompletedTask;
    private bool _wasClaimsTurn;
    private long _lastUsedMs;
    private bool _isClosed;

    public QueueReceiver(
        QueueDefinition queue, QueueLog log, QueueMessages messages, DeletedBacklog deleted, ConsumerOptions consumer)
    {
        _queue = queue;
        _log = log;
        _messages = messages;
        _deleted = deleted;
        _time = consumer.TimeProvider;
        _wakeup = new Wakeup(_time);
        _member = new ShareMember(queue, consumer, _wakeup.Set);
        _lastUsedMs = _time.SteadyMs();
    }

    /// <summary>Returns false if this receiver has closed.</summary>
    public bool TryAdd(PendingReceive receive)
    {
        lock (_lock)
        {
            if (_isClosed)
                return false;
            _waiting.Add(receive);
            _lastUsedMs = _time.SteadyMs();
        }
        _wakeup.Set();
        return true;
    }

    /// <summary>Runs until the receiver is idle, fails or is stopped. The waiting callers get its error.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        await using var registration = stopping.Register(_wakeup.Set);
        _log.Changed += OnChanged;
        try
        {
            await _member.RequireGroupAsync(stopping);
            while (!stopping.IsCancellationRequested && Step() is { } waitMs)
                await _wakeup.WaitAsync(waitMs);
            Close(static receive => receive.TryComplete([]));
        }
        catch (Exception error)
        {
            Close(receive => receive.Fail(error));
        }
        _log.Changed -= OnChanged;
        await _member.DisposeAsync();
        _wakeup.Dispose();
    }

    private void OnChanged(string queue)
    {
        if (queue == _queue.Name)
            _wakeup.Set();
    }

    private void Close(Action<PendingReceive> end)
    {
        lock (_lock)
        {
            _isClosed = true;
            _waiting.ForEach(end);
            _waiting.Clear();
        }
    }

    // Returns the time until the next step, or null to close.
    private long? Step()
    {
        var (current, dueMs, count) = _log.Read(_queue,
            static state => (state.Definition, state.Messages.NextDueMs, state.Messages.Count));
        if (current.IsDeleting)
            throw QueueProblems.Deleting(_queue.Name);
        _member.Poll();
        var dueInMs = dueMs - _log.NowMs;
        var isFull = count >= QueueLimits.MaxUnfinishedMessages;
        lock (_lock)
        {
            if (current.Webhook is not null)
            {
                foreach (var worker in _waiting.Where(static receive => receive.Lease.Pusher is null))
                    worker.Fail(QueueProblems.HasWebhook(_queue.Name));
            }
            _waiting.RemoveAll(static receive => receive.Result.IsCompleted);
            if (_waiting.Count == 0)
            {
                _isClosed = _time.SteadyMs() - _lastUsedMs >= IdleTimeoutMs;
                return _isClosed ? null : IdleTimeoutMs;
            }
            _lastUsedMs = _time.SteadyMs();
            if (dueInMs <= 0 && !_waiting[0].TakesOnlyNew)
            {
                StartTurn(mayFetch: !isFull);
                return BackoffMs;
            }
            _waiting.RemoveAll(receive => TryExpire(receive, isFull));
            if (_waiting.Count > 0 && !isFull)
                StartFetches();
            return dueInMs > 0 ? Math.Min(dueInMs, BackoffMs) : BackoffMs;
        }
    }

    private bool TryExpire(PendingReceive receive, bool isFull)
    {
        if (receive.RemainingMs > 0)
            return false;
        var sessions = _member.Sessions;
        if (isFull)
            receive.Fail(QueueProblems.Full(_queue.Name));
        else if (sessions.Count > 0 && sessions.All(session => session.DrainedAt >= receive.StartedAt))
            receive.TryComplete([]);
        else if (receive.ElapsedMs < FirstFetchTimeoutMs)
            return false;
        else if (_member.Failure is { } failure)
            receive.Fail(QueueProblems.Unavailable($"The queue '{_queue.Name}' cannot be read: {failure.Message}"));
        else
            receive.TryComplete([]);
        return true;
    }

    // One turn at a time, because a thousand waiting callers must not all claim one due message.
    private void StartTurn(bool mayFetch)
    {
        if (!_turn.IsCompleted)
            return;
        var session = mayFetch && _wasClaimsTurn ? SessionForTurn() : null;
        _wasClaimsTurn = session is null;
        _turn = session is null
            ? StartClaim()
            : StartFetch(session, _waiting[0].MaxRecords, 0).WaitAsync(TimeSpan.FromMilliseconds(BackoffMs), _time);
        _ = _wakeup.SetAfterAsync(_turn);
    }

    private ShareSession? SessionForTurn() => _member.Sessions
        .Where(static session => session.Work.IsCompleted)
        .Where(one => one.HadRecords || _time.GetElapsedTime(one.FetchedAt).TotalMilliseconds > MaxFetchWaitMs)
        .MinBy(static session => session.FetchedAt);

    private Task StartClaim()
    {
        var receive = _waiting[0];
        _waiting.RemoveAt(0);
        var claim = _log.ExecuteAsync(_queue, new ClaimMessages(receive.MaxRecords, receive.Lease));
        _ = DeliverAsync(receive, async () => await _messages.LoadAsync(_queue, await claim));
        return claim;
    }

    private void StartFetches()
    {
        foreach (var session in _member.Sessions.Where(static one => one.Work.IsCompleted))
        {
            var maxRecords = Math.Min(_waiting.Sum(static receive => receive.MaxRecords), MaxFetchRecords);
            // A receive that has seen this leader drained may be overdue only because it waits for another one.
            var waitMs = _waiting.Min(receive => receive.RemainingMs <= 0 && session.DrainedAt >= receive.StartedAt
                ? BackoffMs
                : Math.Clamp(receive.RemainingMs, 0, MaxFetchWaitMs));
            _ = StartFetch(session, maxRecords, (int)waitMs);
        }
    }

    private Task StartFetch(ShareSession session, int maxRecords, int waitMs)
    {
        // Apache Kafka loads a partition's state during the first fetch, which may be empty unless it waits.
        session.Work = FetchAsync(session, maxRecords, session.DrainedAt == 0 ? MaxFetchWaitMs : waitMs);
        session.FetchedAt = _time.GetTimestamp();
        _ = _wakeup.SetAfterAsync(session.Work);
        return session.Work;
    }

    private async Task FetchAsync(ShareSession session, int maxRecords, int waitMs)
    {
        try
        {
            // Each fetch that cannot be stored uses up one of the share group's deliveries, so test the log first.
            if (_log.HasAppendFailed)
                await _log.ExecuteAsync(_queue, new AdmitMessages([]));
            var records = await session.FetchAsync(maxRecords, waitMs);
            if (records.Count > 0)
                await AdmitAsync(session, records);
            else if (session.Failure is not null)
                await Task.Delay(TimeSpan.FromMilliseconds(BackoffMs), _time);
            else
                session.DrainedAt = _time.GetTimestamp();
        }
        catch (Exception error)
        {
            lock (_lock)
                _waiting.ForEach(receive => receive.Fail(error));
        }
    }

    // The order keeps every record through a crash: store the lease, accept the record in the share group, respond.
    private async Task AdmitAsync(ShareSession session, List<ConsumeResult> records)
    {
        _deleted.Check(_queue, records);
        var portions = Distribute(records);
        var admissions = portions.ConvertAll(portion => AdmitAsync(portion.Records, portion.Receive?.Lease));
        await Background.WhenEnded(Task.WhenAll(admissions));
        var isStored = portions.SelectMany((portion, index) =>
            Enumerable.Repeat(admissions[index].IsCompletedSuccessfully, portion.Records.Count)).ToList();
        var accept = session.AcknowledgeAsync(index => isStored[index]);
        await Background.WhenEnded(accept.WaitAsync(AcceptTimeout, _time));
        foreach (var (portion, admission) in portions.Zip(admissions))
        {
            if (portion.Receive is not null)
                await DeliverAsync(portion.Receive, () => admission);
        }
        await accept;
    }

    private async Task<List<DeliveredMessage>> AdmitAsync(List<ConsumeResult> records, Lease? lease)
    {
        var messages = records.ConvertAll(DeliveredMessage.LocationOf);
        var admitted = await _log.ExecuteAsync(_queue, new AdmitMessages(messages, lease));
        if (!admitted[0].IsHeld)
            return [];
        return [.. admitted.Select((message, index) => new DeliveredMessage(message, records[index]))];
    }

    // Several leaders can respond at once. Records for which no caller is left have no receive, and are due at once.
    private List<(PendingReceive? Receive, List<ConsumeResult> Records)> Distribute(List<ConsumeResult> records)
    {
        var portions = new List<(PendingReceive?, List<ConsumeResult>)>();
        var next = 0;
        lock (_lock)
        {
            _waiting.RemoveAll(static receive => receive.Result.IsCompleted);
            foreach (var receive in _waiting.TakeWhile(_ => next < records.Count))
            {
                var first = next;
                var end = Math.Min(records.Count, first + receive.MaxRecords);
                for (long bytes = 0; next < end && bytes < QueueLimits.MaxResponseBytes; next++)
                    bytes += records[next].Size;
                portions.Add((receive, records[first..next]));
            }
            _waiting.RemoveRange(0, portions.Count);
        }
        if (next < records.Count)
            portions.Add((null, records[next..]));
        return portions;
    }

    private async Task DeliverAsync(PendingReceive receive, Func<Task<List<DeliveredMessage>>> lease)
    {
        try
        {
            var messages = await lease();
            // A slow broker can use up the visibility timeout. The worker would then get receipts that have expired.
            var isUsable = messages.Count > 0 && messages[0].Message.DueMs > _log.NowMs;
            if (isUsable && receive.TryComplete(messages))
                return;
            var ids = messages.ConvertAll(static one => one.Message.Id);
            await _messages.SettleAsync(_queue, new SettleMessages(SettleAction.Release, ids));
            var isOver = receive.RemainingMs <= 0 && receive.ElapsedMs >= FirstFetchTimeoutMs;
            if (isOver || !TryAdd(receive))
                receive.TryComplete([]);
        }
        catch (Exception error)
        {
            receive.Fail(error);
        }
    }
}
