using Platform.Broker.Observability;
using Platform.Cluster.Quotas;
using Platform.Storage.Tiering;

namespace Platform.Broker.Tiering;

/// <summary>What all tiered partitions of a broker share.</summary>
internal sealed class RemoteLogContext : IDisposable
{
    private int _waitingReads;

    public RemoteLogContext(
        MetricsOwner node, RemoteLogSettings settings, IRemoteStorageManager storage, RemoteLogMetadataManager metadata,
        TimeProvider time, ILogger logger)
    {
        (BrokerId, Settings, Storage, Metadata, Time, Logger) = (node.NodeId, settings, storage, metadata, time, logger);
        CopySlots = new Slots(settings.Copiers);
        ExpirationSlots = new Slots(settings.Expirers);
        ReadSlots = new Slots(settings.Readers);
        Metrics = new RemoteLogMetrics(node, () => (_waitingReads, ReadSlots.Taken));
    }

    /// <summary>This broker.</summary>
    public int BrokerId { get; }

    /// <summary>Limits and times.</summary>
    public RemoteLogSettings Settings { get; }

    /// <summary>Where copies lie.</summary>
    public IRemoteStorageManager Storage { get; }

    /// <summary>What is known of copies.</summary>
    public RemoteLogMetadataManager Metadata { get; }

    /// <summary>The clock.</summary>
    public TimeProvider Time { get; }

    /// <summary>The log of the process.</summary>
    public ILogger Logger { get; }

    /// <summary>Counters.</summary>
    public RemoteLogMetrics Metrics { get; }

    /// <summary>Who may copy.</summary>
    public Slots CopySlots { get; }

    /// <summary>Who may delete.</summary>
    public Slots ExpirationSlots { get; }

    /// <summary>Who may read.</summary>
    public Slots ReadSlots { get; }

    /// <summary>Bytes that may be copied.</summary>
    public RateQuota CopyQuota { get; } = new(double.MaxValue);

    /// <summary>Bytes that may be read.</summary>
    public RateQuota FetchQuota { get; } = new(double.MaxValue);

    /// <summary>Returns false while the retention configs may be outdated.</summary>
    public Func<Task<bool>> MayExpireAsync { get; init; } = static () => Task.FromResult(true);

    /// <summary>Makes ids of copies.</summary>
    public Func<Uuid> NewId { get; init; } = Uuid.Random;

    /// <summary>The time, in ms since 1970, for what goes by timestamps.</summary>
    public long NowMs => Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The time by which reads wait and quotas count, in ms; see <see cref="SteadyClock"/>.</summary>
    public long SteadyMs => Time.SteadyMs();

    /// <summary>A read begins to wait, or stops.</summary>
    public int CountWaitingReads(int change) => Interlocked.Add(ref _waitingReads, change);

    /// <inheritdoc/>
    public void Dispose()
    {
        Metrics.Dispose();
        CopySlots.Dispose();
        ExpirationSlots.Dispose();
        ReadSlots.Dispose();
    }
}
