using System.Net.Sockets;

namespace Platform.Broker.Network;

/// <content>
/// Ends a connection. When a handler disconnects a client, the earlier responses still leave, and records with
/// <c>acks=0</c> are still appended. Closing a socket with unread bytes would reset it and discard both.
/// </content>
internal sealed partial class KafkaConnection
{
    /// <summary>A client learns of a disconnect after this time, even if it keeps the socket's buffer filled.</summary>
    private const int MaxBacklogWaitMs = 1_000;

    /// <summary>The time for the client to close its end.</summary>
    private const int MaxCloseWaitMs = 30_000;

    private static readonly TimeSpan DisconnectCheckInterval = TimeSpan.FromMilliseconds(2);

    private DisconnectException? _disconnect;

    private ValueTask<ProtocolWriter?> Dispatch(RequestFrame frame, int length, bool isProduce)
    {
        if (Context.IsClosing && !isProduce)
            return default;
        try
        {
            return _dispatcher.DispatchAsync(frame.Buffer.AsMemory(0, length), Context, frame);
        }
        catch (DisconnectException disconnect)
        {
            _ = DisconnectAsync(disconnect);
            return default;
        }
    }

    private async ValueTask<ProtocolWriter?> DisposeAfterAsync(ValueTask<ProtocolWriter?> pending, RequestFrame frame)
    {
        try
        {
            return await pending;
        }
        catch (DisconnectException disconnect)
        {
            _ = DisconnectAsync(disconnect);
            return null;
        }
        finally
        {
            frame.Dispose();
        }
    }

    private async Task DisconnectAsync(DisconnectException cause)
    {
        if (Interlocked.CompareExchange(ref _disconnect, cause, null) is not null)
            return;
        Context.IsClosing = true;
        var earlier = Volatile.Read(ref _dispatched);
        var deadlineMs = _time.SteadyMs() + MaxBacklogWaitMs;
        try
        {
            while (Volatile.Read(ref _served) < earlier)
                await Task.Delay(DisconnectCheckInterval, _time, Context.Aborted);
            // The client's next connection would overtake unread records.
            var queued = _queue?.Added;
            while (_queue?.Finished < queued || (_socket.HasUnreadBytes && _time.SteadyMs() < deadlineMs))
                await Task.Delay(DisconnectCheckInterval, _time, Context.Aborted);
            _socket.ShutdownSend();
            await Task.Delay(TimeSpan.FromMilliseconds(MaxCloseWaitMs), _time, Context.Aborted);
            Abort();
        }
        catch (Exception error) when (error is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            // The client has closed its end, which ends the loop.
        }
    }

    private async Task CloseAsync()
    {
        await _closing.CancelAsync();
        _socket.Dispose();
        if (_queue is null)
            return;
        _queue.Complete();
        await _queue.Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
