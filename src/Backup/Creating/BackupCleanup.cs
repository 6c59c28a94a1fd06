using Platform.Backup.Format;
using Platform.Backup.Stores;

namespace Platform.Backup.Creating;

/// <summary>Deletes backups and files that are no longer needed. It touches only files with names of <see cref="BackupLayout"/>.</summary>
internal static class BackupCleanup
{
    /// <summary>Cleans up after <paramref name="created"/> is stored.</summary>
    public static async Task RunAsync(
        IBackupStore store, Manifest created, int? keep, IBackupProgress progress, CancellationToken cancellation)
    {
        await store.DeleteAsync(BackupLayout.Checkpoint, cancellation);
        if (keep is not null)
        {
            await PruneAsync(store, keep.Value, created, progress, cancellation);
            return;
        }
        // Only the leftovers of interrupted runs are candidates, so the other manifests need not be read.
        await DeleteRecordFilesAsync(store, created.Number, created.Number, [.. created.Files().Select(file => file.Name)], cancellation);
    }

    /// <summary>Prunes all series, or that of <paramref name="created"/>. Returns the deleted numbers.</summary>
    public static async Task<List<int>> PruneAsync(
        IBackupStore store, int keep, Manifest? created, IBackupProgress progress, CancellationToken cancellation)
    {
        var catalog = new BackupCatalog(store);
        var numbers = await catalog.NumbersAsync(cancellation);
        var counter = new RetentionCounter(keep, onlyFirstSeries: created is not null);
        var lastUnreadable = 0;
        var needed = new HashSet<string>();
        var outdated = new List<int>();
        foreach (var number in numbers.OrderDescending())
        {
            Manifest manifest;
            try
            {
                manifest = number == created?.Number ? created : await catalog.ReadAsync(number, cancellation);
            }
            catch (BackupException)
            {
                // It may be of a newer release, and can refer to the files of any earlier backup.
                progress.Warn($"{BackupLayout.Manifest(number)} cannot be read, so it and the record files up to "
                    + $"backup {number} are kept. Delete that manifest to free them");
                lastUnreadable = Math.Max(lastUnreadable, number);
                continue;
            }
            var isProtected = created?.Missing is not null && manifest.Missing is null;
            if (counter.IsOutdated(manifest) && !isProtected)
                outdated.Add(number);
            else
                needed.UnionWith(manifest.Files().Select(file => file.Name));
        }
        // Manifests are deleted before their files, so that an interruption leaves no backup that lacks a file.
        foreach (var number in outdated)
            await store.DeleteAsync(BackupLayout.Manifest(number), cancellation);
        await DeleteRecordFilesAsync(store, lastUnreadable + 1, numbers.LastOrDefault(), needed, cancellation);
        return [.. outdated.Order()];
    }

    private static async Task DeleteRecordFilesAsync(IBackupStore store, int first, int last, HashSet<string> needed, CancellationToken cancellation)
    {
        foreach (var name in (await store.ListAsync(BackupLayout.Records, cancellation)).Keys)
        {
            var number = BackupLayout.BackupOfRecordFile(name);
            if (number >= first && number <= last && !needed.Contains(name))
                await store.DeleteAsync(name, cancellation);
        }
    }
}
