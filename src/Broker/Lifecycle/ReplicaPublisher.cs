using Platform.Broker.Coordination;
using Platform.Broker.Metadata;
using Platform.Broker.Replication;
using Platform.Broker.Tiering;
using Platform.Cluster.Controller;
using Platform.Cluster.Replication;
using Platform.Storage;
using Platform.Storage.Directories;
using Platform.Storage.Manager;

namespace Platform.Broker.Lifecycle;

/// <summary>Carries new metadata into this broker: roles of partitions first, then coordinators, then what handlers
/// see.</summary>
internal sealed class ReplicaPublisher(
    int brokerId, BrokerConfig properties, ReplicaManager replicas, ReplicaFetcherManager fetchers,
    Coordinators coordinators, BrokerTopicMetrics metrics,
    ReplicaDirectories directories, DeferredRoles deferred, DeletedReplicas deleted, TimeProvider time, ILogger logger)
    : IMetadataPublisher
{
    /// <summary>How often what could not be made is tried again.</summary>
    public static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private MetadataImage _image = MetadataImage.Empty;

    /// <summary>Applies the difference between two images.</summary>
    public void Publish(MetadataDelta delta, MetadataImage image)
    {
        lock (_lock)
        {
            _image = image;
            Apply(delta, image);
        }
    }

    /// <summary>Tries again what could not be made for want of room or of a directory. From any thread.</summary>
    public void RetryDeferred()
    {
        // While new metadata comes, the next turn will do.
        if (!_lock.TryEnter())
            return;
        try
        {
            if (deferred.Count > 0)
                Retry(new TopicSettings(_image, _image.Configurations.Effective(properties, brokerId)));
        }
        finally
        {
            _lock.Exit();
        }
    }

    /// <summary>Sets aside what was deleted or moved away while this node was down. To be called once the controller lets the
    /// broker serve, which says that the metadata is newer than all that lies here.</summary>
    public void SetStrayLogsAside(LogManager logs)
    {
        lock (_lock)
        {
            StrayLogs.SetAside(brokerId, logs, _image, logger);
            directories.ForgetUnused(_image);
        }
        // A new topic of the same name may have waited for the place.
        RetryDeferred();
    }

    /// <summary>A log directory went offline: nothing is fetched into it any more, and who waits for what lies there is
    /// told. From any thread that holds no lock.</summary>
    public void OnLogDirectoryFailed(LogDirectory directory)
    {
        lock (_lock)
        {
            foreach (var partition in replicas.Partitions)
                directories.OnFailed(directory, partition);
            foreach (var partition in replicas.Partitions.Where(partition => partition.Log.LogDirectory == directory))
            {
                fetchers.Unfollow(partition.Id);
                partition.NotifyWatchers();
            }
            fetchers.StopIdle();
        }
    }

    private void Apply(MetadataDelta delta, MetadataImage image)
    {
        var config = image.Configurations.Effective(properties, brokerId);
        var settings = new TopicSettings(image, config);
        // Before any partition of offsets is led.
        var areSomeDeleted = delta.Topics.Deleted.Count > 0 || delta.DeletedTopics.Removed.Any() || delta.DeletedTopics.Added.Any();
        coordinators.Groups.OnMetadata(image, config, areSomeDeleted);
        // Before any replica is made.
        directories.Cordon(config[BrokerConfigs.CordonedLogDirs]);
        var changes = delta.Topics.LocalChanges(brokerId);
        var lineage = new TopicLineage(image);
        Remove(changes.Removed, delta, lineage);
        deleted.TryRestoreAll(image, changes.Leaders.Concat(changes.Followers));
        foreach (var (id, registration) in changes.Leaders)
            TakeRole(id, registration, settings);
        foreach (var (id, registration) in changes.Followers)
            TakeRole(id, registration, settings);
        fetchers.StopIdle();
        deleted.PurgeUnused(delta, lineage);
        ReportPurgesForUnsupportedNode(delta);
        var gone = delta.PermanentlyDeleted(lineage).Select(static entry => entry.Topic.OriginalId).ToHashSet();
        if (gone.Count > 0)
            coordinators.Shares.OnTopicsDeleted(gone);
        if (delta.Configurations.HasChanges)
            Reconfigure(settings, config);
        ForgetDeleted(delta);
    }

    private void Retry(TopicSettings settings)
    {
        deferred.Retry(id =>
        {
            var registration = _image.Topics.Find(id.TopicId)?.Partition(id.Partition);
            if (registration?.Replicas.Contains(brokerId) == true)
                return TakeRole(id, registration, settings);
            deferred.Remove(id);
            return null;
        });
        fetchers.StopIdle();
    }

    // A partition whose directory is broken or full must not keep the others from their roles.
    private IOException? TakeRole(TopicIdPartition id, PartitionRegistration registration, TopicSettings settings)
    {
        try
        {
            deleted.Restore(_image, id);
            if (registration.Leader == brokerId)
                Lead(id, registration, settings.Of(id.Topic));
            else
                Follow(id, registration, settings.Of(id.Topic));
            deferred.Remove(id);
            return null;
        }
        catch (IOException error)
        {
            // The log of an earlier topic of that name may lie there until it is set aside.
            if (error is KafkaStorageException or ResourceExhaustedException or LogDirectoryException)
                deferred.Add(id, error);
            else
                logger.RoleFailed(error, id.TopicPartition);
            return error;
        }
    }

    private void Lead(TopicIdPartition id, PartitionRegistration registration, TopicSetting settings)
    {
        fetchers.Unfollow(id);
        var all = new ReplicaSet(
            registration.Replicas, registration.Isr, settings.MinInSyncReplicas, registration.PartitionEpoch)
        {
            Offline = Offline(registration),
        };
        replicas.Lead(id, settings.Log, registration.LeaderEpoch, all, directories.Wanted(id, registration), ApplyUndelete);
        var partition = replicas.Find(id.TopicId, id.Partition)!;
        Throttle(partition, settings);
        directories.Settle(partition, registration);
        TellWhenOfThePast(partition, registration);
        coordinators.OnElection(id.Topic, id.Partition, registration.LeaderEpoch);
    }

    private void ApplyUndelete(Partition partition)
    {
        var id = partition.Id;
        var topic = _image.Topics.Find(id.TopicId)!;
        if (topic.UndeleteEpochs.Count > 0 || _image.DeletedTopics.Named(topic.Name).Any())
            partition.Log.ExpectSequenceGaps(topic.UndeleteEpochs.ElementAtOrDefault(id.Partition), topic.RenameEpochs.ElementAtOrDefault(id.Partition));
        MissedMarkers.Append(partition, topic, time.GetUtcNow().ToUnixTimeMilliseconds());
        partition.RemoteId = id with { TopicId = topic.OriginalId };
    }

    private void ReportPurgesForUnsupportedNode(MetadataDelta delta)
    {
        if (!delta.DeletedTopics.HasChanges || UndeleteSupport.UnsupportedNode(_image.Cluster, _image.Cluster.Controllers.Keys) is not { } reason)
            return;
        foreach (var purged in delta.DeletedTopics.Removed.Where(removed => _image.Topics.Find(removed.Topic.Id) is null))
            logger.DeletedTopicPurgedForNode(purged.Topic.Name, reason);
    }

    private IReadOnlyList<IsrMember> Offline(PartitionRegistration registration)
    {
        List<IsrMember>? offline = null;
        foreach (var replica in registration.Replicas)
            if (!_image.Cluster.HasOnlineDirectory(registration, replica))
                (offline ??= []).Add(new IsrMember(replica, _image.Cluster.Broker(replica)!.Epoch));
        return offline ?? [];
    }

    private void Throttle(Partition partition, TopicSetting settings) => partition.SetThrottled(
        ThrottledReplicas.Contains(settings.ThrottledLeaders, partition.Id.Partition, brokerId),
        ThrottledReplicas.Contains(settings.ThrottledFollowers, partition.Id.Partition, brokerId));

    private void Follow(TopicIdPartition id, PartitionRegistration registration, TopicSetting settings)
    {
        var partition = replicas.Follow(
            id, settings.Log, registration.Leader, registration.LeaderEpoch, directories.Wanted(id, registration));
        partition.RemoteId = id with { TopicId = _image.Topics.Find(id.TopicId)!.OriginalId };
        partition.IsSpareFollower = !registration.Isr.Contains(brokerId) && registration.Isr.Count >= settings.MinInSyncReplicas;
        Throttle(partition, settings);
        directories.Settle(partition, registration);
        TellWhenOfThePast(partition, registration);
        if (partition.LeaderId >= 0 && partition.Log.LogDirectory.Failure is null)
            fetchers.Follow(partition, registration.Leader, registration.LeaderEpoch);
        else
            fetchers.Unfollow(id);
        coordinators.OnResignation(id.Topic, id.Partition);
    }

    private void TellWhenOfThePast(Partition partition, PartitionRegistration registration)
    {
        if (registration.HasLeader && partition.LeaderId < 0)
            logger.MetadataIsOfThePast(
                partition.Id.TopicPartition, partition.Log.LatestEpoch, registration.Leader, registration.LeaderEpoch);
    }

    private void Remove(IEnumerable<TopicIdPartition> removed, MetadataDelta delta, TopicLineage lineage)
    {
        var recoverable = new List<(TopicIdPartition, bool)>();
        foreach (var id in removed)
        {
            var wasHosted = StopHosting(id);
            if (delta.Topics.Deleted.ContainsKey(id.TopicId) && lineage.Find(id.TopicId) is not null)
                recoverable.Add((id, wasHosted));
            else if (wasHosted)
                replicas.DeleteLog(id, delta.DeletedTopics.IsRemovedWithoutDelay(id.TopicId));
        }
        deleted.Retain(delta, lineage, recoverable);
    }

    // Returns false if the replica was not hosted.
    private bool StopHosting(TopicIdPartition removed)
    {
        fetchers.Unfollow(removed);
        deferred.Remove(removed);
        directories.Forget(removed);
        if (replicas.Find(removed.TopicId, removed.Partition) is { } hosted)
            directories.Leave(hosted);
        var wasHosted = replicas.StopHosting(removed);
        coordinators.OnResignation(removed.Topic, removed.Partition);
        return wasHosted;
    }

    // Settings of topics and of all brokers take effect without a restart: every partition gets what holds for it now.
    private void Reconfigure(TopicSettings settings, BrokerConfig config)
    {
        SetThrottle(config);
        fetchers.Resize(config);
        foreach (var partition in replicas.Partitions)
        {
            var topic = settings.Of(partition.Id.Topic);
            partition.Log.Config = topic.Log;
            partition.SetMinInSyncReplicas(topic.MinInSyncReplicas);
            Throttle(partition, topic);
        }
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

/// <summary>What a topic's settings mean for each of its partitions.</summary>
internal readonly record struct TopicSetting(LogConfig Log, int MinInSyncReplicas,
    IReadOnlyList<string> ThrottledLeaders, IReadOnlyList<string> ThrottledFollowers);

/// <summary>Settings of topics in one image, resolved once per topic: it costs more than taking a role.</summary>
internal sealed class TopicSettings(MetadataImage image, BrokerConfig config)
{
    private readonly Dictionary<string, TopicSetting> _byTopic = new(StringComparer.Ordinal);
    private TopicSetting? _usual;

    /// <summary>The settings of a topic. Most have none of their own, and share one object.</summary>
    public TopicSetting Of(string topic)
    {
        if (!IsOfBrokers(topic) && image.Configurations.OfTopic(topic).Count == 0)
            return _usual ??= Resolve(topic);
        return _byTopic.TryGetValue(topic, out var known) ? known : _byTopic[topic] = Resolve(topic);
    }

    private static bool IsOfBrokers(string topic) => InternalTopics.IsInternal(topic) || topic == RemoteLogMetadataManager.Topic;

    private TopicSetting Resolve(string topic)
    {
        var settings = new TopicConfig(image.Configurations.OfTopic(topic), config);
        return new TopicSetting(
            LogConfigs.From(settings) with
            {
                MayUseReserve = IsOfBrokers(topic),
                RemoteStorageEnable = IsTiered(topic, settings),
            },
            settings[TopicConfigs.MinInSyncReplicas],
            settings[TopicConfigs.LeaderReplicationThrottledReplicas],
            settings[TopicConfigs.FollowerReplicationThrottledReplicas]);
    }

    // Compaction changes segments after they are closed, and brokers need their own topics to reach remote storage. Whether this
    // broker has remote storage does not count: without it, a log must not give up what lies there.
    private static bool IsTiered(string topic, TopicConfig settings) =>
        settings[TopicConfigs.RemoteStorageEnable] && !settings[TopicConfigs.CleanupPolicy].Contains("compact") && !IsOfBrokers(topic);
}
