using Platform.Client.Configuration;
using Platform.Client.Consuming;
using Platform.Client.Consuming.Assignors;
using Platform.Client.Producing;
using Platform.Protocol.Records;

namespace Platform.Client.Binding;

/// <summary>Maps Kafka's property names, and librdkafka's aliases, to options. Each method reads every name that it supports,
/// because <see cref="PropertyNames"/> learns the names from it.</summary>
internal static class ClientOptionsReader
{
    private const string JavaConsumerPackage = "org.apache.kafka.clients.consumer.";

    private static readonly (string, Acks)[] AcksChoices =
        [("all", Acks.All), ("-1", Acks.All), ("1", Acks.Leader), ("0", Acks.None), ("leader", Acks.Leader), ("none", Acks.None)];

    private static readonly (string, AutoOffsetReset)[] ResetChoices =
    [
        ("earliest", AutoOffsetReset.Earliest), ("latest", AutoOffsetReset.Latest), ("none", AutoOffsetReset.None),
        ("smallest", AutoOffsetReset.Earliest), ("largest", AutoOffsetReset.Latest), ("error", AutoOffsetReset.None),
    ];

    private static readonly (string, IsolationLevel)[] IsolationChoices =
        [("read_uncommitted", IsolationLevel.ReadUncommitted), ("read_committed", IsolationLevel.ReadCommitted)];

    // Properties must name their cluster, as in Kafka. The default of the options, localhost, would hide the omission.
    public static ClientOptions ReadClient(PropertyReader reader) =>
        ReadClient(reader, new ClientOptions { BootstrapServers = "" });

    public static ProducerOptions ReadProducer(PropertyReader reader) =>
        ReadProducer(reader, new ProducerOptions { BootstrapServers = "" });

    public static ConsumerOptions ReadConsumer(PropertyReader reader) =>
        ReadConsumer(reader, new ConsumerOptions { BootstrapServers = "" });

    private static ClientOptions ReadClient(PropertyReader reader, ClientOptions defaults)
    {
        // These values describe what the client always does. Files from other clients often contain them.
        reader.Choice(["use_all_dns_ips"], "client.dns.lookup");
        reader.Choice(["rebootstrap"], "metadata.recovery.strategy");
        return defaults with
        {
            BootstrapServers = reader.Text("bootstrap.servers", "metadata.broker.list") ?? defaults.BootstrapServers,
            ClientId = reader.Text("client.id") ?? defaults.ClientId,
            RequestTimeoutMs = reader.Int32(min: 1, "request.timeout.ms") ?? defaults.RequestTimeoutMs,
            DefaultApiTimeoutMs = reader.Int32(min: 0, "default.api.timeout.ms") ?? defaults.DefaultApiTimeoutMs,
            ReconnectBackoffMs = reader.Int32(min: 0, "reconnect.backoff.ms") ?? defaults.ReconnectBackoffMs,
            ReconnectBackoffMaxMs = reader.Int32(min: 0, "reconnect.backoff.max.ms") ?? defaults.ReconnectBackoffMaxMs,
            RetryBackoffMs = reader.Int32(min: 0, "retry.backoff.ms") ?? defaults.RetryBackoffMs,
            RetryBackoffMaxMs = reader.Int32(min: 0, "retry.backoff.max.ms") ?? defaults.RetryBackoffMaxMs,
            MetadataMaxAgeMs = reader.Int32(min: 0, "metadata.max.age.ms") ?? defaults.MetadataMaxAgeMs,
            ConnectionsMaxIdleMs = IdleLimitOf(reader.Int32(min: -1, "connections.max.idle.ms")) ?? defaults.ConnectionsMaxIdleMs,
            SocketConnectionSetupTimeoutMs = reader.Int32(min: 1, "socket.connection.setup.timeout.ms") ?? defaults.SocketConnectionSetupTimeoutMs,
            MaxResponseBytes = reader.Int32(min: 1, "receive.message.max.bytes") ?? defaults.MaxResponseBytes,
        };
    }

    public static ProducerOptions ReadProducer(PropertyReader reader, ProducerOptions defaults)
    {
        if (reader.Int32(min: 0, "retries", "message.send.max.retries") is not (null or int.MaxValue))
            throw new FormatException($"retries can only be {int.MaxValue}. Remove it, and limit retries with delivery.timeout.ms");
        defaults = (ProducerOptions)ReadClient(reader, defaults);
        var compression = reader.Choice(ByName<CompressionType>(), "compression.type", "compression.codec") ?? defaults.CompressionType;
        return defaults with
        {
            Acks = reader.Choice(AcksChoices, "acks", "request.required.acks") ?? defaults.Acks,
            LingerMs = reader.Int32(min: 0, "linger.ms", "queue.buffering.max.ms") ?? defaults.LingerMs,
            // Kafka's 0 turns batching off, and so does 1.
            BatchSize = Math.Max(1, reader.Int32(min: 0, "batch.size") ?? defaults.BatchSize),
            EnableIdempotence = reader.Boolean("enable.idempotence"),
            TransactionalId = reader.Text("transactional.id"),
            TransactionTimeoutMs = reader.Int32(min: 1, "transaction.timeout.ms") ?? defaults.TransactionTimeoutMs,
            TransactionTwoPhaseCommitEnable = reader.Boolean("transaction.two.phase.commit.enable") ?? defaults.TransactionTwoPhaseCommitEnable,
            MaxInFlightRequestsPerConnection =
                reader.Int32(min: 1, "max.in.flight.requests.per.connection", "max.in.flight") ?? defaults.MaxInFlightRequestsPerConnection,
            DeliveryTimeoutMs = reader.Int32(min: 1, "delivery.timeout.ms", "message.timeout.ms") ?? defaults.DeliveryTimeoutMs,
            MaxBlockMs = reader.Int32(min: 0, "max.block.ms") ?? defaults.MaxBlockMs,
            MaxRequestSize = reader.Int32(min: 1, "max.request.size", "message.max.bytes") ?? defaults.MaxRequestSize,
            BufferMemory = reader.Int64(min: 1, "buffer.memory") ?? defaults.BufferMemory,
            CompressionType = compression,
            CompressionLevel = ReadCompressionLevel(reader, compression),
            Partitioner = reader.Choice(["murmur2_random", "consistent_random"], "partitioner") == "consistent_random" ? Partitioners.ConsistentRandom : null,
        };
    }

    public static ConsumerOptions ReadConsumer(PropertyReader reader, ConsumerOptions defaults)
    {
        defaults = (ConsumerOptions)ReadClient(reader, defaults);
        return defaults with
        {
            GroupId = reader.Text("group.id"),
            GroupInstanceId = reader.Text("group.instance.id"),
            GroupProtocol = reader.Choice(ByName<GroupProtocol>(), "group.protocol") ?? defaults.GroupProtocol,
            GroupRemoteAssignor = reader.Text("group.remote.assignor"),
            PartitionAssignmentStrategy = reader.Text("partition.assignment.strategy") is { } names
                ? [.. names.Split(',', StringSplitOptions.TrimEntries).Select(AssignorOf)]
                : defaults.PartitionAssignmentStrategy,
            SessionTimeoutMs = reader.Int32(min: 1, "session.timeout.ms") ?? defaults.SessionTimeoutMs,
            HeartbeatIntervalMs = reader.Int32(min: 1, "heartbeat.interval.ms") ?? defaults.HeartbeatIntervalMs,
            MaxPollIntervalMs = reader.Int32(min: 1, "max.poll.interval.ms") ?? defaults.MaxPollIntervalMs,
            EnableAutoCommit = reader.Boolean("enable.auto.commit") ?? defaults.EnableAutoCommit,
            AutoCommitIntervalMs = reader.Int32(min: 0, "auto.commit.interval.ms") ?? defaults.AutoCommitIntervalMs,
            AutoOffsetReset = reader.Choice(ResetChoices, "auto.offset.reset") ?? defaults.AutoOffsetReset,
            IsolationLevel = reader.Choice(IsolationChoices, "isolation.level") ?? defaults.IsolationLevel,
            MaxPollRecords = reader.Int32(min: 1, "max.poll.records") ?? defaults.MaxPollRecords,
            FetchMinBytes = reader.Int32(min: 0, "fetch.min.bytes") ?? defaults.FetchMinBytes,
            FetchMaxBytes = reader.Int32(min: 0, "fetch.max.bytes") ?? defaults.FetchMaxBytes,
            FetchMaxWaitMs = reader.Int32(min: 0, "fetch.max.wait.ms", "fetch.wait.max.ms") ?? defaults.FetchMaxWaitMs,
            MaxPartitionFetchBytes = reader.Int32(min: 0, "max.partition.fetch.bytes", "fetch.message.max.bytes") ?? defaults.MaxPartitionFetchBytes,
            CheckCrcs = reader.Boolean("check.crcs") ?? defaults.CheckCrcs,
            ClientRack = reader.Text("client.rack") ?? defaults.ClientRack,
            AllowAutoCreateTopics = reader.Boolean("allow.auto.create.topics") ?? defaults.AllowAutoCreateTopics,
            ExcludeInternalTopics = reader.Boolean("exclude.internal.topics") ?? defaults.ExcludeInternalTopics,
        };
    }

    // Kafka turns the limit off with -1, and librdkafka with 0.
    private static int? IdleLimitOf(int? milliseconds) => milliseconds <= 0 ? int.MaxValue : milliseconds;

    private static (string, T)[] ByName<T>() where T : struct, Enum => [.. Enum.GetValues<T>().Select(value => (value.ToString().ToLowerInvariant(), value))];

    private static int? ReadCompressionLevel(PropertyReader reader, CompressionType type)
    {
        var anyCodec = reader.Integer(-1, 12, "compression.level");
        var gzip = reader.Integer(-1, 9, "compression.gzip.level");
        var lz4 = reader.Integer(1, 17, "compression.lz4.level");
        var zstd = reader.Integer(-131_072, 22, "compression.zstd.level");
        if (type == CompressionType.Zstd && zstd is not null)
            return (int)zstd;
        var level = type switch
        {
            CompressionType.Gzip => gzip ?? anyCodec,
            CompressionType.Lz4 => lz4 ?? anyCodec,
            _ => anyCodec,
        };
        return level == -1 ? null : (int?)level;
    }

    private static IPartitionAssignor AssignorOf(string name)
    {
        var shortName = name.Replace(JavaConsumerPackage, "", StringComparison.Ordinal).Replace("Assignor", "", StringComparison.Ordinal);
        IPartitionAssignor[] assignors =
            [PartitionAssignors.Range, PartitionAssignors.RoundRobin, PartitionAssignors.Sticky, PartitionAssignors.CooperativeSticky];
        return Array.Find(assignors, assignor => PropertyReader.AreSameChoice(assignor.Name, shortName)) ?? throw new FormatException(
            $"partition.assignment.strategy must list {string.Join(" or ", assignors.Select(assignor => assignor.Name))}, not '{name}'");
    }
}
