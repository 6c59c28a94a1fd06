using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Network;

namespace Platform.Client.Producing;

/// <summary>
/// The transactions of one producer: who it is, what is part of the open transaction, and whether that can still be
/// committed. In clusters with transaction.version 2 partitions join by being written to and every transaction has an
/// epoch of its own (KIP-890); in others partitions are announced first. Thread-safe.
/// </summary>
internal sealed class TransactionManager(ProducerOptions options, KafkaCluster cluster, Action wakeSender)
{
    private const short FirstVersionWithEpochBump = 5;
    private const short ImplicitLevel = 2;
    private const string FeatureName = "transaction.version";

    private readonly Lock _lock = new();
    private readonly TransactionRequests _requests = new(options.TransactionalId!, cluster);
    private readonly HashSet<TopicPartition> _partitions = [];
    private readonly HashSet<TopicPartition> _wanted = [];
    private ProducerIdentity? _identity;
    private ProducerIdentity? _prepared;
    private KafkaException? _failure;
    private KafkaException? _refusal;
    private Task _addition = Task.CompletedTask;
    private bool _adding;
    private bool _open;
    private bool _isEmpty = true;
    private bool _needsNewEpoch;
    private bool _hasKeptNothing;

    /// <summary>The way to commit without another round trip.</summary>
    public EarlyCommit EarlyCommit { get; } = new(new TransactionRequests(options.TransactionalId!, cluster), cluster);

    /// <summary>Id and epoch of the open or next transaction; null before they are known.</summary>
    public ProducerIdentity? Identity => Volatile.Read(ref _identity);

    /// <summary>True when partitions are announced to the coordinator before they are written.</summary>
    public bool AddsPartitionsFirst { get; private set; } = true;

    /// <summary>True once another producer has taken over.</summary>
    public bool IsFenced { get; private set; }

    /// <summary>Why partitions could not be announced: what waits for that can only fail. Null while nothing is
    /// wrong.</summary>
    public KafkaException? Refusal => Volatile.Read(ref _refusal);

    /// <summary>Takes the id over, and a transaction that is open with it if that is to be kept.</summary>
    public async Task InitAsync(bool keepPrepared, CancellationToken cancellation)
    {
        CallerContext.Leave();
        lock (_lock)
        {
            if (_identity is not null)
                throw new InvalidOperationException("the transactional id is already initialized");
        }
        var (identity, kept) = await GuardAsync(() => _requests.InitAsync(null, options, keepPrepared, cancellation));
        var connection = await cluster.ConnectAsync(_requests.Coordinator, ConnectionUse.General, cancellation);
        AddsPartitionsFirst = connection.Versions.FinalizedFeatures.GetValueOrDefault(FeatureName) < ImplicitLevel
            || connection.Versions.Pick(ApiKeys.Get(ApiKey.EndTxn)) < FirstVersionWithEpochBump;
        // What was prepared could not be told from the transaction after it.
        if (options.TransactionTwoPhaseCommitEnable && AddsPartitionsFirst)
            throw new KafkaException(ErrorCode.UnsupportedVersion,
                $"two-phase commit needs {FeatureName} {ImplicitLevel}, which gives every transaction its own epoch");
        lock (_lock)
        {
            // An attempt before this one may have failed, which is no reason to abort what was kept.
            (_prepared, _open, _isEmpty, _failure) = (kept, kept is not null, kept is null, null);
            _hasKeptNothing = keepPrepared && kept is null;
            Volatile.Write(ref _identity, identity);
        }
    }

    /// <summary>Begins a transaction.</summary>
    public void Begin()
    {
        lock (_lock)
        {
            if (_identity is null)
                throw new InvalidOperationException("call InitTransactionsAsync first");
            if (_open)
                throw new InvalidOperationException("a transaction is already open");
            if (IsFenced)
                throw _failure!;
            (_open, _isEmpty, _failure, _hasKeptNothing) = (true, true, null, false);
            EarlyCommit.Reset();
        }
    }

    /// <summary>Why nothing may be sent now; null when it may.</summary>
    public Exception? WhyNotWritable()
    {
        lock (_lock)
        {
            if (!_open)
                return new InvalidOperationException("records can only be sent within a transaction");
            return _prepared is null ? _failure : AlreadyPrepared();
        }
    }

    /// <summary>Whether a batch for a partition may leave; otherwise the sender is woken when it may.</summary>
    public bool TryUse(TopicPartition partition)
    {
        lock (_lock)
        {
            _isEmpty &= AddsPartitionsFirst;
            if (!AddsPartitionsFirst || _partitions.Contains(partition))
                return true;
            _wanted.Add(partition);
            if (_adding || _failure is not null)
                return false;
            _adding = true;
            _addition = AddPartitionsAsync();
            return false;
        }
    }

    /// <summary>Whether the commit may leave together with the last batches.</summary>
    public bool MayCommitWith(BrokerLane lane) => EarlyCommit.IsWanted && !AddsPartitionsFirst
        && EarlyCommit.IsPossible(lane) && WhyNotWritable() is null;

    /// <summary>A batch is lost: the transaction cannot be committed any more.</summary>
    public void OnBatchFailed(KafkaException error)
    {
        lock (_lock)
        {
            _failure ??= error;
            _needsNewEpoch = true;
        }
    }

    /// <summary>Makes offsets part of the transaction.</summary>
    public async Task SendOffsetsAsync(
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group,
        CancellationToken cancellation)
    {
        CallerContext.Leave();
        ThrowIfNotOpen();
        if (Volatile.Read(ref _prepared) is not null)
            throw AlreadyPrepared();
        if (offsets.Count == 0)
            return;
        lock (_lock)
            _isEmpty &= AddsPartitionsFirst;
        await GuardAsync(async () =>
        {
            if (AddsPartitionsFirst)
                await AnnounceAsync(_requests.AddOffsetsAsync(_identity!, group.GroupId, cancellation));
            await _requests.CommitOffsetsAsync(_identity!, offsets, group, !AddsPartitionsFirst, cancellation);
            return true;
        });
    }

    /// <summary>Throws unless the transaction is open and can be committed.</summary>
    public void ThrowIfNotOpen()
    {
        lock (_lock)
        {
            if (!_open)
                throw new InvalidOperationException("no transaction is open");
            if (_failure is not null)
                throw new KafkaException(_failure.Code, $"the transaction must be aborted: {_failure.Message}", _failure);
        }
    }

    /// <summary>From now on the transaction can only be ended.</summary>
    /// <returns>Who has written it.</returns>
    public ProducerIdentity Prepare()
    {
        if (!options.TransactionTwoPhaseCommitEnable)
            throw new InvalidOperationException("to prepare transactions, set transaction.two.phase.commit.enable");
        lock (_lock)
        {
            ThrowIfNotOpen();
            return _prepared ??= _identity!;
        }
    }

    /// <summary>Who has written the transaction that waits for its end; null when there was none to keep.</summary>
    public ProducerIdentity? FindPrepared()
    {
        lock (_lock)
            return _prepared is not null || _hasKeptNothing ? _prepared : throw new InvalidOperationException(
                "no transaction is prepared: prepare one, or resume one by calling InitTransactionsAsync with keepPrepared");
    }

    /// <summary>Throws unless a transaction is open.</summary>
    public void ThrowIfNotAbortable()
    {
        lock (_lock)
        {
            if (!_open)
                throw new InvalidOperationException("no transaction is open");
            if (IsFenced)
                throw _failure!;
        }
    }

    /// <summary>Ends the transaction; nothing is in flight any more.</summary>
    public async Task EndAsync(bool commit, CancellationToken cancellation)
    {
        if (commit)
            ThrowIfNotOpen();
        // Whether there is something to end is known only when the coordinator has answered.
        await _addition.WaitAsync(cancellation);
        var committed = await EarlyCommit.AnswerAsync(cancellation);
        var next = committed ?? await GuardAsync(() => NextIdentityAsync(commit, cancellation));
        lock (_lock)
        {
            Volatile.Write(ref _identity, next);
            _partitions.Clear();
            _wanted.Clear();
            (_open, _prepared, _failure, _refusal, _needsNewEpoch) = (false, null, null, null, false);
        }
        if (committed is not null && !commit)
            throw new KafkaException(ErrorCode.InvalidTxnState,
                "the transaction cannot be aborted: the earlier commit attempt succeeded");
    }

    private static InvalidOperationException AlreadyPrepared() =>
        new("the transaction is prepared: it can only be committed or aborted");

    private async Task<ProducerIdentity> NextIdentityAsync(bool commit, CancellationToken cancellation)
    {
        var next = _identity!;
        if (!_isEmpty)
            next = await _requests.EndAsync(_requests.End(next, commit), !AddsPartitionsFirst, cancellation) ?? next;
        // A hole in a sequence needs a new epoch, which only the newer protocol gives by itself (KIP-360).
        return AddsPartitionsFirst && _needsNewEpoch
            ? (await _requests.InitAsync(next, options, keepPrepared: false, cancellation)).Producer
            : next;
    }

    private async Task AddPartitionsAsync()
    {
        CallerContext.Leave();
        await Task.Yield();
        try
        {
            while (TakeWanted() is { Count: > 0 } wanted)
            {
                await GuardAsync(async () =>
                {
                    await AnnounceAsync(_requests.AddPartitionsAsync(_identity!, wanted, CancellationToken.None));
                    return true;
                });
                lock (_lock)
                    _partitions.UnionWith(wanted);
            }
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            lock (_lock)
            {
                // The batches that waited may have had a place in a sequence.
                (_adding, _needsNewEpoch) = (false, true);
                _refusal = e as KafkaException ?? new KafkaException(ErrorCode.NetworkException, "the client was closed", e);
            }
        }
        wakeSender();
    }

    // The coordinator knows of a transaction once something was announced. Without its answer that may be so.
    private async Task AnnounceAsync(Task request)
    {
        var isRefused = false;
        try
        {
            await request;
        }
        catch (KafkaException e) when (!e.IsRetriable)
        {
            isRefused = true;
            throw;
        }
        finally
        {
            lock (_lock)
                _isEmpty &= isRefused;
        }
    }

    private List<TopicPartition> TakeWanted()
    {
        lock (_lock)
        {
            List<TopicPartition> wanted = _failure is null ? [.. _wanted] : [];
            _wanted.Clear();
            _adding = wanted.Count > 0;
            return wanted;
        }
    }

    private async Task<T> GuardAsync<T>(Func<Task<T>> operation)
    {
        try
        {
            return await operation();
        }
        catch (KafkaException e)
        {
            lock (_lock)
            {
                IsFenced |= e.Code is ErrorCode.ProducerFenced or ErrorCode.InvalidProducerEpoch
                    or ErrorCode.InvalidProducerIdMapping;
                _failure = IsFenced ? e : _failure ?? e;
            }
            throw;
        }
    }
}
