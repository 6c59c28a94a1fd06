using System.Buffers;
using Platform.Storage;

namespace Platform.Broker.Network;

/// <summary>Owns a request's buffer and its reserved memory. The first disposal releases both, from any thread.</summary>
internal sealed class RequestFrame : IDisposable
{
    private readonly RequestMemoryPool _pool;
    private readonly int _length;
    private byte[]? _buffer;
    private bool _hasDiskShare;
    private bool _isReusePrevented;

    /// <summary>Takes over a reservation of <paramref name="length"/> bytes, even if the allocation fails.</summary>
    public RequestFrame(RequestMemoryPool pool, int length, int readAheadBytes, bool hasDiskShare = false)
    {
        _hasDiskShare = hasDiskShare;
        _pool = pool;
        _length = length;
        try
        {
            var size = length + readAheadBytes;
            _buffer = IsReused ? ArrayPool<byte>.Shared.Rent(size) : GC.AllocateUninitializedArray<byte>(size);
        }
        catch
        {
            Release();
            throw;
        }
    }

    public byte[] Buffer => _buffer ?? throw new ObjectDisposedException(nameof(RequestFrame));

    private bool IsReused => !_isReusePrevented && _length <= MemoryLimit.OfProcess.PooledBuffer;

    /// <summary>Counts the request in <see cref="RequestMemoryPool.DiskShare"/>.</summary>
    public void HoldForDisk()
    {
        if (!_hasDiskShare)
            _pool.DiskShare.Overdraw(_length);
        _hasDiskShare = true;
    }

    /// <summary>A blocked write may still read the buffer after the disposal.</summary>
    public void PreventReuse() => _isReusePrevented = true;

    /// <inheritdoc/>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _buffer, null) is not { } buffer)
            return;
        if (IsReused)
            ArrayPool<byte>.Shared.Return(buffer);
        Release();
    }

    private void Release()
    {
        if (_hasDiskShare)
            _pool.DiskShare.Release(_length);
        _pool.Release(_length);
    }
}
