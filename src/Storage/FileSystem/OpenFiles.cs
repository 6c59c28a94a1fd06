namespace Platform.Storage.FileSystem;

/// <summary>
/// The files that logs keep open. Each opens itself at its next use, so that any may be closed that nobody is reading or sending: those that were not
/// used lately go first when there are too many. Thread-safe.
/// </summary>
/// <param name="max">How many may stay open. More are open only while many of them are in use.</param>
public sealed class OpenFiles(int max = int.MaxValue)
{
    /// <summary>Most files that opening one looks at for one to close. While thousands are in use, looking at all of them would make each
    /// open cost as much as there are files, under a lock that every log needs.</summary>
    internal const int MaxLooksPerOpen = 64;

    private readonly Lock _lock = new();
    private readonly List<MovableFile> _files = [];
    private int _next;

    /// <summary>How many may stay open.</summary>
    public int Max => max;

    /// <summary>How many are open.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
                return _files.Count;
        }
    }

    /// <summary>True when opening a file has to close another. Without the lock: it is only a hint.</summary>
    internal bool IsFull => _files.Count >= max;

    /// <summary>Closes what was not used since the last call. To be called now and then.</summary>
    /// <returns>How many were closed.</returns>
    public int CloseUnused() => CloseUnused(static _ => true);

    internal int CloseUnused(Func<MovableFile, bool> isIncluded)
    {
        foreach (var file in Snapshot().Where(file => !file.IsUsed && isIncluded(file)))
            file.PrepareToClose();
        lock (_lock)
        {
            var before = _files.Count;
            for (var i = _files.Count - 1; i >= 0; i--)
            {
                if (isIncluded(_files[i]))
                    CloseUnlessUsed(_files[i], CloseReason.Idle);
            }
            return before - _files.Count;
        }
    }

    /// <summary>Closes a part of the files that nobody is using, since the process may open no more.</summary>
    /// <returns>How many were closed.</returns>
    internal int MakeRoom()
    {
        lock (_lock)
            return CloseDownTo(_files.Count - Math.Max(_files.Count / 8, 1), keep: null, maxLooks: int.MaxValue);
    }

    /// <summary>Closes the file at a path, or all files in a directory, so that the path can be renamed or deleted.</summary>
    internal void CloseAllAt(string path)
    {
        foreach (var file in Snapshot())
            file.TryCloseIfAt(path);
    }

    /// <summary>A file was opened. Closes others when there are too many.</summary>
    internal void Add(MovableFile file)
    {
        lock (_lock)
        {
            file.Place = _files.Count;
            _files.Add(file);
            CloseDownTo(max, keep: file, MaxLooksPerOpen);
        }
    }

    /// <summary>A file was closed by its owner.</summary>
    internal void Remove(MovableFile file)
    {
        lock (_lock)
            Forget(file);
    }

    private MovableFile[] Snapshot()
    {
        lock (_lock)
            return [.. _files];
    }

    // Each file gets a second chance: the first look only notes that it was used. Who is in the middle of something keeps its file.
    private int CloseDownTo(int count, MovableFile? keep, int maxLooks)
    {
        var before = _files.Count;
        for (var looks = Math.Min(_files.Count * 2, maxLooks); looks > 0 && _files.Count > count; looks--)
        {
            _next = _next < _files.Count ? _next : 0;
            if (_files[_next] == keep || !CloseUnlessUsed(_files[_next], CloseReason.Scarcity))
                _next++;
        }
        return before - _files.Count;
    }

    private bool CloseUnlessUsed(MovableFile file, CloseReason reason)
    {
        if (file.TakeUse() || !file.TryClose(reason))
            return false;
        Forget(file);
        return true;
    }

    private void Forget(MovableFile file)
    {
        if (file.Place < 0)
            return;
        var last = _files[^1];
        _files[file.Place] = last;
        last.Place = file.Place;
        file.Place = -1;
        _files.RemoveAt(_files.Count - 1);
    }
}
