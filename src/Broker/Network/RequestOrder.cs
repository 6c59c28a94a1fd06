namespace Platform.Broker.Network;

/// <summary>
/// Decides when the requests of one connection may begin, so that each sees what those before it have changed, as in Kafka, which
/// serves them one after the other. Records are appended side by side, in their order, and nobody waits for a request that changes
/// nothing. Asked by the loop that reads the connection; requests end on any thread.
/// </summary>
internal sealed class RequestOrder(TimeProvider time)
{
    private const short FirstVersionOfBrokers = 4;

    /// <summary>A connection with more records in the queues of slow disks is not read, which slows its producer down.</summary>
    private const int MaxQueuedForDiskBytes = 256 * 1024;

    private readonly Lock _lock = new();
    private int _queuedForDiskBytes;
    private int _appends;
    private int _changes;
    private TaskCompletionSource? _turn;
    private ApiKey _next;

    /// <summary>Completes when a request may begin; null when it may at once. The next one is asked for after that.</summary>
    public Task? TurnOf(ApiKey api)
    {
        // Only the caller makes these grow.
        if (MayBegin(api))
            return null;
        lock (_lock)
        {
            _next = api;
            _turn = MayBegin(api) ? null : Background.NewCompletion(time);
            return _turn?.Task;
        }
    }

    /// <summary>A request was begun and is not done yet.</summary>
    public void Begun(ApiKey api, short version)
    {
        if (!ChangesWhatOthersRead(api, version))
            return;
        lock (_lock)
            CountOf(api)++;
    }

    /// <summary>A request that <see cref="Begun"/> was told of is done; its response may still have to leave.</summary>
    public void Ended(ApiKey api, short version)
    {
        if (!ChangesWhatOthersRead(api, version))
            return;
        TaskCompletionSource? turn = null;
        lock (_lock)
        {
            CountOf(api)--;
            if (MayBegin(_next))
                (turn, _turn) = (_turn, null);
        }
        turn?.SetResult();
    }

    /// <summary>Counts records that enter the queue of a slow disk, or that leave it if <paramref name="bytes"/> is negative.</summary>
    public void OnQueuedForDisk(int bytes)
    {
        TaskCompletionSource? turn = null;
        lock (_lock)
        {
            _queuedForDiskBytes += bytes;
            if (MayBegin(_next))
                (turn, _turn) = (_turn, null);
        }
        turn?.SetResult();
    }

    private ref int CountOf(ApiKey api) => ref api == ApiKey.Produce ? ref _appends : ref _changes;

    private bool MayBegin(ApiKey api)
    {
        if (Volatile.Read(ref _changes) > 0)
            return false;
        return api == ApiKey.Produce ? Volatile.Read(ref _queuedForDiskBytes) <= MaxQueuedForDiskBytes : Volatile.Read(ref _appends) == 0;
    }

    private static bool ChangesWhatOthersRead(ApiKey api, short version) => api switch
    {
        // They wait for others on purpose, or only read.
        ApiKey.Fetch or ApiKey.FetchSnapshot or ApiKey.ListOffsets or ApiKey.JoinGroup or ApiKey.SyncGroup or ApiKey.Heartbeat
            or ApiKey.ConsumerGroupHeartbeat or ApiKey.ShareGroupHeartbeat or ApiKey.ShareFetch
            or ApiKey.StreamsGroupHeartbeat => false,
        // Servers send these for many clients and partitions at a time over one connection, and read nothing behind them.
        ApiKey.Envelope or ApiKey.AlterPartition or ApiKey.BrokerHeartbeat or ApiKey.BrokerRegistration or ApiKey.ControllerRegistration
            or ApiKey.AllocateProducerIds or ApiKey.AssignReplicasToDirs or ApiKey.WriteTxnMarkers
            or ApiKey.InitializeShareGroupState or ApiKey.ReadShareGroupState or ApiKey.WriteShareGroupState or ApiKey.DeleteShareGroupState
            or ApiKey.ReadShareGroupStateSummary or ApiKey.Vote or ApiKey.BeginQuorumEpoch or ApiKey.EndQuorumEpoch or ApiKey.UpdateRaftVoter => false,
        ApiKey.AddPartitionsToTxn => version < FirstVersionOfBrokers,
        _ => true,
    };
}
