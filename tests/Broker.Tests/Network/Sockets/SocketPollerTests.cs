using System.Runtime.Versioning;
using Platform.Broker.Network.Sockets;

namespace Platform.Broker.Tests.Network.Sockets;

/// <summary>Connections share few threads, and none keeps the others from them.</summary>
[SupportedOSPlatform("linux")]
public sealed class SocketPollerTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact, Requires(Need.Linux)]
    public async Task While_all_threads_are_stuck_others_are_served_and_the_extra_threads_end_later()
    {
        var poller = OneThread();
        using SocketPair first = Connect(poller), second = Connect(poller), other = Connect(poller);
        using ManualResetEventSlim disk = new();
        using SemaphoreSlim stuck = new(0);
        foreach (var pair in new[] { first, second })
        {
            _ = OnByteAsync(pair, () => (stuck.Release(), disk.Wait(Patience)));
            pair.Client.Send([1]);
            Assert.True(await stuck.WaitAsync(Patience));
        }

        await PingAsync(other).WaitAsync(Patience / 2);
        Assert.True(poller.Threads >= 3);
        disk.Set();

        using var timeout = new CancellationTokenSource(Patience);
        while (poller.Threads > 1)
            await PingAsync(other).WaitAsync(timeout.Token);
    }

    [Fact, Requires(Need.Linux)]
    public async Task A_client_that_always_has_more_lets_others_have_their_turn()
    {
        const int requests = 1_000;
        var poller = OneThread();
        using SocketPair busy = Connect(poller), other = Connect(poller);
        var served = 0;
        var servedBeforeOther = OnByteAsync(other, () => Volatile.Read(ref served));
        var serving = ServeBusyAsync();

        busy.Client.Send(new byte[requests]);

        Assert.InRange(await servedBeforeOther, 1, requests - 1);
        await serving;

        async Task ServeBusyAsync()
        {
            while (served < requests)
            {
                await busy.Server.ReceiveAsync(new byte[1]);
                if (Interlocked.Increment(ref served) == 1)
                    other.Client.Send([1]);
            }
        }
    }

    [Fact, Requires(Need.Linux)]
    public async Task A_receive_waits_for_its_wakeup_bytes_unless_it_is_woken_early()
    {
        using var pair = Connect(OneThread());
        pair.Server.WakeupBytes = 100;
        var receiving = pair.Server.ReceiveAsync(new byte[100]).AsTask();
        Assert.False(pair.Server.TryWakeEarly());

        pair.Client.Send(new byte[10]);
        await Eventually.TrueAsync(() => pair.Server.HasUnreadBytes);

        Assert.False(receiving.IsCompleted);
        Assert.True(pair.Server.TryWakeEarly());
        Assert.Equal(10, await receiving.WaitAsync(Patience));
    }

    // As in a broker, whatever waits goes on in the poller's thread and not in one of the test framework.
    private static SocketPoller OneThread()
    {
        SynchronizationContext.SetSynchronizationContext(null);
        return new SocketPoller(usualThreads: 1);
    }

    private static SocketPair Connect(SocketPoller poller) => SocketPair.Connect(socket => new PolledSocket(socket, poller));

    private static async Task<T> OnByteAsync<T>(SocketPair pair, Func<T> handle)
    {
        await pair.Server.ReceiveAsync(new byte[2]);
        return handle();
    }

    private static async Task PingAsync(SocketPair pair)
    {
        var receiving = pair.Server.ReceiveAsync(new byte[2]);
        pair.Client.Send([1]);
        await receiving;
    }
}
