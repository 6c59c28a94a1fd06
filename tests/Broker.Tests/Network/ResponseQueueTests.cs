using Platform.Broker.Network;

namespace Platform.Broker.Tests.Network;

public sealed class ResponseQueueTests
{
    [Fact]
    public async Task After_a_failed_send_the_connection_is_closed_and_nothing_more_is_sent()
    {
        var sends = 0;
        var closed = new TaskCompletionSource();
        var queue = new ResponseQueue(maxInFlight: 4, Send, () => closed.TrySetResult());

        await queue.EnqueueAsync(new(new ProtocolWriter()));
        await closed.Task;
        await queue.EnqueueAsync(new(new ProtocolWriter()));
        queue.Complete();

        await Assert.ThrowsAsync<EndOfStreamException>(() => queue.Completion);
        Assert.Equal(1, sends);
        Assert.False(queue.IsIdle);

        ValueTask Send(ProtocolWriter response)
        {
            sends++;
            throw new EndOfStreamException("the file was truncated");
        }
    }

    [Theory]
    [InlineData(true, 100)]
    [InlineData(false, 16)]
    public async Task Only_small_produce_requests_wait_by_the_hundred(bool isSmallProduce, int expected)
    {
        var replicated = new TaskCompletionSource<ProtocolWriter?>();
        var queue = new ResponseQueue(maxInFlight: 100, static _ => ValueTask.CompletedTask, static () => { });

        var accepted = 0;
        Task enqueued;
        while ((enqueued = queue.EnqueueAsync(new(replicated.Task), isSmallProduce).AsTask()).IsCompleted)
            accepted++;
        replicated.SetResult(null);

        await enqueued;
        Assert.Equal(expected, accepted);
    }

    [Fact]
    public async Task Small_responses_that_are_ready_together_leave_in_one_send_and_in_order()
    {
        var sends = new List<string>();
        var first = new TaskCompletionSource<ProtocolWriter?>();
        var queue = new ResponseQueue(maxInFlight: 4, Send, static () => { });
        await queue.EnqueueAsync(new(first.Task));
        await queue.EnqueueAsync(new(ResponseOf(2)));
        await queue.EnqueueAsync(new(ResponseOf(3)));

        first.SetResult(ResponseOf(1));
        queue.Complete();
        await queue.Completion;

        Assert.Equal(["010203"], sends);
        Assert.True(queue.IsIdle);

        ValueTask Send(ProtocolWriter response)
        {
            sends.Add(Convert.ToHexString(response.Written.Span));
            return ValueTask.CompletedTask;
        }
    }

    private static ProtocolWriter ResponseOf(byte content)
    {
        var response = new ProtocolWriter();
        response.WriteRaw([content]);
        return response;
    }
}
