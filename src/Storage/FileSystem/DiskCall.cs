namespace Platform.Storage.FileSystem;

/// <summary>A call in flight, from <see cref="DiskActivity.Begin"/>. End it exactly once. The default value times nothing.</summary>
public readonly struct DiskCall : IDisposable
{
    private readonly DiskActivity? _activity;
    private readonly int _slot;
    private readonly int _bytes;

    internal DiskCall(DiskActivity activity, int slot, int bytes)
    {
        _activity = activity;
        _slot = slot;
        _bytes = bytes;
    }

    /// <summary>Ends a call that belongs to no particular file.</summary>
    public void Dispose()
    {
        var fileScore = 0;
        End(ref fileScore);
    }

    /// <summary>Ends a read or write, and updates the file's surplus of slow calls.</summary>
    internal void End(ref int fileScore) => _activity?.End(_slot, _bytes, ref fileScore);
}
