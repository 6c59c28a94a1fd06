using Platform.Broker.Coordination;
using Platform.Broker.Metadata;
using Platform.Broker.Replication;
using Platform.Cluster.Controller;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;
using Platform.Storage.Manager;

namespace Platform.Broker.Lifecycle;

/// <summary>
/// Applies new metadata to this broker's replicas and coordinators. It changes only memory, and leaves all work that may
/// wait for a disk to <see cref="ReplicaTasks"/>. Thread-safe.
/// </summary>
internal sealed class ReplicaPublisher(
    int brokerId, BrokerConfig properties, ReplicaManager replicas, ReplicaFetcherManager fetchers,
    Coordinators coordinators, BrokerTopicMetrics metrics,
    ReplicaDirectories directories, ReplicaRoles roles, DeletedReplicas deleted, ReplicaTasks tasks, ILogger logger)
    : IMetadataPublisher
{
    /// <summary>How often <see cref="RetryDeferred"/> must be called.</summary>
    public static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    // Tasks are added only under this lock, so a partition without one stays unchanged while it is held.
    private readonly Lock _lock = new();
    private MetadataImage _image = MetadataImage.Empty;
    private bool _isStopped;

    /// <summary>Raised when replicas have taken their roles after the later publishers got the metadata.</summary>
    public event Action? RolesChangedLate;

    /// <summary>Applies the difference between two images.</summary>
    public void Publish(MetadataDelta delta, MetadataImage image) => RunUnlessStopped(() =>
    {
        _image = image;
        tasks.BeginWait();
        Apply(delta, image);
    });

    /// <inheritdoc/>
    public int RemainingWaitMs(Action wake)
    {
        var remainingMs = tasks.RemainingWaitMs(wake);
        if (remainingMs == 0)
            RunUnlessStopped(CleanUp);
        return remainingMs;
    }

    /// <summary>Retries the roles that failed, and follows up on the tasks that finished late.</summary>
    public void RetryDeferred() => RunUnlessStopped(() =>
    {
        CleanUp();
        var hasRecovered = roles.RetryDeferred();
        if (tasks.TakeLateResults() || hasRecovered)
            RolesChangedLate?.Invoke();
    });

    /// <summary>Sets aside what was deleted or moved away while this node was down. To be called once the controller lets the
    /// broker serve, which says that the metadata is newer than all that lies here.</summary>
    public async Task SetStrayLogsAsideAsync(LogManager logs)
    {
        RunUnlessStopped(() => StrayLogs.SetAside(brokerId, logs, _image, tasks, logger));
        await tasks.WhenIdleAsync();
        // A new topic of the same name may have waited for the place.
        RetryDeferred();
        await tasks.WhenIdleAsync();
    }

    /// <summary>Forgets the missing log directories that hold no replica. The same condition applies.</summary>
    public void ForgetUnusedDirectories() => directories.ForgetUnused(Volatile.Read(ref _image));

    /// <inheritdoc cref="ReplicaRoles.OnLogDirectoryFailed"/>
    public void OnLogDirectoryFailed(LogDirectory directory) =>
        RunUnlessStopped(() => roles.OnLogDirectoryFailed(directory));

    /// <summary>Ignores further metadata, and completes when no task uses the logs.</summary>
    public Task StopAsync()
    {
        lock (_lock)
            _isStopped = true;
        return tasks.WhenIdleAsync();
    }

    private void Apply(MetadataDelta delta, MetadataImage image)
    {
        var config = image.Configurations.Effective(properties, brokerId);
        roles.SetMetadata(new TopicSettings(image, config));
        // Before any partition of offsets is led.
        var areSomeDeleted = delta.Topics.Deleted.Count > 0 || delta.DeletedTopics.Removed.Any() || delta.DeletedTopics.Added.Any();
        coordinators.Groups.OnMetadata(image, config, areSomeDeleted);
        // Before any replica is made.
        directories.Cordon(config[BrokerConfigs.CordonedLogDirs]);
        var changes = delta.Topics.LocalChanges(brokerId);
        var lineage = new TopicLineage(image);
        Remove(changes.Removed, delta, lineage);
        deleted.RestoreAll(image, changes.Leaders.Concat(changes.Followers));
        foreach (var (id, registration) in changes.Leaders.Concat(changes.Followers))
            roles.Assign(id, registration);
        deleted.PurgeUnused();
        ReportPurgesForUnsupportedNode(delta);
        var gone = delta.PermanentlyDeleted(lineage).Select(static entry => entry.Topic.OriginalId).ToHashSet();
        if (gone.Count > 0)
            coordinators.Shares.OnTopicsDeleted(gone);
        if (delta.Configurations.HasChanges)
            Reconfigure(config);
        ForgetDeleted(delta);
    }

    // These steps depend on the results of tasks.
    private void CleanUp()
    {
        fetchers.StopIdle();
        deleted.PurgeUnused();
    }

    private void RunUnlessStopped(Action action)
    {
        using var scope = NodeWideScope.Enter("replica publisher");
        lock (_lock)
        {
            if (!_isStopped)
                action();
        }
    }

    private void ReportPurgesForUnsupportedNode(MetadataDelta delta)
    {
        if (!delta.DeletedTopics.HasChanges || UndeleteSupport.UnsupportedNode(_image.Cluster, _image.Cluster.Controllers.Keys) is not { } reason)
            return;
        foreach (var purged in delta.DeletedTopics.Removed.Where(removed => _image.Topics.Find(removed.Topic.Id) is null))
            logger.DeletedTopicPurgedForNode(purged.Topic.Name, reason);
    }

    private void Remove(IEnumerable<TopicIdPartition> removed, MetadataDelta delta, TopicLineage lineage)
    {
        var recoverable = new List<RemovedReplica>();
        foreach (var id in removed)
        {
            var replica = roles.Remove(id, delta.Image.Topics.Find(id.TopicId));
            if (delta.Topics.Deleted.ContainsKey(id.TopicId) && lineage.Find(id.TopicId) is not null)
                recoverable.Add(replica);
            else
                deleted.Delete(replica, delta.DeletedTopics.IsRemovedWithoutDelay(id.TopicId));
        }
        deleted.Retain(delta, lineage, recoverable);
    }

    // Configs of topics and of all brokers take effect without a restart.
    private void Reconfigure(BrokerConfig config)
    {
        SetThrottle(config);
        fetchers.Resize(config);
        roles.Reconfigure();
    }

    private void SetThrottle(BrokerConfig config)
    {
        replicas.SetThrottle(
            RateOf(BrokerConfigs.LeaderReplicationThrottledRate),
            RateOf(BrokerConfigs.FollowerReplicationThrottledRate));
        directories.SetThrottle(config[BrokerConfigs.ReplicaAlterLogDirsIoMaxBytesPerSecond]);

        // An operator's rate takes precedence over the balancer's.
        long RateOf(ConfigKey<long> key) =>
            config[key] == long.MaxValue ? config[BrokerConfigs.BalancerCurrentRate] : config[key];
    }

    private void ForgetDeleted(MetadataDelta delta)
    {
        foreach (var topic in delta.Topics.Deleted.Values)
            metrics.Forget(topic.Name);
    }
}
