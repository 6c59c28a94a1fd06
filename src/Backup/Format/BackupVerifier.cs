using Platform.Backup.Stores;

namespace Platform.Backup.Format;

/// <summary>Checks every record file of a backup.</summary>
internal static class BackupVerifier
{
    private const int ConcurrentFiles = 4;

    /// <returns>A message for each file that is missing, truncated or corrupt.</returns>
    public static async Task<List<string>> VerifyAsync(IBackupStore store, Manifest manifest, IBackupProgress progress, CancellationToken cancellation)
    {
        var problems = new List<string>();
        progress.Begin("verifying", manifest.Files().Sum(file => file.Bytes));
        var concurrency = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentFiles, CancellationToken = cancellation };
        await Parallel.ForEachAsync(manifest.Files(), concurrency, async (file, token) =>
        {
            try
            {
                await RecordFileReader.ReadAsync(store, file, Count, token);
            }
            catch (BackupException problem)
            {
                lock (problems)
                    problems.Add(problem.Message);
            }
        });
        problems.Sort(StringComparer.Ordinal);
        return problems;

        ValueTask Count(ReadOnlyMemory<byte> batches)
        {
            progress.Advance(batches.Length, batches.Length);
            return ValueTask.CompletedTask;
        }
    }
}
