using Platform.Storage.Checkpoints;
using Platform.Storage.FileSystem;

namespace Platform.Storage.Directories;

/// <summary>
/// Keeps a part of a disk free for metadata, commits, markers, replication, checkpoints and compaction. The disk is
/// full from when only the reserve is left until half a reserve more is free. Thread-safe.
/// </summary>
internal sealed class DiskReserve
{
    /// <summary>The most that is reserved: this share of the disk, so that small disks stay useful.</summary>
    internal const int LargestShare = 20;

    /// <summary>Space is scarce while less than this is free beyond the reserve.</summary>
    private const long ScarceBytes = 128L * 1024 * 1024;

    private const long LongestUnchecked = 1024 * 1024;

    /// <summary>Occupies a part of the reserve, because other programs can use all of the rest.</summary>
    private const string SpareFileName = ".spare";

    /// <summary>Enough for the snapshot of 5,000 producers.</summary>
    private const int MaxSpareBytes = 256 * 1024;

    private readonly IFileSystem _files;
    private readonly string _directory;
    private readonly long _bytes;
    private readonly long _checkEvery;
    private long _unchecked;
    private volatile bool _isScarce;
    private volatile bool _hasSpareFile;

    // The free space that ends the full state; 0 while the disk is not full.
    private long _resumeBytes;

    /// <summary>Reserves bytes of the disk that holds a directory.</summary>
    internal DiskReserve(IFileSystem files, string directory, long bytes)
    {
        (_files, _directory) = (files, directory);
        _bytes = Math.Min(bytes, files.TotalBytes(directory) / LargestShare);
        _checkEvery = Math.Min(LongestUnchecked, _bytes / 4);
        _unchecked = _checkEvery;
    }

    /// <summary>True while the records of producers are rejected, whatever their size.</summary>
    internal bool IsFull => Volatile.Read(ref _resumeBytes) > 0;

    /// <summary>True if the disk is full or may be soon.</summary>
    internal bool IsScarce => _isScarce;

    /// <summary>Asks for space for records. Replication may use half of the reserve.</summary>
    /// <exception cref="DiskFullException">The records must be rejected.</exception>
    internal void Claim(int count, bool isReplication)
    {
        if (!IsFull && Interlocked.Add(ref _unchecked, count) < _checkEvery)
            return;
        var available = Measure(count);
        if (isReplication ? available - count < _bytes / 2 : IsFull)
            throw Error(available);
    }

    /// <summary>Measures the free space, and returns the error for producers if the disk is full.</summary>
    internal DiskFullException? Check()
    {
        var available = Measure(count: 0);
        return IsFull ? Error(available) : null;
    }

    /// <summary>Writes the spare file if it is missing, and the reserve is free. One thread calls it at a time.</summary>
    /// <exception cref="IOException">The file could not be written.</exception>
    internal void KeepSpareFile()
    {
        if (_hasSpareFile || _files.AvailableBytes(_directory) < _bytes)
            return;
        var path = Path.Combine(_directory, SpareFileName);
        if (!_files.FileExists(path))
            AtomicFile.Write(_files, path, new byte[Math.Min(MaxSpareBytes, _bytes / 4)]);
        _hasSpareFile = true;
    }

    /// <summary>Deletes the spare file, for a small write that retention needs before it can free more.</summary>
    internal void ReleaseSpareFile()
    {
        _files.DeleteFile(Path.Combine(_directory, SpareFileName));
        _hasSpareFile = false;
    }

    private long Measure(int count)
    {
        // Read first, so that a measurement from before the disk filled cannot end the full state.
        var resumeBytes = Volatile.Read(ref _resumeBytes);
        Interlocked.Exchange(ref _unchecked, 0);
        var available = _files.AvailableBytes(_directory);
        _isScarce = available - count - ScarceBytes < _bytes;
        if (available - count < _bytes)
            Interlocked.CompareExchange(ref _resumeBytes, _bytes + Math.Max(_bytes / 2, count), 0);
        else if (available >= resumeBytes)
            Interlocked.CompareExchange(ref _resumeBytes, 0, resumeBytes);
        return available;
    }

    private DiskFullException Error(long available) =>
        new(_directory, available, _bytes, Volatile.Read(ref _resumeBytes));
}
