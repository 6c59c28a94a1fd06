using Platform.Storage.Directories;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Disks;

/// <summary>Reads the size and free space of log directories, with one call in flight for each. Thread-safe.</summary>
internal sealed class VolumeSizes(IFileSystem files, TimeProvider time)
{
    private const long Unknown = -1;
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    private readonly DirectoryThreads _threads = new("volume size", maxThreads: 1, time);
    private readonly Dictionary<LogDirectory, Reading> _readings = [];

    /// <summary>Both values are -1 if the disk does not respond.</summary>
    public async Task<(long Total, long Usable)> GetAsync(LogDirectory directory)
    {
        Reading? reading;
        lock (_readings)
        {
            if (!_readings.TryGetValue(directory, out reading) || reading.Result.IsCompleted)
            {
                var result = ReadAsync(directory);
                _readings[directory] = reading = new Reading(result, result.WaitAsync(MaxWait, time));
            }
        }
        await Background.WhenEnded(reading.Wait);
        return reading.Result.IsCompleted ? await reading.Result : (Unknown, Unknown);
    }

    private async Task<(long, long)> ReadAsync(LogDirectory directory)
    {
        await _threads.SwitchTo(directory);
        var sizes = (files.TotalBytes(directory.Path), files.AvailableBytes(directory.Path));
        // The callers must not continue on the directory's only thread.
        await Task.Yield();
        return sizes;
    }

    private sealed record Reading(Task<(long, long)> Result, Task Wait);
}
