using Platform.Api.RestProxy.Queues.State;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Consuming.Membership;
using Platform.Client.Metadata;
using Platform.Client.Network;
using Platform.Client.Sharing;

namespace Platform.Api.RestProxy.Queues.Delivery;

/// <summary>
/// A member of a queue's share group. It reads all partitions, whatever its assignment, because a worker may reach only
/// this proxy. Brokers allow that: the locks keep members apart, and the assignment only spreads the load.
/// </summary>
internal sealed class ShareMember : IAsyncDisposable
{
    private const int MetadataMaxAgeMs = 5_000;
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(3);

    private readonly string _topic;
    private readonly ConsumerOptions _options;
    private readonly KafkaCluster _cluster;
    private readonly MetadataRefresher _metadata;
    private readonly GroupMembership _membership;
    private readonly Dictionary<int, ShareSession> _sessions = [];
    private ClusterMetadata? _assignedFrom;
    private long _refreshAtMs;

    public ShareMember(QueueDefinition queue, ConsumerOptions consumer, Action onChange)
    {
        _topic = queue.Topic;
        _options = consumer with
        {
            ClientId = "platform-api-queue",
            GroupId = queue.Name,
            FetchMinBytes = 1,
            FetchMaxBytes = QueueLimits.MaxResponseBytes,
        };
        _cluster = new KafkaCluster(_options);
        _cluster.MetadataCache.Watch([_topic]);
        _metadata = new MetadataRefresher(_cluster, onChange);
        _membership = new GroupMembership(_options, new ShareProtocol(_options, _cluster).SendAsync, onChange);
        _membership.Subscribe([_topic]);
    }

    /// <summary>The sessions with the current leaders, as of the last <see cref="Poll"/>.</summary>
    public IReadOnlyList<ShareSession> Sessions { get; private set; } = [];

    /// <summary>Why no leader can be read at present, or null.</summary>
    public KafkaException? Failure
    {
        get
        {
            if (_assignedFrom is null)
                return KafkaException.For(ErrorCode.CoordinatorNotAvailable, $"group {_options.GroupId}");
            if (Sessions.Count == 0)
                return _metadata.Failure ?? KafkaException.For(ErrorCode.LeaderNotAvailable, $"topic {_topic}");
            return Sessions.All(static session => session.Failure is not null) ? Sessions[0].Failure : null;
        }
    }

    /// <summary>Call it first. Joining would create a deleted group again, and deliver the whole topic.</summary>
    public async Task RequireGroupAsync(CancellationToken cancellation)
    {
        await using var admin = new AdminClient(_cluster);
        if (await admin.DescribeShareGroupAsync(_options.GroupId!, cancellation) is null)
            throw QueueProblems.GroupDeleted(_options.GroupId!);
    }

    /// <summary>Keeps the membership and the leaders current. It throws if waiting would not help.</summary>
    public void Poll()
    {
        _membership.OnPoll();
        var isHealthy = Sessions.Count > 0 && Sessions.All(static session => session.Failure is null);
        if (!isHealthy || _options.NowMs >= _refreshAtMs)
        {
            _refreshAtMs = _options.NowMs + MetadataMaxAgeMs;
            _metadata.Request(_options.NowMs);
        }
        // The offsets of a group without members can be reset, so the first fetch waits until this one has joined.
        var hasJoined = _assignedFrom is not null || _membership.Epoch > 0;
        if (hasJoined && _cluster.Metadata is var metadata && !ReferenceEquals(metadata, _assignedFrom))
            Assign(metadata);
        var failures = Sessions.Select(static session => session.Failure).Append(_metadata.Failure);
        if (failures.FirstOrDefault(IsPermanent) is { } failure)
            throw failure;
    }

    public async ValueTask DisposeAsync()
    {
        await Background.WhenEnded(LeaveAsync().WaitAsync(CloseTimeout, _options.TimeProvider));
        await _cluster.DisposeAsync();
        await _membership.DisposeAsync();
    }

    private static bool IsPermanent(KafkaException? failure) => failure is { IsRefusedLogin: true }
        or { Code: ErrorCode.TopicAuthorizationFailed or ErrorCode.GroupAuthorizationFailed }
        or { Code: ErrorCode.UnsupportedVersion };

    private async Task LeaveAsync()
    {
        await Background.WhenEnded(Task.WhenAll(_sessions.Values.Select(static session => session.CloseAsync())));
        await _membership.LeaveAsync(GroupMembershipOperation.Default, CancellationToken.None);
    }

    private void Assign(ClusterMetadata metadata)
    {
        _assignedFrom = metadata;
        if (!metadata.Topics.TryGetValue(_topic, out var topic))
            return;
        if (topic.Error == ErrorCode.UnknownTopicOrPartition)
            throw QueueProblems.TopicNotFound(_topic);
        if (!topic.Error.IsRetriable())
            KafkaException.ThrowIfError(topic.Error, $"topic {_topic}");
        var sessions = new List<ShareSession>();
        foreach (var led in topic.Partitions.Where(static one => one.LeaderId >= 0).GroupBy(static one => one.LeaderId))
        {
            if (!_sessions.TryGetValue(led.Key, out var session))
            {
                session = new ShareSession(new ShareLeader(led.Key, _membership.MemberId, _cluster, _options), _topic);
                _sessions[led.Key] = session;
            }
            session.Partitions = [.. led.Select(partition => (topic.Id, partition.Index))];
            sessions.Add(session);
        }
        Sessions = sessions;
    }
}
