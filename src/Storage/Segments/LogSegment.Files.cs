using Platform.Storage.FileSystem;

namespace Platform.Storage.Segments;

/// <content>The files of a segment: closing, flushing, renaming.</content>
internal sealed partial class LogSegment
{
    /// <summary>No more is appended: writes the time index's last entry, and gives unused disk blocks and the indexes' descriptors
    /// back.</summary>
    internal void Seal()
    {
        _sealed = true;
        if (!_changed)
            return;
        if (MaxTimestamp.Timestamp >= 0)
            _timeIndex.MaybeAppend(MaxTimestamp.Timestamp, MaxTimestamp.Offset);
        _offsetIndex.File.WriteOut();
        _timeIndex.File.WriteOut();
        AbortedTransactions.WriteOut();
        if (_reserved > _size)
            _file.SetLength(_size);
        _reserved = _size;
        _changed = false;
        CloseIndexes();
    }

    /// <summary>What was appended since this was called last; null while it is less than a chunk.</summary>
    internal SegmentChunk? TakeWritten(int chunkBytes)
    {
        var from = Math.Min(_writtenOut, _size);        // the log may have been cut
        if (_size - from < chunkBytes)
            return null;
        _writtenOut = _size;
        return new SegmentChunk(_file, from, _size - from);
    }

    /// <summary>Makes the log survive a power cut. The indexes of the newest segment follow now and then only: recovery
    /// finds out how much of them is right.</summary>
    internal void Flush(bool withIndexes = false)
    {
        if (!_flushed)
            FlushRecords();
        var entriesMin = _sealed || withIndexes ? 1 : IndexFlushEntries;
        _offsetIndex.File.Flush(entriesMin);
        _timeIndex.File.Flush(entriesMin);
        // Always: recovery looks for aborted transactions behind the recovery point only.
        AbortedTransactions.Flush();
        if (_sealed)
            CloseIndexes();
    }

    /// <summary>Like <see cref="Flush"/>, but needs no free space: a former leader truncates on a full disk.</summary>
    internal void FlushTruncation()
    {
        if (!_flushed)
            FlushRecords();
        try
        {
            AbortedTransactions.Flush();
            Flush();
        }
        catch (DiskFullException)
        {
            // Only new index entries need space. The next flush writes them, or recovery rebuilds them.
        }
    }

    private void FlushRecords()
    {
        // Set first, so that an append during the flush asks for another one.
        _flushed = true;
        try
        {
            _file.Flush();
        }
        catch (IOException)
        {
            _flushed = false;
            throw;
        }
    }

    /// <summary>True when the indexes wait for a flush.</summary>
    internal bool HasUnflushedIndexes => _offsetIndex.File.IsUnflushed || _timeIndex.File.IsUnflushed ||
        AbortedTransactions.IsUnflushed;

    /// <summary>Takes the segment out of the log's directory under another name; returns the files to delete.</summary>
    internal IReadOnlyList<string> MarkDeleted()
    {
        _file.MarkDeleted();
        AbortedTransactions.MarkDeleted();
        return Rename(_suffix + LogFileNames.Deleted);
    }

    /// <summary>Deletes the files that still have their own names, the log first.</summary>
    internal void DeleteUnrenamedFiles()
    {
        _file.MarkDeleted();
        AbortedTransactions.MarkDeleted();
        _files.DeleteFile(PathOf(LogFileNames.Log, "").ToString());
        foreach (var kind in LogFileNames.SegmentKinds)
            _files.DeleteFile(PathOf(kind, "").ToString());
    }

    /// <summary>Gives all files of the segment another suffix behind their own; returns their new paths. Readers that
    /// hold the segment go on.</summary>
    internal IReadOnlyList<string> Rename(string suffix)
    {
        var renamed = new List<string>();
        // What is deleted vanishes first, and what is put in place comes last: a log that is there has all its indexes.
        if (suffix.EndsWith(LogFileNames.Deleted, StringComparison.Ordinal))
            _file.Rename(PathOf(LogFileNames.Log, suffix), renamed);
        _offsetIndex.File.Rename(PathOf(LogFileNames.OffsetIndex, suffix), renamed);
        _timeIndex.File.Rename(PathOf(LogFileNames.TimeIndex, suffix), renamed);
        AbortedTransactions.Rename(PathOf(LogFileNames.TransactionIndex, suffix), renamed);
        if (!suffix.EndsWith(LogFileNames.Deleted, StringComparison.Ordinal))
            _file.Rename(PathOf(LogFileNames.Log, suffix), renamed);
        _suffix = suffix;
        return renamed;
    }

    private SegmentPath PathOf(string kind, string suffix) => new(_directory, BaseOffset, kind + suffix);

    /// <summary>Gives descriptors back until the next use. Only while nobody can be reading: at start.</summary>
    internal void CloseUntilUsed()
    {
        _offsetIndex.File.Close();
        _timeIndex.File.Close();
        _file.CloseUntilUsed();
    }

    /// <summary>The log lets go; descriptors are closed as soon as no reader is in flight.</summary>
    internal void Release() => _file.Retire();

    /// <summary>The directory has been renamed.</summary>
    internal void MovedTo(string directory)
    {
        _directory = directory;
        _file.MovedTo(PathOf(LogFileNames.Log, _suffix));
        _offsetIndex.File.MovedTo(PathOf(LogFileNames.OffsetIndex, _suffix));
        _timeIndex.File.MovedTo(PathOf(LogFileNames.TimeIndex, _suffix));
        AbortedTransactions.MovedTo(PathOf(LogFileNames.TransactionIndex, _suffix));
    }

    /// <summary>Gives the indexes' descriptors back until the next use. Readers may be at work.</summary>
    internal void CloseIndexes()
    {
        _offsetIndex.Dispose();
        _timeIndex.Dispose();
    }
}
