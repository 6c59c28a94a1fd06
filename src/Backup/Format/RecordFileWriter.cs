using System.IO.Hashing;
using Platform.Backup.Stores;

namespace Platform.Backup.Format;

/// <summary>Writes one record file and computes its checksum.</summary>
internal sealed class RecordFileWriter(IBackupStore store, string name) : IDisposable
{
    private readonly IPendingFile _file = store.Create(name);
    private readonly XxHash3 _hash = new();

    public long Bytes { get; private set; }

    public void Write(ReadOnlySpan<byte> batches)
    {
        _hash.Append(batches);
        _file.Write(batches);
        Bytes += batches.Length;
    }

    public async Task<RecordFile> CommitAsync(long endOffset, CancellationToken cancellation)
    {
        await _file.CommitAsync(cancellation);
        return new RecordFile(name, endOffset, Bytes, Convert.ToHexStringLower(_hash.GetCurrentHash()));
    }

    public void Dispose() => _file.Dispose();
}
