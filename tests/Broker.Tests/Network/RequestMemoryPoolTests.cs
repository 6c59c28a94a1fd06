using Platform.Broker.Network;

namespace Platform.Broker.Tests.Network;

public sealed class RequestMemoryPoolTests
{
    private readonly RequestMemoryPool _pool = new("test", capacityBytes: 1000);

    [Fact]
    public async Task A_smaller_request_does_not_overtake_one_that_waits()
    {
        Assert.True(_pool.TryReserve(500));
        var waiting = _pool.ReserveAsync(600, CancellationToken.None);
        Assert.False(_pool.TryReserve(1));

        _pool.Release(500);

        await waiting;
        Assert.Equal((600, 0), (_pool.UsedBytes, _pool.Waiting));
    }

    [Fact]
    public async Task A_canceled_request_reserves_nothing_and_lets_the_next_one_in()
    {
        Assert.True(_pool.TryReserve(500));
        using var closing = new CancellationTokenSource();
        var canceled = _pool.ReserveAsync(900, closing.Token);
        var next = _pool.ReserveAsync(100, CancellationToken.None);

        await closing.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
        await next;
        Assert.Equal((600, 0), (_pool.UsedBytes, _pool.Waiting));
    }

    [Fact]
    public async Task Concurrent_requests_stay_within_the_capacity_and_are_all_granted()
    {
        var connections = Enumerable.Range(1, 8).Select(number => Task.Run(async () =>
        {
            var bytes = 100 * number;
            for (var request = 0; request < 2000; request++)
            {
                if (!_pool.TryReserve(bytes))
                    await _pool.ReserveAsync(bytes, CancellationToken.None);
                using var frame = new RequestFrame(_pool, bytes, readAheadBytes: 0);
                Assert.InRange(_pool.UsedBytes, bytes, _pool.CapacityBytes);
                await Task.Yield();
                frame.Dispose();
            }
        }));

        await Task.WhenAll(connections).WaitAsync(Eventually.Timeout);

        Assert.Equal((0, 0), (_pool.UsedBytes, _pool.Waiting));
    }
}
