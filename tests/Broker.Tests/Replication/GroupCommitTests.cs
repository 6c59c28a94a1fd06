using System.Collections.Concurrent;
using Platform.Broker.Disks;
using Platform.Broker.Replication;

namespace Platform.Broker.Tests.Replication;

public sealed class GroupCommitTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private readonly WorkerPool _threads = new("test", maxThreads: () => 2, TimeProvider.System);

    [Fact]
    public async Task Busy_partitions_take_turns_on_a_bounded_number_of_dedicated_threads()
    {
        var threads = new ConcurrentDictionary<Thread, bool>();
        var flushed = new ConcurrentDictionary<int, bool>();
        var partitions = new GroupCommit[10];
        foreach (var index in Enumerable.Range(0, partitions.Length))
        {
            partitions[index] = new GroupCommit(() => Flush(index), () => _threads);
            partitions[index].Request();
        }

        await Eventually.TrueAsync(() => flushed.Count == partitions.Length);

        Assert.Equal([false, false], threads.Values);

        void Flush(int index)
        {
            threads[Thread.CurrentThread] = Thread.CurrentThread.IsThreadPoolThread;
            SpinWait.SpinUntil(() => threads.Count > 1, Patience);
            flushed[index] = true;
            if (flushed.Count < partitions.Length)
                partitions[index].Request();
        }
    }

    [Fact]
    public void Requests_during_a_flush_share_the_next_one()
    {
        using var entered = new SemaphoreSlim(0);
        using var leave = new SemaphoreSlim(0);
        var flushes = 0;
        var commits = new GroupCommit(() =>
        {
            Interlocked.Increment(ref flushes);
            entered.Release();
            Assert.True(leave.Wait(Patience));
        }, () => _threads);

        commits.Request();
        Assert.True(entered.Wait(Patience));
        for (var i = 0; i < 100; i++)
            commits.Request();
        leave.Release();
        Assert.True(entered.Wait(Patience));
        commits.Request();
        leave.Release(2);
        Assert.True(entered.Wait(Patience));

        // The first, one for the hundred, and one for the last request.
        Assert.Equal(3, Volatile.Read(ref flushes));
    }

    [Fact]
    public void A_request_is_always_followed_by_a_flush_that_began_after_it()
    {
        var (appended, flushed) = (0L, 0L);
        var commits = new GroupCommit(() => Volatile.Write(ref flushed, Volatile.Read(ref appended)), () => _threads);

        Parallel.For(0, 8, _ =>
        {
            for (var i = 0; i < 2000; i++)
            {
                var mine = Interlocked.Increment(ref appended);
                commits.Request();
                Assert.True(SpinWait.SpinUntil(() => Volatile.Read(ref flushed) >= mine, Patience));
            }
        });
    }
}
