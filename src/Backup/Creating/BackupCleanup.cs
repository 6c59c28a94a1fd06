using Platform.Backup.Format;
using Platform.Backup.Stores;

namespace Platform.Backup.Creating;

/// <summary>Deletes backups and files that are no longer needed. It touches only files with names of <see cref="BackupLayout"/>.</summary>
internal static class BackupCleanup
{
    /// <summary>Cleans up after <paramref name="created"/> is complete. <paramref name="keep"/> applies to backups with its selection.</summary>
    public static async Task RunAsync(IBackupStore store, Manifest created, int? keep, CancellationToken cancellation)
    {
        await store.DeleteAsync(BackupLayout.Checkpoint, cancellation);
        if (keep is not null)
        {
            await PruneAsync(store, keep.Value, created.Selection ?? "", cancellation);
            return;
        }
        // Only the leftovers of interrupted runs are candidates, so the other manifests need not be read.
        await DeleteRecordFilesAsync(store, created.Number, created.Number, [.. created.Files().Select(file => file.Name)], cancellation);
    }

    /// <summary>Keeps the latest backups of each selection, or prunes only the given one. Returns the numbers of the deleted backups.</summary>
    public static async Task<List<int>> PruneAsync(IBackupStore store, int keep, string? selection, CancellationToken cancellation)
    {
        var catalog = new BackupCatalog(store);
        var numbers = await catalog.NumbersAsync(cancellation);
        var counts = new Dictionary<string, int>();
        var needed = new HashSet<string>();
        var outdated = new List<int>();
        foreach (var number in numbers.OrderDescending())
        {
            Manifest manifest;
            try
            {
                manifest = await catalog.ReadAsync(number, cancellation);
            }
            catch (BackupException) when (counts.Count > 0 && counts.All(count => count.Value >= keep))
            {
                // An old corrupt manifest must not block every later cleanup.
                outdated.Add(number);
                continue;
            }
            var own = manifest.Selection ?? "";
            if (selection is null || own == selection)
                counts[own] = counts.GetValueOrDefault(own) + 1;
            if (counts.GetValueOrDefault(own) > keep)
                outdated.Add(number);
            else
                needed.UnionWith(manifest.Files().Select(file => file.Name));
        }
        // Manifests are deleted before their files, so that an interruption leaves no backup that lacks a file.
        foreach (var number in outdated)
            await store.DeleteAsync(BackupLayout.Manifest(number), cancellation);
        await DeleteRecordFilesAsync(store, 0, numbers.LastOrDefault(), needed, cancellation);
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
