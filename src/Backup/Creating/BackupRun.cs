using Platform.Backup.Format;
using Platform.Backup.Stores;

namespace Platform.Backup.Creating;

/// <summary>One run of <c>platform backup create</c>.</summary>
internal sealed class BackupRun(AdminClient admin, IBackupStore store, BackupOptions options, IBackupProgress progress)
{
    /// <summary>
    /// Each round copies only what was written during the previous one, so two usually suffice. If records are
    /// deleted often, a round must fall between two deletions.
    /// </summary>
    public const int MaxRounds = 40;

    /// <summary>Rounds that stay slow do not catch up with the producers, so the run stops sooner.</summary>
    private const int MaxSlowRounds = 10;

    private static readonly TimeSpan SlowRound = TimeSpan.FromSeconds(10);

    private readonly BackupCatalog _catalog = new(store);

    public async Task<Manifest> RunAsync(CancellationToken cancellation)
    {
        Manifest manifest;
        try
        {
            manifest = await CopyAsync(cancellation);
            await CommitAsync(manifest, cancellation);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new BackupException(
                $"the backup to {store} failed: {error.Message.TrimEnd('.')}. Earlier backups are unchanged. Fix the cause, and repeat the command to "
                + "continue. 'platform backup prune' frees space", error);
        }
        try
        {
            await BackupCleanup.RunAsync(store, manifest, options.Keep, progress, cancellation);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or BackupException)
        {
            progress.Warn($"old files were not deleted: {error.Message}");
        }
        if (manifest.Missing is not null)
        {
            throw new BackupException(
                $"{manifest.DescribeMissing()}. No complete backup was deleted. Fix the cause, and repeat the command");
        }
        if (options.Scope.HasChosenTopics)
            return manifest;
        WarnOfCredentials(manifest);
        await new ClusterConfigs(admin, progress).RecordBackupAsync(manifest.Time, cancellation);
        return manifest;
    }

    // Brokers reveal no credentials, and an operator must learn that while the cluster still exists.
    private void WarnOfCredentials(Manifest manifest)
    {
        if (manifest.Users.Count > 0)
        {
            progress.Warn("a backup contains no passwords. After a restore, these users need theirs again: "
                + string.Join(", ", manifest.Users));
        }
        if (manifest.ApiKeyOwners is { } owners)
        {
            progress.Warn("a backup contains no API keys. After a restore, these users need new ones: "
                + string.Join(", ", owners));
        }
    }

    private async Task<Manifest> CopyAsync(CancellationToken cancellation)
    {
        var clusterId = (await admin.DescribeClusterAsync(cancellation)).ClusterId;
        store.BeginWriting();
        var earlier = await EarlierRuns.ReadAsync(store, clusterId, options.IsFull, progress, cancellation);
        var identity = await ClusterIdentity.ReadAsync(admin, cancellation);
        if (earlier.Latest is { } latest && latest.Files().Any() && !identity.IsSourceOf(latest))
            await CheckReplacementAsync(latest, cancellation);
        var startedMs = admin.Cluster.Options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds();
        var context = new CopyContext(admin, store, progress, earlier.NextNumber, startedMs);
        var time = admin.Cluster.Options.TimeProvider;
        var slowRounds = 0;
        for (var count = 1; ; count++)
        {
            var started = time.GetTimestamp();
            var round = new CopyRound(context, options, earlier);
            var manifest = await round.RunAsync(clusterId, cancellation);
            if (time.GetElapsedTime(started) > SlowRound)
                slowRounds++;
            if (round.NeedsLaterCut && count < MaxRounds && slowRounds < MaxSlowRounds)
                continue;
            if (round.Uncopied is { } warning)
                progress.Warn(warning);
            return manifest with { ClusterTopicIds = identity.Sample };
        }
    }

    // The backup of an empty replacement would become the one that a restore takes by default.
    private async Task CheckReplacementAsync(Manifest latest, CancellationToken cancellation)
    {
        var finding = $"this cluster has the cluster id of backup {latest.Number}, but none of its topic ids";
        if (!options.IsNewCluster && await ClusterIdentity.FindShorterAsync(admin, latest, cancellation) is { } shorter)
        {
            throw new BackupException($"{finding}, and it lacks records of {shorter}. If it replaces a lost cluster, "
                + "run 'platform backup restore' first. To back it up as it is, or after the restore of an earlier "
                + "backup, pass --new-cluster once");
        }
        progress.Warn($"{finding}. --keep does not delete the backups of the earlier cluster");
    }

    // A store without locks can have had another writer meanwhile.
    private async Task CommitAsync(Manifest manifest, CancellationToken cancellation)
    {
        var stored = await store.ListAsync(BackupLayout.Records, cancellation);
        if (manifest.Files().FirstOrDefault(file => !stored.ContainsKey(file.Name)) is { } lost)
            throw new BackupException($"{store}/{lost.Name} was deleted during the backup. Run only one backup to a destination at a time");
        if ((await _catalog.NumbersAsync(cancellation)).Contains(manifest.Number))
            throw new BackupException($"another run has created backup {manifest.Number} in {store}. Run only one backup to a destination at a time");
        await _catalog.WriteFileAsync(BackupLayout.Manifest(manifest.Number), manifest, cancellation);
    }
}
