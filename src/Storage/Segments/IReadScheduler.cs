using Platform.Storage.FileSystem;

namespace Platform.Storage.Segments;

/// <summary>The threads on which a log's records are read while its disk is slow.</summary>
public interface IReadScheduler
{
    /// <summary>The calls on the log's directory; null if they are not timed.</summary>
    DiskActivity? Activity { get; }

    /// <summary>Runs a read later, and returns at once. The read must not throw.</summary>
    void Queue(Action read);
}
