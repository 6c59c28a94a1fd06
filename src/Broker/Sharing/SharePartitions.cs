using System.Collections.Concurrent;
using Platform.Broker.Metadata;
using Platform.Broker.Replication;
using Platform.Cluster.Sharing.State;

namespace Platform.Broker.Sharing;

/// <summary>The partitions that are led here and read by share groups. They are forgotten with the last reader of their group, and read again
/// from the share coordinator when one comes.</summary>
internal sealed class SharePartitions
{
    private readonly ReplicaManager _replicas;
    private readonly MetadataCache _metadata;
    private readonly SharePersister _persister;
    private readonly ShareLogReader _logs;
    private readonly ShareGroupSettings _settings;
    private readonly DeadLetterQueue _deadLetters;
    private readonly TimeProvider _time;
    private readonly ConcurrentDictionary<ShareKey, Lazy<Task<(ErrorCode Error, LedSharePartition Share)>>> _shares = new();

    public SharePartitions(
        ReplicaManager replicas, MetadataCache metadata, SharePersister persister, ShareLogReader logs,
        ShareGroupSettings settings, DeadLetterQueue deadLetters, int mostSessions, TimeProvider time)
    {
        (_replicas, _metadata, _persister, _settings, _deadLetters, _time) = (replicas, metadata, persister, settings, deadLetters, time);
        _logs = logs;
        Sessions = new ShareSessions(mostSessions, ReleaseAsync);
    }

    /// <summary>Who reads.</summary>
    public ShareSessions Sessions { get; }

    /// <summary>What a group has set.</summary>
    public ShareSettings SettingsOf(string groupId) => _settings.Of(groupId);

    /// <summary>A partition for a group; its state is read when it is asked for the first time.</summary>
    public async ValueTask<(ErrorCode Error, LedSharePartition? Share)> FindAsync(ShareKey key)
    {
        if (_replicas.Find(key.TopicId, key.Partition) is not { } partition)
            return (_metadata.WhyNotHosted("", key.TopicId, key.Partition), null);
        if (partition.CheckLeader(-1) is var error && error != ErrorCode.None)
            return (error, null);
        var found = _shares.GetOrAdd(key, _ => Load(key, partition));
        var loaded = await found.Value;
        if (loaded.Error == ErrorCode.None && loaded.Share.IsCurrent)
            return (ErrorCode.None, loaded.Share);
        _shares.TryRemove(new KeyValuePair<ShareKey, Lazy<Task<(ErrorCode, LedSharePartition)>>>(key, found));
        // The client asks again.
        return (loaded.Error == ErrorCode.None ? ErrorCode.NotLeaderOrFollower : loaded.Error, null);
    }

    /// <summary>Takes back what members had for too long.</summary>
    public void OnTick()
    {
        var nowMs = _time.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var share in Loaded())
            share.Expire(_settings.Of(share.Key.GroupId).Limits, nowMs);
        foreach (var groupId in Loaded().Select(static share => share.Key.GroupId).Distinct())
            EvictIfIdle(groupId);
    }

    // The member may hold records of partitions that it has since removed from its session.
    private async Task ReleaseAsync(ShareSession session)
    {
        var shares = Loaded().Where(share => share.Key.GroupId == session.GroupId);
        await Task.WhenAll(shares.Select(share => share.ReleaseAsync(session.MemberId)));
        EvictIfIdle(session.GroupId);
    }

    // An operator may reset the offsets of a group without members, so its next member must reload the state.
    private void EvictIfIdle(string groupId) => Sessions.RunIfIdle(groupId, () =>
    {
        foreach (var (key, entry) in _shares)
            if (key.GroupId == groupId && LoadedOrNull(entry) is not { IsBusy: true, IsCurrent: true })
                _shares.TryRemove(key, out _);
    });

    private IEnumerable<LedSharePartition> Loaded() => _shares.Values.Select(LoadedOrNull).OfType<LedSharePartition>();

    private static LedSharePartition? LoadedOrNull(Lazy<Task<(ErrorCode Error, LedSharePartition Share)>> entry) =>
        entry is { IsValueCreated: true, Value.IsCompletedSuccessfully: true } ? entry.Value.Result.Share : null;

    private Lazy<Task<(ErrorCode, LedSharePartition)>> Load(ShareKey key, Partition partition) => new(async () =>
    {
        var share = new LedSharePartition(
            key, partition, partition.LeaderEpoch, _persister, _logs, _deadLetters, () => _settings.Of(key.GroupId), _time);
        return (await share.LoadAsync(_settings.TryCatchUpAsync), share);
    });
}
