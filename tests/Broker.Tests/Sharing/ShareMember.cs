using Platform.Client.Network;
using Platform.Cluster.Sharing;
using Platform.Protocol.Records;

namespace Platform.Broker.Tests.Sharing;

/// <summary>A member of a share group that sends one request at a time and says of each record what the test wants.</summary>
internal sealed class ShareMember(TestCluster cluster, string group, string topic) : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private BrokerConnection? _coordinator;
    private BrokerConnection? _leader;
    private int _session;

    public string Id { get; } = Uuid.Random().ToString();

    public int Epoch { get; private set; }

    /// <summary>The <c>fetch.min.bytes</c> of its fetches.</summary>
    public int MinBytes { get; set; }

    public Uuid TopicId { get; private set; }

    /// <summary>Joins; returns when the member has the partition.</summary>
    public static async Task<ShareMember> JoinAsync(TestCluster cluster, string group, string topic)
    {
        var member = new ShareMember(cluster, group, topic);
        await Eventually.MatchAsync(() => member.HeartbeatAsync(), beat => beat.Assignment?.TopicPartitions is [_]);
        return member;
    }

    /// <summary>Sends a sign of life, to a coordinator that is asked for when there is none.</summary>
    public async Task<ShareGroupHeartbeatResponse> HeartbeatAsync(int? epoch = null)
    {
        using var limit = new CancellationTokenSource(Patience);
        while (true)
        {
            _coordinator ??= await ConnectAsync(await FindCoordinatorAsync());
            var response = await _coordinator.SendAsync(new ShareGroupHeartbeatRequest
            {
                GroupId = group,
                MemberId = Id,
                MemberEpoch = epoch ?? Epoch,
                SubscribedTopicNames = [topic],
            });
            if (response.ErrorCode is not (ErrorCode.NotCoordinator or ErrorCode.CoordinatorLoadInProgress or ErrorCode.CoordinatorNotAvailable))
            {
                Epoch = response.ErrorCode == ErrorCode.None ? Math.Max(0, response.MemberEpoch) : Epoch;
                return response;
            }
            Assert.False(limit.IsCancellationRequested, $"{group} has no coordinator");
            _coordinator = null;
        }
    }

    /// <summary>Gets records, and says what became of others.</summary>
    public async Task<ShareFetchResponse> FetchAsync(
        int most = 1_000, int waitMs = 0, int? session = null, params (long First, long Last, Verdict Verdict)[] told)
    {
        await EnsureLeaderAsync();
        var response = await _leader!.SendAsync(new ShareFetchRequest
        {
            GroupId = group,
            MemberId = Id,
            ShareSessionEpoch = session ?? _session,
            MaxWaitMs = waitMs,
            MinBytes = MinBytes,
            MaxRecords = most,
            MaxBytes = 1 << 20,
            Topics = _session == 0 || told.Length > 0 ? [new()
            {
                TopicId = TopicId,
                Partitions = [new() { AcknowledgementBatches = [.. told.Select(one => new ShareFetchRequest.AcknowledgementBatch
                {
                    FirstOffset = one.First,
                    LastOffset = one.Last,
                    AcknowledgeTypes = [(sbyte)one.Verdict],
                })] }],
            }] : [],
        });
        if (response.ErrorCode == ErrorCode.None && session is null)
            _session++;
        return response;
    }

    /// <summary>The ranges that the member gets, with how often they were handed out; waits until there are some.</summary>
    public async Task<List<(long First, long Last, int Deliveries)>> TakeAsync(int most = 1_000)
    {
        using var limit = new CancellationTokenSource(Patience);
        while (true)
        {
            var response = await FetchAsync(most, waitMs: 500);
            if (response.ErrorCode is ErrorCode.None && Only(response) is { ErrorCode: ErrorCode.None, AcquiredRecords.Count: > 0 } got)
            {
                Assert.True(RecordBatches.CompleteBytes(got.Records.Memory.Span) > 0);
                return got.AcquiredRecords.ConvertAll(range => (range.FirstOffset, range.LastOffset, (int)range.DeliveryCount));
            }
            Assert.False(limit.IsCancellationRequested, $"{topic} has no records for {group}");
            if (response.ErrorCode != ErrorCode.None || Only(response)?.ErrorCode is not (null or ErrorCode.None))
                Disconnect();
        }
    }

    /// <summary>Says what became of records.</summary>
    public async Task<ErrorCode> SayAsync(Verdict verdict, long first, long last) =>
        Only(await FetchAsync(most: 0, told: (first, last, verdict)))!.AcknowledgeErrorCode;

    /// <summary>Goes without a word, or as if its process were killed.</summary>
    public void Disconnect()
    {
        _leader?.Dispose();
        (_leader, _session) = (null, 0);
    }

    public ValueTask DisposeAsync()
    {
        _coordinator?.Dispose();
        Disconnect();
        return default;
    }

    public static ShareFetchResponse.PartitionData? Only(ShareFetchResponse response) => response.Responses.SingleOrDefault()?.Partitions.Single();

    private async Task EnsureLeaderAsync()
    {
        using var limit = new CancellationTokenSource(Patience);
        while (_leader is null)
        {
            await using var admin = cluster.Admin();
            var described = await admin.DescribeTopicAsync(topic);
            TopicId = described.Id;
            if (cluster.Running.ContainsKey(described.Partition(0)!.LeaderId))
                _leader = await ConnectAsync(described.Partition(0)!.LeaderId);
            Assert.False(limit.IsCancellationRequested, $"{topic} has no leader");
        }
    }

    private Task<int> FindCoordinatorAsync() => Eventually.MatchAsync(async () =>
    {
        using var any = await ConnectAsync(cluster.Running.Keys.Min());
        var found = (await any.SendAsync(new FindCoordinatorRequest { CoordinatorKeys = [group] })).Coordinators[0];
        return found.ErrorCode == ErrorCode.None ? found.NodeId : -1;
    }, cluster.Running.ContainsKey, $"a coordinator of {group}");

    private Task<BrokerConnection> ConnectAsync(int broker) =>
        BrokerConnection.ConnectAsync(BrokerEndpoint.Parse(cluster.Running[broker].BootstrapServers), new ClientOptions { BootstrapServers = "unused:1" });
}
