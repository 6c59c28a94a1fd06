using Platform.Storage.FileSystem;

namespace Platform.Storage.Directories;

/// <summary>Renamed files and directories that wait for their deletion, which is slow on many disks and therefore
/// happens off every lock.</summary>
/// <param name="files">The file system.</param>
/// <param name="onError">Called with the path and the error of a deletion that failed.</param>
internal sealed class DeletionQueue(IFileSystem files, Action<string, IOException>? onError = null)
{
    private readonly Lock _lock = new();
    private readonly PriorityQueue<(string Path, bool IsDirectory), long> _waiting = new();
    // How far the clock was put back in all: what is due by the old time does not wait until the new one is there again.
    private long _putBackMs;
    private long _lastMs = long.MinValue;

    internal int Count
    {
        get
        {
            lock (_lock)
                return _waiting.Count;
        }
    }

    internal void Add(string path, bool isDirectory, long dueMs)
    {
        lock (_lock)
            _waiting.Enqueue((path, isDirectory), dueMs + _putBackMs);
    }

    /// <summary>Deletes what is due, or as much of it as there is time for until the stop; returns how many.</summary>
    internal int DeleteDue(long nowMs, CancellationToken stop = default)
    {
        nowMs = Steady(nowMs);
        var deleted = 0;
        while (!stop.IsCancellationRequested && TryTake(nowMs, out var next))
        {
            if (TryDelete(next, nowMs))
                deleted++;
        }
        return deleted;
    }

    /// <summary>Makes all waiting deletions due.</summary>
    internal void EndDelays()
    {
        lock (_lock)
        {
            var entries = _waiting.UnorderedItems.Select(static item => item.Element).ToList();
            _waiting.Clear();
            _waiting.EnqueueRange(entries, long.MinValue);
        }
    }

    private bool TryDelete((string Path, bool IsDirectory) entry, long nowMs)
    {
        try
        {
            if (entry.IsDirectory)
                files.DeleteDirectory(entry.Path);
            else
                files.DeleteFile(entry.Path);
            return true;
        }
        catch (IOException error) when (onError is not null)
        {
            onError(entry.Path, error);
            if (error is ResourceExhaustedException)
            {
                lock (_lock)
                    _waiting.Enqueue(entry, nowMs + 1);
            }
            return false;
        }
    }

    private long Steady(long nowMs)
    {
        lock (_lock)
        {
            _putBackMs = Math.Max(_putBackMs, _lastMs == long.MinValue ? 0 : _lastMs - nowMs);
            return _lastMs = nowMs + _putBackMs;
        }
    }

    private bool TryTake(long nowMs, out (string Path, bool IsDirectory) next)
    {
        lock (_lock)
        {
            if (_waiting.TryPeek(out next, out var due) && due <= nowMs)
            {
                _waiting.Dequeue();
                return true;
            }
            return false;
        }
    }
}
