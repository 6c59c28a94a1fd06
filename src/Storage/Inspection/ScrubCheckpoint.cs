using Platform.Storage.Directories;
using Platform.Storage.FileSystem;

namespace Platform.Storage.Inspection;

/// <summary>
/// The last segment that an unfinished scrub has read, stored in the first online log directory. Losing it only repeats
/// work, so errors are ignored.
/// </summary>
internal sealed class ScrubCheckpoint(IFileSystem files, Func<IReadOnlyList<LogDirectory>> directories)
{
    private const string FileName = "scrub-offset-checkpoint";

    internal (TopicPartition Partition, long BaseOffset)? Read()
    {
        (TopicPartition, long)? position = null;
        Try(path =>
        {
            foreach (var (partition, baseOffset) in new OffsetCheckpoint(files, path).Read())
                position = (partition, baseOffset);
        });
        return position;
    }

    internal void Write(TopicPartition partition, long baseOffset) =>
        Try(path => new OffsetCheckpoint(files, path).Write([new(partition, baseOffset)], flush: false));

    internal void Delete() => Try(path => files.DeleteFile(path));

    private void Try(Action<string> access)
    {
        if (directories().FirstOrDefault(static directory => directory.Failure is null) is not { } online)
            return;
        try
        {
            access(Path.Combine(online.Path, FileName));
        }
        catch (IOException)
        {
            return;
        }
    }
}
