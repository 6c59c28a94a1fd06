using Platform.Client.Network;

namespace Platform.Broker.Replication;

/// <summary>What fetchers are made of.</summary>
internal sealed record ReplicaFetcherOptions
{
    /// <summary>This broker.</summary>
    public required int BrokerId { get; init; }

    /// <summary>Epoch of its registration; -1 before it.</summary>
    public required Func<long> BrokerEpoch { get; init; }

    /// <summary>Where a broker listens for others; null while it is not registered.</summary>
    public required Func<int, BrokerEndpoint?> EndpointOf { get; init; }

    /// <summary>Fetchers for each leader (num.replica.fetchers).</summary>
    public required int FetchersPerLeader { get; init; }

    /// <summary>Bytes of a partition (replica.fetch.max.bytes).</summary>
    public required int PartitionMaxBytes { get; init; }

    /// <summary>Bytes of a response (replica.fetch.response.max.bytes).</summary>
    public required int ResponseMaxBytes { get; init; }

    /// <summary>Bytes that the leader waits for (replica.fetch.min.bytes).</summary>
    public required int MinBytes { get; init; }

    /// <summary>How long it waits for them (replica.fetch.wait.max.ms).</summary>
    public required int MaxWaitMs { get; init; }

    /// <summary>Pause after an error (replica.fetch.backoff.ms).</summary>
    public required int BackoffMs { get; init; }

    /// <summary>Connections to leaders.</summary>
    public required ClientOptions Client { get; init; }

    /// <summary>Running totals.</summary>
    public required ReplicaCounters Counters { get; init; }

    /// <summary>The log of the process.</summary>
    public required ILogger Logger { get; init; }

    /// <summary>Takes the begin of logs from remote storage; null when no topic of this cluster is tiered.</summary>
    public BuildFromRemote? BuildFromRemote { get; set; }

    /// <summary>The clock.</summary>
    public TimeProvider Time => Client.TimeProvider;

    /// <summary>The time by which fetchers wait, in ms; see <see cref="SteadyClock"/>.</summary>
    public long NowMs => Time.SteadyMs();

    /// <summary>One fetcher decrypts, checks and writes on one core. A simulation must not depend on the machine.</summary>
    public static int FetchersFor(BrokerConfig config, TimeProvider time, int cores)
    {
        const int coresPerFetcher = 4;
        const int maxDefaultFetchers = 4;
        var key = BrokerConfigs.NumReplicaFetchers;
        var isSet = config.EntriesFor(key).First().Source != ConfigSource.Default;
        return isSet || time is IEventLoop ? config[key] : Math.Clamp(cores / coresPerFetcher, 1, maxDefaultFetchers);
    }

    /// <summary>As the settings of a broker say.</summary>
    public static ReplicaFetcherOptions From(BrokerConfig config, TimeProvider time, ReplicaCounters counters,
        Func<long> brokerEpoch, Func<int, BrokerEndpoint?> endpointOf, ILogger logger,
        Func<BrokerEndpoint, CancellationToken, Task<IBrokerTransport>>? connect = null, ClientSecurity? security = null) => new()
        {
            BrokerId = config.Node.Id,
            BrokerEpoch = brokerEpoch,
            EndpointOf = endpointOf,
            FetchersPerLeader = FetchersFor(config, time, Environment.ProcessorCount),
            PartitionMaxBytes = config[BrokerConfigs.ReplicaFetchMaxBytes],
            ResponseMaxBytes = config[BrokerConfigs.ReplicaFetchResponseMaxBytes],
            MinBytes = config[BrokerConfigs.ReplicaFetchMinBytes],
            MaxWaitMs = config[BrokerConfigs.ReplicaFetchWaitMaxMs],
            BackoffMs = config[BrokerConfigs.ReplicaFetchBackoffMs],
            Counters = counters,
            Logger = logger,
            Client = new ClientOptions
            {
                ClientId = $"broker-{config.Node.Id}-fetcher",
                RequestTimeoutMs = config[BrokerConfigs.ReplicaSocketTimeoutMs],
                SocketConnectionSetupTimeoutMs = config[BrokerConfigs.ReplicaSocketTimeoutMs],
                TimeProvider = time,
                Connect = connect ?? PolledConnect(security, time),
                Security = security,
            },
        };

    private static Func<BrokerEndpoint, CancellationToken, Task<IBrokerTransport>>? PolledConnect(ClientSecurity? security, TimeProvider time) =>
        PortableIo.UsesLinuxCalls ? LeaderTransport.Connector(security?.Tls, time) : null;
}
