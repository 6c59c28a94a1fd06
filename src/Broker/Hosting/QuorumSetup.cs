using Platform.Broker.Quorum;
using Platform.Broker.Security;
using Platform.Client.Network;
using Platform.Cluster.Controller;
using Platform.Cluster.Raft;
using Platform.Storage.Manager;

namespace Platform.Broker.Hosting;

/// <summary>Builds the quorum of a node, and the ways to it, from the node's settings.</summary>
internal static class QuorumSetup
{
    /// <summary>Options of a node whose quorum has fixed voters.</summary>
    public static ControllerLoopOptions Options(BrokerConfig config, BrokerHostOptions options, string clusterId,
        LogManager logs, IRaftTransport transport, QuorumAddresses addresses, Action<Exception> onFatal)
    {
        var log = MetadataLog.Of(logs, config, options.Files);
        var local = new ReplicaKey(config.Node.Id, DirectoryIdOf(logs));
        var isFixed = config.Node.Voters.Count > 0;
        var initial = isFixed ? null : log.Snapshots.ReadVoters(SnapshotStore.Bootstrap);
        var voters = initial ?? Voters(config);
        var random = options.Random;
        return new ControllerLoopOptions
        {
            Config = config,
            IsCombined = config.Node is { IsBroker: true, IsController: true },
            Placer = new StripedReplicaPlacer(random),
            NewTopicId = options.NewId,
            FormattedWith = () => BootstrapFile.Read(options.Files, config.Node.MetadataLogDir),
            Logger = options.LoggerFactory.CreateLogger<ControllerLoop>(),
            OnFatal = onFatal,
            ConnectToBroker = config.Node.IsController && config[BrokerConfigs.CrashDetectionEnable] ? options.Connect ?? ConnectPlainAsync : null,
            Raft = new RaftDriverOptions
            {
                ClusterId = clusterId,
                Local = local,
                Voters = voters,
                AreVotersInitial = initial is not null,
                Address = config.Node.IsController ? AddressOf(config, local) ?? FixedAddress(voters, local) : null,
                Addresses = addresses,
                Log = log,
                StateFile = new QuorumStateFile(options.Files, log.DirectoryPath, voters),
                Transport = transport,
                Time = options.Time,
                Random = random,
                Settings = Settings(config),
                RetentionBytes = config[BrokerConfigs.MetadataMaxRetentionBytes],
                RetentionMs = config[BrokerConfigs.MetadataMaxRetentionMs],
            },
        };
    }

    /// <summary>The way of raft to the other voters.</summary>
    public static ClientRaftTransport Transport(
        BrokerConfig config, BrokerHostOptions options, string clusterId, QuorumAddresses addresses) => new(
        Connections(config, options, addresses, config[BrokerConfigs.ControllerQuorumRequestTimeoutMs]),
        clusterId, options.Time, options.LoggerFactory.CreateLogger<ClientRaftTransport>());

    /// <summary>A way of the broker to the active controller, with a connection of its own.</summary>
    public static ControllerChannel Channel(NodeParts node)
    {
        var timeoutMs = node.Config[BrokerConfigs.ControllerSocketTimeoutMs];
        return new ControllerChannel(node.Quorum, LocalChannel(node), Connections(node.Config, node.Options, node.Addresses, timeoutMs),
            TimeSpan.FromMilliseconds(timeoutMs), node.Options.Time);
    }

    /// <summary>The controller of this very node.</summary>
    public static LocalControllerChannel LocalChannel(NodeParts node)
    {
        // Less than a follower may be without an answer: one that asks for its own vote waits for this one.
        var limit = TimeSpan.FromMilliseconds(node.Config[BrokerConfigs.ControllerQuorumFetchTimeoutMs] / 2.0);
        return new LocalControllerChannel(node.Quorum, new VoterAddition(node.Quorum, node.ClusterId, limit,
            ClientOptions(node.Config, node.Options, node.Config[BrokerConfigs.ControllerQuorumRequestTimeoutMs])));
    }

    /// <summary>Finds another process that has this controller's id.</summary>
    public static DuplicateNodeCheck Duplicates(NodeParts node) => new(node.Quorum.Local, node.ClusterId,
        () => node.Addresses.Voters.Find(node.NodeId),
        ClientOptions(node.Config, node.Options, node.Config[BrokerConfigs.ControllerQuorumRequestTimeoutMs]));

    /// <summary>Finds an active controller other than this node.</summary>
    public static OtherQuorumCheck OtherQuorums(BrokerConfig config, BrokerHostOptions options, string clusterId) => new(
        config.Node.Id, clusterId, [.. config.Node.BootstrapServers, .. config.Node.Voters.Select(static voter => voter.Address)],
        ClientOptions(config, options, config[BrokerConfigs.ControllerQuorumRequestTimeoutMs]));

    private static Task<IBrokerTransport> ConnectPlainAsync(BrokerEndpoint endpoint, CancellationToken cancellation) =>
        SocketTransport.ConnectAsync(endpoint, tls: null, cancellation);

    private static VoterConnections Connections(
        BrokerConfig config, BrokerHostOptions options, QuorumAddresses addresses, int timeoutMs) =>
        new(addresses, ClientOptions(config, options, timeoutMs));

    private static ClientOptions ClientOptions(BrokerConfig config, BrokerHostOptions options, int timeoutMs) => new()
    {
        ClientId = $"node-{config.Node.Id}",
        RequestTimeoutMs = timeoutMs,
        SocketConnectionSetupTimeoutMs = timeoutMs,
        TimeProvider = options.Time,
        Security = NodeSecurity.ForControllers(config),
        Connect = options.Connect,
    };

    /// <summary>What is known of the quorum's addresses before the log is read.</summary>
    public static QuorumAddresses Addresses(BrokerConfig config, BrokerHostOptions options) =>
        new(config.Node.Id, Voters(config), config.Node.BootstrapServers, options.BoundControllers);

    /// <summary>Where a controller is found, as its entry among the voters says; null while its port is whichever is
    /// free.</summary>
    public static Voter? AddressOf(BrokerConfig config, ReplicaKey key) =>
        config.Node.Listeners.Advertised.FirstOrDefault(e => config.Node.Listeners.IsController(e.ListenerName)) is
        { Port: > 0 } listener
            ? new Voter(key, AdvertisedHost.Of(listener, config.Node), listener.Port, listener.ListenerName)
            : null;

    // With a port that is whichever is free, as in tests, the setting of the voters says as much as is known.
    private static Voter? FixedAddress(VoterSet voters, ReplicaKey local) =>
        voters.Find(local.Id) is { } voter && voter.Key.DirectoryId == Uuid.Zero ? voter with { Key = local } : null;

    // That of the metadata log: what a voter has promised lies there, and goes with it (KIP-853).
    private static Uuid DirectoryIdOf(LogManager logs) => logs.Get(MetadataLog.Partition.TopicPartition)!.LogDirectory.Id;

    private static VoterSet Voters(BrokerConfig config) => config.Node.Voters.Count == 0 ? VoterSet.Empty : new(
        config.Node.Voters.Select(v => new Voter(ReplicaKey.Of(v.NodeId), v.Address.Host, v.Address.Port)));

    private static RaftSettings Settings(BrokerConfig config) => new()
    {
        FetchTimeoutMs = config[BrokerConfigs.ControllerQuorumFetchTimeoutMs],
        ElectionTimeoutMs = config[BrokerConfigs.ControllerQuorumElectionTimeoutMs],
        ElectionBackoffMaxMs = config[BrokerConfigs.ControllerQuorumElectionBackoffMaxMs],
        RequestTimeoutMs = config[BrokerConfigs.ControllerQuorumRequestTimeoutMs],
        RetryBackoffMs = config[BrokerConfigs.ControllerQuorumRetryBackoffMs],
        JoinsByItself = config[BrokerConfigs.ControllerQuorumAutoJoinEnable],
        InitialNodes = config.Node.InitialNodes,
    };
}
