namespace Platform.Tests.Backups;

/// <summary>A cluster to back up and one to restore into, shared by the tests of a class.</summary>
public sealed class ClusterPair : IAsyncLifetime
{
    public BackupCluster Source { get; private set; } = null!;

    public BackupCluster Target { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        Source = await BackupCluster.StartAsync(1, "log.cleaner.backoff.ms=50", "log.retention.ms=-1");
        Target = await BackupCluster.StartAsync(1, "log.cleaner.backoff.ms=50", "log.retention.ms=-1");
    }

    public async Task DisposeAsync()
    {
        await Source.DisposeAsync();
        await Target.DisposeAsync();
    }
}
