namespace Platform.Storage.Segments;

/// <summary>A segment's file was deleted while it was closed, and a flush or read that began earlier needs it again. The
/// disk has not failed: compaction, retention or a truncation removed the segment from its log.</summary>
internal sealed class SegmentDeletedException(string path, Exception cause)
    : FileNotFoundException($"{path} was deleted while it was in use", path, cause);
