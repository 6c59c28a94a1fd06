using System.Globalization;
using Platform.Storage.FileSystem;

namespace Platform.Storage.Checkpoints;

/// <summary>The part of a log from which compaction has removed tombstones or transaction markers (ADR 44).</summary>
/// <param name="EndOffset">The offset after the last one that was removed.</param>
/// <param name="Version">Changes with each removal. It comes from the clock, so it differs between replicas.</param>
public sealed record RemovalPoint(long EndOffset, long Version)
{
    /// <summary>The version while segments are swapped: a read may have seen the old or the new ones.</summary>
    public const long Changing = -1;

    internal const string FileName = "removal-point-checkpoint";

    /// <summary>Nothing was removed.</summary>
    public static readonly RemovalPoint None = new(0, 0);

    /// <summary>Reads the file. If it is corrupt, anything below the cleaned offset may have been removed.</summary>
    internal static RemovalPoint Read(IFileSystem files, string directory, long? cleanedOffset)
    {
        var path = Path.Combine(directory, FileName);
        var assumed = new RemovalPoint(cleanedOffset ?? 0, 0);
        try
        {
            RemovalPoint? point = null;
            CheckpointText.Parse(path, AtomicFile.ReadText(files, path) ?? "", line =>
            {
                point = Parse(line);
                return point is not null;
            });
            return point ?? assumed;
        }
        catch (CorruptLogException)
        {
            return assumed;
        }
    }

    internal void Write(IFileSystem files, string directory)
    {
        var text = CheckpointText.Format([this], static (line, point) =>
            line.Append(CultureInfo.InvariantCulture, $"{point.EndOffset} {point.Version}"));
        AtomicFile.Write(files, Path.Combine(directory, FileName), text);
    }

    private static RemovalPoint? Parse(string line)
    {
        if (line.Split(' ') is not [var first, var second])
            return null;
        if (!CheckpointText.TryNumber(first, out var offset) || !CheckpointText.TryNumber(second, out var version))
            return null;
        return offset >= 0 && version >= 0 ? new RemovalPoint(offset, version) : null;
    }
}
