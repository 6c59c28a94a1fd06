using System.Buffers;

namespace Platform.Broker.Network.Sockets;

/// <summary>
/// Bytes that were received before the connection asked for them, so that one system call serves many small requests. The
/// buffer is rented only while it holds bytes. A connection that closes with some leaves it to the garbage collector.
/// </summary>
internal struct ReadAhead
{
    public const int Capacity = 16 * 1024;

    private byte[]? _buffer;
    private int _start;
    private int _end;

    public readonly bool IsEmpty => _buffer is null;

    /// <summary>The space for a receive. <see cref="Commit"/> must follow.</summary>
    public Span<byte> Begin() => (_buffer = ArrayPool<byte>.Shared.Rent(Capacity)).AsSpan(0, Capacity);

    public void Commit(int count)
    {
        _start = 0;
        _end = count;
        ReturnIfConsumed();
    }

    /// <summary>Moves as many bytes as fit, and returns their number.</summary>
    public int Take(Span<byte> destination)
    {
        var count = Math.Min(destination.Length, _end - _start);
        _buffer.AsSpan(_start, count).CopyTo(destination);
        _start += count;
        ReturnIfConsumed();
        return count;
    }

    private void ReturnIfConsumed()
    {
        if (_start < _end)
            return;
        ArrayPool<byte>.Shared.Return(_buffer!);
        _buffer = null;
    }
}
