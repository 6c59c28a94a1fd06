using Platform.Storage.FileSystem;
using Platform.Storage.Segments;

namespace Platform.Broker.Disks;

/// <summary>A partition's queues for the threads of its log directory. Most partitions never need them.</summary>
internal sealed class PartitionIo(DirectoryIo directory) : IReadScheduler
{
    private volatile DirectoryIo _directory = directory;
    private WorkQueue? _appends;
    private WorkQueue? _coordinator;
    private WorkQueue? _reads;
    private int _isCheckWaiting;

    /// <summary>Changes when the partition moves to another log directory.</summary>
    public DirectoryIo Directory
    {
        get => _directory;
        set => _directory = value;
    }

    /// <inheritdoc/>
    public DiskActivity? Activity => Directory.Directory.Activity;

    public bool IsSlow => Directory.IsSlow;

    /// <summary>True while a direct append would block, or would overtake a queued one.</summary>
    public bool MustQueueAppends => IsSlow || _appends is { IsIdle: false };

    /// <summary>The same for the operations of the partition's coordinator.</summary>
    public bool MustQueueCoordinator => IsSlow || NodeWideScope.IsActive || _coordinator is { IsIdle: false };

    /// <summary>Runs the appends of producers, one at a time.</summary>
    public WorkQueue Appends => _appends ?? LazyInitializer.EnsureInitialized(ref _appends, NewWriteQueue);

    /// <summary>Runs the operations of the partition's coordinator, one at a time.</summary>
    public WorkQueue Coordinator => _coordinator ?? LazyInitializer.EnsureInitialized(ref _coordinator, NewWriteQueue);

    /// <inheritdoc/>
    public void Queue(Action read) => (_reads ?? LazyInitializer.EnsureInitialized(ref _reads, NewReadQueue)).Queue(read);

    /// <summary>Queues the check of the waiting fetches. One that has not started yet also covers this change.</summary>
    public void QueueCheck(Action check)
    {
        if (Interlocked.Exchange(ref _isCheckWaiting, 1) == 1)
            return;
        Queue(() =>
        {
            Interlocked.Exchange(ref _isCheckWaiting, 0);
            check();
        });
    }

    /// <summary>Continues on a thread that may block in a read of this partition.</summary>
    public ThreadSwitch ToReadThread() => new(Queue);

    /// <summary>While the disk is slow, continues in the queue of the appends, behind those that wait.</summary>
    public ThreadSwitch ToAppendThreadIfSlow() => new(MustQueueAppends ? Appends.Queue : null);

    /// <summary>While the disk is slow, continues in the queue of the partition's coordinator.</summary>
    public ThreadSwitch ToCoordinatorThreadIfSlow() => new(MustQueueCoordinator ? Coordinator.Queue : null);

    /// <summary>Runs the queued appends of a partition that is no longer led here, so that they are rejected without the disk.</summary>
    public void DrainAppends() => _appends?.Drain();

    private WorkQueue NewWriteQueue() => new(() => Directory.Writes, static () => 1);

    // One slow partition leaves a thread to the others.
    private WorkQueue NewReadQueue() => new(() => Directory.Reads, () => Math.Max(1, Directory.Reads.MaxThreads - 1));
}
