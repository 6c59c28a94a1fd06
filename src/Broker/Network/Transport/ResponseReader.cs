using Platform.Storage.Segments;

namespace Platform.Broker.Network.Transport;

/// <summary>Reads a response in pieces, as the one run of bytes that its client sees, whether they lie in memory or in files.</summary>
internal sealed class ResponseReader(ProtocolWriter response)
{
    private readonly IReadOnlyList<ProtocolWriter.SlicePlace> _slices = response.Slices;
    private int _written;
    private int _slice;
    private int _ofSlice;

    /// <summary>Fills the buffer as far as there are bytes, and tells how many came. Slow disks are read on their own threads.</summary>
    public async ValueTask<int> ReadAsync(Memory<byte> buffer)
    {
        var filled = 0;
        while (filled < buffer.Length && (_written < response.Position || _slice < _slices.Count))
        {
            var end = _slice < _slices.Count ? _slices[_slice].Position : response.Position;
            if (_written < end)
            {
                filled += ReadWritten(buffer.Span[filled..], end);
                continue;
            }
            if (_slices[_slice].Slice is FileRecordsSlice { IsOnSlowDisk: true, IsCached: false } slow)
                await new ThreadSwitch(slow.Scheduler!.Queue);
            filled += ReadSlice(buffer.Span[filled..]);
        }
        return filled;
    }

    private int ReadWritten(Span<byte> buffer, int end)
    {
        var count = Math.Min(buffer.Length, end - _written);
        response.Written.Span.Slice(_written, count).CopyTo(buffer);
        _written += count;
        return count;
    }

    private int ReadSlice(Span<byte> buffer)
    {
        var slice = (FileRecordsSlice)_slices[_slice].Slice;
        var count = Math.Min(buffer.Length, slice.SizeInBytes - _ofSlice);
        slice.CopyTo(buffer[..count], _ofSlice);
        _ofSlice += count;
        if (_ofSlice == slice.SizeInBytes)
            (_slice, _ofSlice) = (_slice + 1, 0);
        return count;
    }
}
