using System.Runtime.CompilerServices;
using System.Runtime.Versioning;
using System.Threading.Tasks.Sources;

namespace Platform.Broker.Network.Sockets;

/// <summary>The receive that a socket waits for. Most requests begin with one, so it is reused and not an async method.</summary>
[SupportedOSPlatform("linux")]
internal sealed class PendingReceive : IValueTaskSource<int>
{
    private readonly SocketWatch _watch;
    private readonly Func<Memory<byte>, int?> _tryReceive;
    private readonly Action _onReadable;
    private ManualResetValueTaskSourceCore<int> _result;
    private ValueTaskAwaiter _readable;
    private Memory<byte> _buffer;

    /// <param name="watch">Reports that the socket is readable.</param>
    /// <param name="tryReceive">Returns the number of bytes, or null if there are none after all.</param>
    public PendingReceive(SocketWatch watch, Func<Memory<byte>, int?> tryReceive)
    {
        _watch = watch;
        _tryReceive = tryReceive;
        _onReadable = () => Continue(isReadable: true);
    }

    /// <summary>Receives when the poller reports the socket. The previous receive must have completed.</summary>
    public ValueTask<int> Begin(Memory<byte> buffer)
    {
        _result.Reset();
        _buffer = buffer;
        var receive = new ValueTask<int>(this, _result.Version);
        Continue(isReadable: false);
        return receive;
    }

    public int GetResult(short token) => _result.GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => _result.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _result.OnCompleted(continuation, state, token, flags);

    private void Continue(bool isReadable)
    {
        int? count;
        try
        {
            count = ReceiveOrWait(isReadable);
        }
        catch (Exception error)
        {
            _buffer = default;
            _result.SetException(error);
            return;
        }
        if (count is null)
            return;
        // An idle connection must not keep the frame of its last request alive.
        _buffer = default;
        _result.SetResult(count.Value);
    }

    // Returns null if it waits. Another thread may then continue at any time.
    private int? ReceiveOrWait(bool isReadable)
    {
        while (true)
        {
            if (isReadable)
            {
                _readable.GetResult();
                if (_tryReceive(_buffer) is { } count)
                    return count;
            }
            var wait = _watch.WaitAsync(Readiness.Readable);
            _readable = wait.GetAwaiter();
            isReadable = _readable.IsCompleted;
            if (isReadable)
                continue;
            _readable.UnsafeOnCompleted(_onReadable);
            return null;
        }
    }
}
