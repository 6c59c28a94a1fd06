using System.Buffers;
using Platform.Broker.Network.Sockets;

namespace Platform.Broker.Security.Authentication;

/// <summary>
/// Lies between TLS and a socket. It receives and sends much at once, since TLS itself does it by a few kilobytes. And while a client shakes hands it
/// works in turns: a thousand that come back at once would else take the processors from those who are connected. Whoever waits for its client
/// holds no turn, and no buffer.
/// </summary>
/// <param name="socket">The connection.</param>
/// <param name="patience">Time that the client may take, in all, for its part of the handshake.</param>
/// <param name="time">The clock.</param>
internal sealed class TlsSocketStream(ClientSocket socket, TimeSpan patience, TimeProvider time) : Stream
{
    private const int ReceiveBytes = 128 * 1024;
    private const int SendBytes = 256 * 1024;

    // One record at most, with what TLS adds: what is longer is a part of something longer, whose writer flushes in the end.
    private const int WholeBytes = 17 * 1024;
    private static readonly SemaphoreSlim Turns = new(Math.Max(1, Environment.ProcessorCount / 2));

    private byte[]? _received;
    private int _start;
    private int _end;
    private TlsRecordPosition _record;
    private byte[]? _held;
    private int _heldBytes;
    private TimeSpan _patience = patience;
    private bool _isShaking = true;
    private bool _hasTurn;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>The handshake has ended well; from now on nothing waits for a turn.</summary>
    public void EndHandshake()
    {
        _isShaking = false;
        GiveTurn();
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_received is not null)
            return new(TakeReceived(buffer.Span));
        if (_isShaking)
            return ReadInTurnAsync(buffer, cancellationToken);
        // Java clients send two TLS records for each partition of a request, and each would wake a thread. Ciphertext
        // is never shorter than its plaintext, so these bytes are certain to come.
        var certainBytes = socket.MissingRequestBytes - _record.IncompleteBytes;
        socket.WakeupBytes = Math.Clamp(certainBytes ?? 1, 1, ReceiveBytes);
        // TLS first reads zero bytes, to wait without a buffer.
        return buffer.Length == 0 ? socket.ReceiveAsync(buffer) : ReceiveAsync(buffer);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        buffer.Length <= WholeBytes && _held is null ? socket.SendAsync(buffer) : HoldAsync(buffer);

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => socket.SendAsync(buffer.AsMemory(offset, count)).AsTask().GetAwaiter().GetResult();

    public override void Flush() => throw new NotSupportedException();

    public override Task FlushAsync(CancellationToken cancellationToken) =>
        _held is null ? Task.CompletedTask : SendHeldAsync().AsTask();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            GiveTurn();
            socket.Dispose();
        }
        base.Dispose(disposing);
    }

    private async ValueTask<int> ReceiveAsync(Memory<byte> buffer)
    {
        var received = ArrayPool<byte>.Shared.Rent(ReceiveBytes);
        // A buffer that a failed call may still write to is left to the collector.
        _end = await socket.ReceiveAsync(received);
        _record.Advance(received.AsSpan(0, _end));
        (_received, _start) = (received, 0);
        return TakeReceived(buffer.Span);
    }

    private int TakeReceived(Span<byte> buffer)
    {
        var count = Math.Min(buffer.Length, _end - _start);
        _received.AsSpan(_start, count).CopyTo(buffer);
        _start += count;
        if (_start == _end)
        {
            ArrayPool<byte>.Shared.Return(_received!);
            _received = null;
        }
        return count;
    }

    private async ValueTask HoldAsync(ReadOnlyMemory<byte> buffer)
    {
        if (_heldBytes + buffer.Length > SendBytes)
            await SendHeldAsync();
        _held ??= ArrayPool<byte>.Shared.Rent(SendBytes);
        buffer.CopyTo(_held.AsMemory(_heldBytes));
        _heldBytes += buffer.Length;
    }

    private async ValueTask SendHeldAsync()
    {
        var (held, count) = (_held!, _heldBytes);
        (_held, _heldBytes) = (null, 0);
        // A buffer that a failed call may still read from is left to the collector.
        await socket.SendAsync(held.AsMemory(0, count));
        ArrayPool<byte>.Shared.Return(held);
    }

    private async ValueTask<int> ReadInTurnAsync(Memory<byte> buffer, CancellationToken cancellation)
    {
        GiveTurn();
        var count = await ReadPatientlyAsync(buffer);
        _record.Advance(buffer.Span[..count]);
        // Keys are worked out by the thread pool, not by a thread that serves requests.
        await Turns.WaitAsync(cancellation).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        _hasTurn = true;
        return count;
    }

    private async ValueTask<int> ReadPatientlyAsync(Memory<byte> buffer)
    {
        var since = time.GetTimestamp();
        using var late = new CancellationTokenSource(_patience, time);
        using var closing = late.Token.Register(socket.Dispose);
        var count = await socket.ReceiveAsync(buffer);
        _patience = TimeSpan.FromTicks(Math.Max(1, (_patience - time.GetElapsedTime(since)).Ticks));
        return count;
    }

    private void GiveTurn()
    {
        if (!_hasTurn)
            return;
        _hasTurn = false;
        Turns.Release();
    }
}
