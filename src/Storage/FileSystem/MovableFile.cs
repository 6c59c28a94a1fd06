namespace Platform.Storage.FileSystem;

/// <summary>A file of a segment, which may be renamed while others use it: whoever opens it meanwhile finds it.</summary>
internal abstract class MovableFile(IFileSystem files, SegmentPath path)
{
    private SegmentPath _path = path;
    private volatile bool _isUsed;

    /// <summary>Guards the path and what derived classes keep of the file.</summary>
    protected Lock Sync { get; } = new();

    /// <summary>Where the file is.</summary>
    internal string Name
    {
        get
        {
            lock (Sync)
                return _path.ToString();
        }
    }

    /// <summary>Its place among the <see cref="OpenFiles"/>, which alone may change it; -1 when it is not open.</summary>
    internal int Place { get; set; } = -1;

    /// <summary>True when as many files are open as may be.</summary>
    internal bool AreFilesScarce => files.OpenFiles.IsFull;

    /// <summary>True for a file of that log directory. It takes no lock, because no rename changes the result.</summary>
    internal bool IsIn(string logDirectory) =>
        Path.GetDirectoryName(_path.Directory.AsSpan()).SequenceEqual(Path.TrimEndingDirectorySeparator(logDirectory));

    /// <summary>Opens the file where it is now. Under <see cref="Sync"/>.</summary>
    protected IStorageFile Open(FileOpening opening) => files.OpenFile(Name, opening);

    /// <summary>The same for a file that stays open, until <see cref="Closed"/> or until too many are. Under <see cref="Sync"/>.</summary>
    protected IStorageFile OpenToKeep(FileOpening opening)
    {
        var file = Open(opening);
        _isUsed = true;
        files.OpenFiles.Add(this);
        return file;
    }

    /// <summary>The file that was kept open is closed. Under <see cref="Sync"/>.</summary>
    protected void Closed() => files.OpenFiles.Remove(this);

    /// <summary>The file that is kept open was used: others go first.</summary>
    protected void Used()
    {
        if (!_isUsed)
            _isUsed = true;
    }

    /// <summary>Was it used since this was asked last?</summary>
    internal bool TakeUse()
    {
        if (!_isUsed)
            return false;
        _isUsed = false;
        return true;
    }

    /// <summary>True when the file was used since <see cref="TakeUse"/> was last called.</summary>
    internal bool IsUsed => _isUsed;

    /// <summary>Closes the file until its next use. Waits for nobody.</summary>
    /// <returns>False while somebody needs it.</returns>
    internal bool TryClose(CloseReason reason)
    {
        if (!Sync.TryEnter())
            return false;
        try
        {
            return CloseUntilUse(reason);
        }
        finally
        {
            Sync.Exit();
        }
    }

    /// <summary>Gives the descriptor back until the next use, unless somebody needs it.</summary>
    internal void CloseUntilUsed()
    {
        lock (Sync)
        {
            if (CloseUntilUse(CloseReason.Idle))
                Closed();
        }
    }

    /// <summary>Closes the file that is kept open, unless somebody needs it. Under <see cref="Sync"/>.</summary>
    /// <returns>False when somebody does.</returns>
    protected virtual bool CloseUntilUse(CloseReason reason) => true;

    /// <summary>Does the slow part of closing in advance, while the caller holds no lock.</summary>
    internal virtual void PrepareToClose()
    {
    }

    /// <summary>Closes the file until its next use if it has this path, or is in this directory. Does not wait for
    /// <see cref="Sync"/>, because the caller may hold that of another file.</summary>
    internal void TryCloseIfAt(string path)
    {
        if (!Sync.TryEnter())
            return;
        try
        {
            var directory = _path.Directory;
            var isThere = path == directory || path.StartsWith(directory, StringComparison.Ordinal) && path == Name;
            if (isThere && CloseUntilUse(CloseReason.NameChange))
                Closed();
        }
        finally
        {
            Sync.Exit();
        }
    }

    /// <summary>Flushes a file that is written in place. The system drops the pages that it could not write, so a full disk is
    /// reported as a failure that no retry can repair.</summary>
    protected static void FlushInPlace(IStorageFile file)
    {
        try
        {
            file.Flush();
        }
        catch (ResourceExhaustedException error)
        {
            throw new IOException($"Written data may be lost: {error.Message}", error);
        }
    }

    /// <summary>Makes a new file survive a power cut. Under <see cref="Sync"/>.</summary>
    protected void SyncDirectory() => files.SyncDirectory(_path.Directory);

    /// <summary>Renames the file. Adds the new path to <paramref name="renamed"/> when the file exists.</summary>
    internal void Rename(SegmentPath path, List<string> renamed)
    {
        lock (Sync)
        {
            var (from, to) = (Name, path.ToString());
            if (files.FileExists(from))
            {
                files.Move(from, to);
                renamed.Add(to);
            }
            _path = path;
        }
    }

    /// <summary>The directory of the file has been renamed.</summary>
    internal void MovedTo(SegmentPath path)
    {
        lock (Sync)
            _path = path;
    }
}
