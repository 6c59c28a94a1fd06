using Platform.Client.Network;

namespace Platform.Broker.Tests.Apis.Errors;

/// <summary>Two brokers that tests send wrong requests to. Groups have room for two members, and one broker coordinates them all. Everybody is
/// User:ANONYMOUS, to whom the topic and the groups called <see cref="Secret"/> are closed.</summary>
public sealed class ErrorCluster : IAsyncLifetime
{
    public const string Open = "open", Remote = "remote", Secret = "secret";
    public const int MostMembers = 2, MostSessions = 20;

    /// <summary>Of each kind a group that reads <see cref="Secret"/>, from the time when everybody could: so it is called, with the kind in front.</summary>
    public const string OfSecret = "-of-secret";

    private TestCluster _cluster = null!;
    private BrokerConnection _connection = null!;
    private int _coordinator;

    /// <summary>A topic whose only partition is led by the broker that is asked.</summary>
    public Uuid OpenId { get; private set; }

    /// <summary>A topic whose only partition is led by the other broker.</summary>
    public Uuid RemoteId { get; private set; }

    public Uuid SecretId { get; private set; }

    public string BootstrapServers => _cluster.BootstrapServers;

    public async Task InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(["broker,controller", "broker"], new()
        {
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["allow.everyone.if.no.acl.found"] = "true",
            ["offsets.topic.num.partitions"] = "1",
            ["offsets.topic.replication.factor"] = "1",
            ["share.coordinator.state.topic.replication.factor"] = "1",
            ["share.coordinator.state.topic.min.isr"] = "1",
            ["group.consumer.max.size"] = $"{MostMembers}",
            ["group.share.max.size"] = $"{MostMembers}",
            ["group.streams.max.size"] = $"{MostMembers}",
            ["group.share.max.share.sessions"] = $"{MostSessions}",
            // Nobody sends signs of life here.
            ["group.consumer.session.timeout.ms"] = "900000",
            ["group.share.session.timeout.ms"] = "900000",
            ["group.streams.session.timeout.ms"] = "900000",
        });
        _coordinator = await FindCoordinatorAsync();
        _connection = await ConnectAsync();
        (OpenId, SecretId) = (await CreateAsync(Open, _coordinator), await CreateAsync(Secret, _coordinator));
        RemoteId = await CreateAsync(Remote, _cluster.Running.Keys.First(id => id != _coordinator));
        await ReadSecretAsync();
        await using var admin = _cluster.Admin();
        await admin.CreateAclsAsync([OnlyFor(AclResourceType.Topic), OnlyFor(AclResourceType.Group)]);
    }

    public async Task DisposeAsync()
    {
        _connection.Dispose();
        await _cluster.DisposeAsync();
    }

    /// <summary>Sends a request to the broker that coordinates all groups.</summary>
    public async Task<TResponse> AskAsync<TResponse>(IRequest<TResponse> request, short? version = null)
        where TResponse : IResponse, new() => await _connection.SendAsync(request, new() { MaxVersion = version });

    /// <summary>Writes a record; returns when it is there for readers.</summary>
    public async Task SendRecordAsync(string topic)
    {
        await using var producer = _cluster.Producer();
        await producer.SendAsync(new(topic, "record"u8.ToArray()));
    }

    /// <summary>A connection of its own to the same broker. Share sessions end with theirs.</summary>
    internal Task<BrokerConnection> ConnectAsync() => BrokerConnection.ConnectAsync(
        BrokerEndpoint.Parse(_cluster.Running[_coordinator].BootstrapServers), new ClientOptions { BootstrapServers = "unused:1" });

    private static AclBinding OnlyFor(AclResourceType type) =>
        new(type, Secret, AclPatternType.Literal, "User:bob", AclBinding.Wildcard, AclOperation.All, AclPermission.Allow);

    private async Task<int> FindCoordinatorAsync()
    {
        await using var client = new KafkaCluster(new ClientOptions { BootstrapServers = _cluster.BootstrapServers });
        var request = new FindCoordinatorRequest { CoordinatorKeys = ["any"] };
        var found = await UntilAsync(async () => (await client.SendAsync(request, Destination.Node(1), default, default)).Coordinators[0],
            static found => found.ErrorCode);
        return found.NodeId;
    }

    private async Task<Uuid> CreateAsync(string topic, int leader) => (await UntilAsync(async () => (await AskAsync(new CreateTopicsRequest
    {
        TimeoutMs = 30_000,
        Topics = [new() { Name = topic, NumPartitions = -1, ReplicationFactor = -1, Assignments = [new() { PartitionIndex = 0, BrokerIds = [leader] }] }],
    })).Topics[0], static created => created.ErrorCode)).TopicId;

    private async Task ReadSecretAsync()
    {
        await UntilAsync(() => AskAsync(Beats.Consumer("consumer" + OfSecret, "m", Secret)), static answer => answer.ErrorCode);
        await UntilAsync(() => AskAsync(Beats.Share("share" + OfSecret, "m", Secret)), static answer => answer.ErrorCode);
        await UntilAsync(() => AskAsync(Beats.Streams("streams" + OfSecret, "m", Secret)), static answer => answer.ErrorCode);
    }

    // Brokers take a moment to lead, and to load what there is of groups.
    private static async Task<T> UntilAsync<T>(Func<Task<T>> ask, Func<T, ErrorCode> errorOf)
    {
        var response = await Eventually.MatchAsync(ask, response => !errorOf(response).IsRetriable());
        Assert.Equal(ErrorCode.None, errorOf(response));
        return response;
    }
}

/// <summary>The tests that share the cluster.</summary>
[CollectionDefinition(Name)]
public sealed class Errors : ICollectionFixture<ErrorCluster>
{
    public const string Name = "errors";
}
