namespace Platform.Storage.FileSystem;

/// <summary>Where a file of a segment is, in parts that segments share. As text, its four paths would take 700 bytes or more for each
/// segment.</summary>
/// <param name="Directory">The directory of the log.</param>
/// <param name="BaseOffset">Where the segment begins.</param>
/// <param name="Extension">What follows the offset, such as <c>.log</c> or <c>.index.deleted</c>.</param>
internal readonly record struct SegmentPath(string Directory, long BaseOffset, string Extension)
{
    /// <summary>The whole path.</summary>
    public override string ToString() => LogFileNames.For(Directory, BaseOffset, Extension);
}
