using System.Collections.Concurrent;
using Platform.Broker.Disks;

namespace Platform.Broker.Tests.Disks;

public sealed class WorkQueueTests : IDisposable
{
    private readonly TaskCompletionSource _recovered = new();
    private readonly ConcurrentQueue<int> _done = new();
    private readonly WorkerPool _threads;
    private volatile int _maxThreads = 2;

    public WorkQueueTests() => _threads = new WorkerPool("test", () => _maxThreads, TimeProvider.System);

    public void Dispose() => _recovered.TrySetResult();

    [Fact]
    public async Task The_appends_of_a_partition_keep_their_order()
    {
        var queue = NewQueue();

        foreach (var number in Enumerable.Range(0, 1_000))
            queue.Queue(() => _done.Enqueue(number));

        await Eventually.TrueAsync(() => queue.IsIdle);
        Assert.Equal(Enumerable.Range(0, 1_000), _done);
    }

    [Fact]
    public async Task A_blocked_partition_leaves_the_other_threads_free()
    {
        var blocked = NewQueue();
        blocked.Queue(_recovered.Task.Wait);
        blocked.Queue(_recovered.Task.Wait);

        NewQueue().Queue(() => _done.Enqueue(1));

        await Eventually.TrueAsync(() => !_done.IsEmpty);
        Assert.False(blocked.CanStart);
    }

    [Fact]
    public async Task No_more_partitions_use_the_disk_than_there_are_threads()
    {
        for (var partition = 0; partition < 5; partition++)
            NewQueue().Queue(_recovered.Task.Wait);

        await Eventually.TrueAsync(() => _threads.Waiting == 3);
        Assert.Equal(2, _threads.BusyThreads);

        _maxThreads = 3;
        NewQueue().Queue(_recovered.Task.Wait);
        await Eventually.TrueAsync(() => _threads.BusyThreads == 3);
    }

    private WorkQueue NewQueue() => new(() => _threads, static () => 1);
}
