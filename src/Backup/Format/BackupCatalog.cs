using Platform.Backup.Stores;

namespace Platform.Backup.Format;

/// <summary>Reads and writes the manifests of a store.</summary>
internal sealed class BackupCatalog(IBackupStore store)
{
    /// <summary>The numbers of the backups, in ascending order.</summary>
    public async Task<List<int>> NumbersAsync(CancellationToken cancellation)
    {
        var files = await store.ListAsync(BackupLayout.Manifests, cancellation);
        return [.. files.Keys.Select(BackupLayout.BackupOfManifest).OfType<int>().Order()];
    }

    /// <summary>Reads a backup, by default the latest.</summary>
    public async Task<Manifest> ReadAsync(int? number, CancellationToken cancellation)
    {
        if (number is null)
        {
            var numbers = await NumbersAsync(cancellation);
            if (numbers.Count == 0)
                throw new BackupException($"{store} contains no complete backup. Check the location, or run 'platform backup create' until it succeeds");
            number = numbers[^1];
        }
        return await ReadFileAsync(BackupLayout.Manifest(number.Value), cancellation)
            ?? throw new BackupException($"{store} has no backup {number}; 'platform backup list' shows the existing backups");
    }

    /// <summary>Returns null if the file does not exist.</summary>
    public async Task<Manifest?> ReadFileAsync(string name, CancellationToken cancellation)
    {
        await using var content = await store.OpenAsync(name, cancellation);
        return content is null ? null : ManifestCodec.Decode(content, $"{store}/{name}");
    }

    public async Task WriteFileAsync(string name, Manifest manifest, CancellationToken cancellation)
    {
        using var file = store.Create(name);
        file.Write(ManifestCodec.Encode(manifest));
        await file.CommitAsync(cancellation);
    }
}
