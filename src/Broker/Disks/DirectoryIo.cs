using Platform.Cluster.Replication;
using Platform.Storage.Directories;

namespace Platform.Broker.Disks;

/// <summary>The threads and the health of one log directory (ADR 35). Reads, writes and flushes do not wait for each other.</summary>
internal sealed class DirectoryIo(LogDirectory directory, Func<int> ioThreads, TimeProvider time)
{
    // File systems combine concurrent flushes into one journal commit, so many at once cost little more than one.
    private const int MaxFlushes = 64;

    private volatile DiskHealth _health;
    private volatile DiskHealth _ownHealth;
    private volatile bool _isHandedOver;

    public LogDirectory Directory => directory;

    public WorkerPool Reads { get; } = new("disk reads", ioThreads, time);

    public WorkerPool Writes { get; } = new("disk writes", ioThreads, time);

    public WorkerPool Flushes { get; } = new("flush", static () => MaxFlushes, time);

    /// <summary>True while reads and writes must run on this directory's threads.</summary>
    public bool IsSlow => directory.Activity is { IsSlow: true };

    /// <summary>The health of this directory, or that of the metadata log's if it is worse. A broker that cannot apply metadata
    /// can neither lead nor follow.</summary>
    public DiskHealth Health
    {
        get => _health;
        set => _health = value;
    }

    /// <summary>True from a stall until the end of the recovery.</summary>
    public bool HasStalled => Health is DiskHealth.Stalled or DiskHealth.Recovering;

    /// <summary>True while other replicas should lead the partitions of this directory.</summary>
    public bool IsUnfitToLead => HasStalled || directory.IsFull;

    /// <summary>The health of this directory alone, for logs and metrics.</summary>
    public DiskHealth OwnHealth
    {
        get => _ownHealth;
        set => _ownHealth = value;
    }

    /// <summary>Like <see cref="HasStalled"/>, for this directory alone.</summary>
    public bool HasStalledItself => OwnHealth is DiskHealth.Stalled or DiskHealth.Recovering;

    /// <summary>True while the controller has moved leaderships away, and this broker has not applied that metadata.</summary>
    public bool IsHandedOver
    {
        get => _isHandedOver;
        set => _isHandedOver = value;
    }
}
