using Platform.Backup.Format;
using Platform.Backup.Stores;

namespace Platform.Backup.Creating;

/// <summary>Deletes what is no longer needed once a backup is complete. It touches only files with names of <see cref="BackupLayout"/>.</summary>
internal static class BackupCleanup
{
    public static async Task RunAsync(IBackupStore store, Manifest created, int? keep, CancellationToken cancellation)
    {
        await store.DeleteAsync(BackupLayout.Checkpoint, cancellation);
        var needed = created.Files().Select(file => file.Name).ToHashSet();
        if (keep is not null)
            await DeleteOldManifestsAsync(store, created, keep.Value, needed, cancellation);
        // Without --keep, only the leftovers of interrupted runs are candidates, so the other manifests need not be read.
        var oldest = keep is null ? created.Number : 0;
        foreach (var name in (await store.ListAsync(BackupLayout.Records, cancellation)).Keys)
        {
            var number = BackupLayout.BackupOfRecordFile(name);
            if (number >= oldest && number <= created.Number && !needed.Contains(name))
                await store.DeleteAsync(name, cancellation);
        }
    }

    // Manifests are deleted before their files, so that an interruption leaves no backup that lacks a file.
    private static async Task DeleteOldManifestsAsync(IBackupStore store, Manifest created, int keep, HashSet<string> needed, CancellationToken cancellation)
    {
        var catalog = new BackupCatalog(store);
        var outdated = new List<int>();
        var kept = 0;
        foreach (var number in (await catalog.NumbersAsync(cancellation)).OrderDescending())
        {
            Manifest manifest;
            try
            {
                manifest = await catalog.ReadAsync(number, cancellation);
            }
            catch (BackupException) when (kept >= keep)
            {
                // An old corrupt manifest must not block every later cleanup.
                outdated.Add(number);
                continue;
            }
            // A backup of one topic does not replace a backup of the cluster, nor the other way round.
            if (manifest.HasSamePatternsAs(created) && ++kept > keep)
                outdated.Add(number);
            else
                needed.UnionWith(manifest.Files().Select(file => file.Name));
        }
        foreach (var number in outdated)
            await store.DeleteAsync(BackupLayout.Manifest(number), cancellation);
    }
}
