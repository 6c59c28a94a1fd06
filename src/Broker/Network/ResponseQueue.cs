using System.Threading.Channels;

namespace Platform.Broker.Network;

/// <summary>Sends the responses of one connection in the order of its requests while their handlers overlap.
/// Bounded: a client that pipelines more requests is read more slowly.</summary>
internal sealed class ResponseQueue
{
    /// <summary>The most responses that may wait, unless they belong to small produce requests. Any other can be large.</summary>
    private const int MaxLargeInFlight = 16;

    /// <summary>Responses that are ready together leave in one send, up to about this size.</summary>
    private const int MaxJoinedBytes = 8 * 1024;

    // An idle sender usually only begins to wait for the new response, which is not worth waking a thread.
    private readonly Channel<Task<ProtocolWriter?>> _pending = Channel.CreateUnbounded<Task<ProtocolWriter?>>(
        new UnboundedChannelOptions { SingleReader = true, SingleWriter = true, AllowSynchronousContinuations = true });

    private readonly int _maxInFlight;
    private readonly Func<ProtocolWriter, ValueTask> _send;
    private readonly Action _close;
    private readonly Task _sending;
    private volatile Exception? _failure;
    private TaskCompletionSource? _sent;
    private int _unsent;
    private long _added;
    private long _finished;

    /// <param name="maxInFlight">The most responses that may wait.</param>
    /// <param name="send">Sends one response.</param>
    /// <param name="close">Closes the connection after a response failed. The client would otherwise read the next response as the
    /// rest of the failed one, or wait forever.</param>
    public ResponseQueue(int maxInFlight, Func<ProtocolWriter, ValueTask> send, Action close)
    {
        _maxInFlight = maxInFlight;
        _send = send;
        _close = close;
        _sending = SendAllAsync();
    }

    /// <summary>True when every response so far has been sent, so that the next may be sent directly.</summary>
    public bool IsIdle => Volatile.Read(ref _unsent) == 0 && _failure is null;

    /// <summary>The value that <see cref="Finished"/> reaches when the responses so far have left.</summary>
    public long Added => Volatile.Read(ref _added);

    /// <summary>Grows with each response that has left the queue.</summary>
    public long Finished => Volatile.Read(ref _finished);

    /// <summary>The error of the first response that failed. No later response is sent.</summary>
    public Exception? Failure => _failure;

    /// <summary>Completes when the queue has stopped: after <see cref="Complete"/>, and with <see cref="Failure"/> if there is one.</summary>
    public Task Completion => _sending;

    /// <summary>Adds a response that may still be in the making; waits while the queue is full.</summary>
    public ValueTask EnqueueAsync(ValueTask<ProtocolWriter?> response, bool isSmallProduce = false)
    {
        Add(response);
        return WaitForRoomAsync(isSmallProduce);
    }

    /// <summary>Call <see cref="WaitForRoomAsync"/> before reading the next request.</summary>
    public void Add(ValueTask<ProtocolWriter?> response)
    {
        _added++;
        Interlocked.Increment(ref _unsent);
        _pending.Writer.TryWrite(response.AsTask());
    }

    public async ValueTask WaitForRoomAsync(bool isSmallProduce)
    {
        var limit = isSmallProduce ? _maxInFlight : Math.Min(_maxInFlight, MaxLargeInFlight);
        while (Volatile.Read(ref _unsent) > limit)
        {
            var sent = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Interlocked.Exchange(ref _sent, sent);
            // A response may have left before the sender could see that this waits.
            if (Volatile.Read(ref _unsent) > limit)
                await sent.Task;
        }
    }

    /// <summary>No more responses will come; those in the queue are still awaited, so that their buffers return.</summary>
    public void Complete() => _pending.Writer.TryComplete();

    private static bool IsSmall(ProtocolWriter response) => response is { Slices.Count: 0, Position: < MaxJoinedBytes };

    private async Task SendAllAsync()
    {
        while (await _pending.Reader.WaitToReadAsync() && _pending.Reader.TryRead(out var pending))
        {
            var count = 1;
            try
            {
                using var response = await pending;
                if (response is not null && IsSmall(response) && Volatile.Read(ref _unsent) > 1)
                {
                    // One fetch of a follower usually completes many produce requests.
                    await TurnQueue.AfterQueuedAsync();
                    count += AppendReady(response);
                }
                if (response is not null && _failure is null)
                    await _send(response);
            }
            catch (Exception error)
            {
                // The rest is still awaited: handlers own frames that must not be given back under their feet.
                _failure ??= error;
                _close();
            }
            _finished += count;
            Interlocked.Add(ref _unsent, -count);
            Interlocked.Exchange(ref _sent, null)?.SetResult();
        }
        if (_failure is { } failure)
            throw failure;
    }

    // Returns how many responses it has taken from the queue.
    private int AppendReady(ProtocolWriter first)
    {
        var count = 0;
        while (IsSmall(first) && _pending.Reader.TryPeek(out var next) && next is { IsCompletedSuccessfully: true, Result: { } ready } && IsSmall(ready))
        {
            _pending.Reader.TryRead(out _);
            first.WriteRaw(ready.Written.Span);
            ready.Dispose();
            count++;
        }
        return count;
    }
}
