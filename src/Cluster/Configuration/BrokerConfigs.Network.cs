namespace Platform.Cluster.Configuration;

/// <content>Listeners, connections and requests.</content>
public static partial class BrokerConfigs
{
    /// <summary>Where the node listens.</summary>
    public static readonly ConfigKey<string> Listeners = Group.Custom("listeners",
        ConfigValueTypes.Text<string>(ConfigType.List, []), "PLAINTEXT://localhost:9092", importance: Importance.High,
        doc: "Addresses to listen on, as a comma-separated list of NAME://host:port. 0.0.0.0 or an empty host means all interfaces, and port "
        + "0 selects a free port. A name that is not a security protocol needs an entry in listener.security.protocol.map.");

    /// <summary>What clients are told.</summary>
    public static readonly ConfigKey<string?> AdvertisedListeners = Group.Custom("advertised.listeners",
        ConfigValueTypes.Text<string?>(ConfigType.List, []), null,
        "Addresses that clients and other nodes use to reach this node, as NAME://host:port. Defaults to listeners. 0.0.0.0 is not "
        + "allowed.", Importance.High);

    /// <summary>Protocol of each listener.</summary>
    public static readonly ConfigKey<string> ListenerSecurityProtocolMap = Group.String(
        "listener.security.protocol.map",
        "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT",
        doc: "Security protocol of each listener, as NAME:PROTOCOL separated by commas.");

    /// <summary>Listener between brokers.</summary>
    public static readonly ConfigKey<string?> InterBrokerListenerName = Group.OptionalString(
        "inter.broker.listener.name",
        "Listener for traffic between brokers. Defaults to the one named by security.inter.broker.protocol.");

    /// <summary>Protocol between brokers.</summary>
    public static readonly ConfigKey<string> SecurityInterBrokerProtocol = Group.String(
        "security.inter.broker.protocol",
        "PLAINTEXT", oneOf: ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"],
        doc: "Security protocol between brokers; names their listener when inter.broker.listener.name is not set.");

    /// <summary>Send buffer of sockets.</summary>
    public static readonly ConfigKey<int> SocketSendBufferBytes = Group.Int("socket.send.buffer.bytes", 100 * Size.KiB,
        min: -1,
        importance: Importance.High, doc: "Send buffer of accepted sockets (SO_SNDBUF). When not set, or -1, the kernel tunes it.");

    /// <summary>Receive buffer of sockets.</summary>
    public static readonly ConfigKey<int> SocketReceiveBufferBytes = Group.Int("socket.receive.buffer.bytes",
        100 * Size.KiB,
        min: -1, importance: Importance.High,
        doc: "Receive buffer of accepted sockets (SO_RCVBUF). When not set, or -1, the kernel tunes it.");

    /// <summary>Backlog of sockets.</summary>
    public static readonly ConfigKey<int> SocketListenBacklogSize = Group.Int("socket.listen.backlog.size", 50, min: 1,
        doc: "Connections that wait to be accepted before the system rejects more. When not set, the backlog is 512.");

    /// <summary>Longest request.</summary>
    public static readonly ConfigKey<int> SocketRequestMaxBytes = Group.Int("socket.request.max.bytes", 100 * Size.MiB,
        min: 1,
        importance: Importance.High, doc: "Maximum request size. The broker closes a connection that sends a larger request.");

    /// <summary>Longest report of a client's metrics.</summary>
    public static readonly ConfigKey<int> TelemetryMaxBytes = Group.Int("telemetry.max.bytes", Size.MiB, min: 1,
        doc: "Maximum size of a client's metrics push, as sent (KIP-714).");

    /// <summary>The number of windows of client quotas.</summary>
    public static readonly ConfigKey<int> QuotaWindowNum = Group.Int("quota.window.num", 11, importance: Importance.Low,
        doc: "Number of windows over which client quotas are averaged. A client can use the quota of all windows "
        + "but one in a burst. Values below 2 count as 2.");

    /// <summary>The length of those windows.</summary>
    public static readonly ConfigKey<int> QuotaWindowSizeSeconds = Group.Int("quota.window.size.seconds", 1,
        importance: Importance.Low, doc: "Length of each window of quota.window.num. Values below 1 count as 1.");

    /// <summary>Requests in progress.</summary>
    public static readonly ConfigKey<int> QueuedMaxRequests = Group.Int("queued.max.requests", 500, min: 1,
        importance: Importance.High, doc: "Requests in progress over all connections before no more are read.",
        noEffect: NotBuilt);

    /// <summary>Bytes of requests in progress.</summary>
    public static readonly ConfigKey<long> QueuedMaxRequestBytes = Group.Long("queued.max.request.bytes", -1, min: -1,
        doc: "Memory for requests that are being received or processed. -1 means 512 MiB, but at least 1/32 and "
        + "at most 1/8 of the heap limit. "
        + "The broker rejects a request that exceeds both this value and an eighth of the heap limit.");

    /// <summary>Requests in progress on a connection.</summary>
    public static readonly ConfigKey<int> ConnectionMaxInFlightRequests = Group.Int(
        "platform.connection.max.in.flight.requests", 512, min: 1,
        doc: "Number of requests per connection that are processed concurrently. Only produce requests of up to 4 KB go beyond 16. "
            + "Responses stay in order. Kafka processes one at a time.");

    /// <summary>Time that a request may stand still on its way.</summary>
    public static readonly ConfigKey<long> RequestReceiveTimeoutMs = Group.Long(
        "platform.request.receive.timeout.ms", 30 * Time.Second, min: 1,
        doc: "Close a connection if the rest of a request does not arrive within this time, to free its memory.");

    /// <summary>Time until an idle connection is closed.</summary>
    public static readonly ConfigKey<long> ConnectionsMaxIdleMs = Group.Long("connections.max.idle.ms",
        10 * Time.Minute,
        doc: "Close a connection that sends no request for this long. A negative value disables the timeout.");

    /// <summary>Lifetime of an authentication.</summary>
    public static readonly ConfigKey<long> ConnectionsMaxReauthMs = Group.Long("connections.max.reauth.ms", 0, min: 0,
        doc: "Time after which a SASL client must reauthenticate (KIP-368). 0 disables reauthentication.");

    /// <summary>Delay of a failed authentication.</summary>
    public static readonly ConfigKey<int> ConnectionFailedAuthenticationDelayMs = Group.Int(
        "connection.failed.authentication.delay.ms", 100, min: 0, importance: Importance.Low,
        doc: "Delay before the broker closes a connection whose authentication failed.");

    /// <summary>Most connections.</summary>
    public static readonly ConfigKey<int> MaxConnections = Group.Int("max.connections", int.MaxValue, min: 0,
        update: ConfigUpdateMode.ClusterWide,
        doc: "Maximum number of connections. A dedicated inter-broker listener is exempt. With a listener prefix, it is an additional limit "
        + "for that listener.");

    /// <summary>Most connections from an address.</summary>
    public static readonly ConfigKey<int> MaxConnectionsPerIp = Group.Int("max.connections.per.ip", int.MaxValue,
        min: 0,
        update: ConfigUpdateMode.ClusterWide, doc: "Maximum number of connections from one IP address.");

    /// <summary>Exceptions from the limit per address.</summary>
    public static readonly ConfigKey<string> MaxConnectionsPerIpOverrides = Group.Custom("max.connections.per.ip.overrides",
        ConfigValueTypes.Text<string>("a list of host:count, such as 10.0.0.7:200,app-1:50", text => HostLimits.Problem(text) is null,
            text => HostLimits.Problem(text)!), "",
        update: ConfigUpdateMode.ClusterWide,
        doc: "Per-host overrides of max.connections.per.ip. Host names are resolved when the config changes.");

    /// <summary>New connections a second.</summary>
    public static readonly ConfigKey<int> MaxConnectionCreationRate = Group.Int("max.connection.creation.rate",
        int.MaxValue,
        min: 0, update: ConfigUpdateMode.ClusterWide,
        doc: "Maximum number of new connections per second (KIP-612). 0 is treated as 1. With a listener prefix, it is an additional limit "
        + "for that listener.");

    /// <summary>Largest fetch response.</summary>
    public static readonly ConfigKey<int> FetchMaxBytes = Group.Int("fetch.max.bytes", 55 * Size.MiB, min: 1024,
        doc: "Maximum size of a fetch response, regardless of the client's limit. The first batch is always returned.");

    /// <summary>Fetch sessions.</summary>
    public static readonly ConfigKey<int> MaxIncrementalFetchSessionCacheSlots = Group.Int(
        "max.incremental.fetch.session.cache.slots", 1000, min: 0,
        doc: "Maximum number of incremental fetch sessions (KIP-227).");

    /// <summary>Partitions in a response of DescribeTopicPartitions.</summary>
    public static readonly ConfigKey<int> MaxRequestPartitionSizeLimit = Group.Int("max.request.partition.size.limit",
        2000,
        min: 1, doc: "Maximum number of partitions in a DescribeTopicPartitions response.");

    /// <summary>Network threads.</summary>
    public static readonly ConfigKey<int> NumNetworkThreads = Group.Int("num.network.threads", 3, min: 1,
        importance: Importance.High, update: ConfigUpdateMode.ClusterWide,
        noEffect: "connections share one thread per CPU core",
        doc: "In Kafka, the number of network threads.");

    /// <summary>Request threads.</summary>
    public static readonly ConfigKey<int> NumIoThreads = Group.Int("num.io.threads", 8, min: 1,
        importance: Importance.High,
        update: ConfigUpdateMode.ClusterWide,
        doc: "Maximum number of parallel reads, and of parallel writes, in each slow log directory. Requests for a fast one run on the "
        + "thread that receives them.");

    /// <summary>Background threads.</summary>
    public static readonly ConfigKey<int> BackgroundThreads = Group.Int("background.threads", 10, min: 1,
        importance: Importance.High, update: ConfigUpdateMode.ClusterWide,
        noEffect: "background work shares the thread pool", doc: "In Kafka, the number of background threads.");

    /// <summary>Versions that may still change.</summary>
    public static readonly ConfigKey<bool> UnstableApiVersionsEnable = Group.Boolean(
        "unstable.api.versions.enable", false, importance: Importance.Low,
        doc: "Enable API versions that Kafka may still change: InitProducerId 6, which transaction.two.phase.commit.enable requires.");
}
