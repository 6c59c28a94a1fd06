namespace Platform.Storage.Segments;

/// <summary>An offset and its place in a segment.</summary>
/// <param name="Offset">The offset.</param>
/// <param name="SegmentBaseOffset">Base offset of the segment; -1 when the place is not known.</param>
/// <param name="Position">Position in the segment's file, in bytes.</param>
/// <param name="Truncations">Without a place: how often the log had been truncated. The same offset can have another place afterwards.</param>
internal readonly record struct LogOffsetMetadata(long Offset, long SegmentBaseOffset = -1, int Position = -1, int Truncations = 0)
{
    internal bool HasPlace => SegmentBaseOffset >= 0;
}
