using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Client.Consuming;
using Platform.Client.Metadata;
using Platform.Client.Producing;

namespace Platform.Operations.Services;

/// <summary>Creates, checks, declares and reads a topic in which a service keeps state.</summary>
/// <param name="kind">The topic's declaration.</param>
/// <param name="admin">The service's client.</param>
/// <param name="name">Null for the default name.</param>
/// <param name="logger">Receives the problems that do not stop the service.</param>
internal sealed partial class StateTopic(TopicKind kind, AdminClient admin, string? name = null, ILogger? logger = null)
{
    private const string CleanupPolicy = "cleanup.policy";
    private const int MaxReplicas = 3;
    private const short BrokerDefault = -1;

    private static readonly TimeSpan CreateBackoff = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan DeclareTimeout = TimeSpan.FromSeconds(10);

    private readonly ILogger _logger = logger ?? NullLogger.Instance;

    /// <summary>The topic whose declaration is stored, or was denied.</summary>
    private Uuid _declaredId;

    public string Name { get; } = name ?? kind.DefaultName;

    /// <summary>The partitions of a new topic, if its kind leaves them to a config.</summary>
    public int Partitions { get; init; } = 1;

    /// <summary>A configured replication factor, which replaces the rule.</summary>
    public short? ReplicationFactor { get; init; }

    /// <summary>Configs of a new topic that depend on the service's own.</summary>
    public IReadOnlyDictionary<string, string> Configs { get; init; } = new Dictionary<string, string>();

    /// <summary>How long the creation waits for enough brokers, for a service that does not retry by itself.</summary>
    public int BrokerWaitMs { get; init; }

    /// <summary>The service's group, which is declared together with this topic.</summary>
    public (GroupKind Kind, string Id)? Group { get; init; }

    /// <summary>What the last <see cref="OpenAsync"/> found wrong with a layout that it tolerates, or null.</summary>
    public string? Problem { get; private set; }

    private ClientOptions Client => admin.Cluster.Options;

    /// <summary>A producer that does not create topics, because the brokers would give them the wrong layout.</summary>
    public static KafkaProducer CreateProducer(ProducerOptions options)
    {
        var producer = new KafkaProducer(options);
        producer.Cluster.MetadataCache.AllowAutoTopicCreation = false;
        return producer;
    }

    /// <summary>Creates the topic if it is missing, checks it, and declares it. Returns its partition count.</summary>
    /// <exception cref="KafkaException">The topic cannot be used. The message says what to change.</exception>
    public async Task<int> OpenAsync(CancellationToken cancellation)
    {
        var existing = await CreateIfMissingAsync(cancellation);
        // A broker may not know a new topic yet. That error is retriable.
        var (topic, policy) = await admin.Cluster.RetryAsync(async token =>
        {
            var found = existing ?? await CreateIfMissingAsync(token)
                ?? throw KafkaException.For(ErrorCode.UnknownTopicOrPartition, $"topic {Name}");
            existing = null;
            return (found, await ConfigAsync(ConfigResource.Topic(Name), CleanupPolicy, token));
        }, cancellation);
        var problem = FindProblem(topic.Partitions.Count, policy?.Trim());
        if (problem is not null && !kind.ToleratesOtherLayout)
            throw problem;
        if (problem is not null && problem.Message != Problem)
            LogProblem(_logger, problem.Message);
        Problem = problem?.Message;
        await DeclareAsync(topic.Id, cancellation);
        return topic.Partitions.Count;
    }

    /// <summary>Returns the topic, or null if it was missing.</summary>
    public async Task<TopicMetadata?> CreateIfMissingAsync(CancellationToken cancellation)
    {
        // CreateTopics needs the Create ACL even if the topic exists.
        var found = (await admin.DescribeTopicsAsync([Name], cancellation))[0];
        if (found.Partitions.Count > 0)
            return found;
        if (found.Error != ErrorCode.UnknownTopicOrPartition)
            ThrowIfError(found.Error, string.Join(", ", kind.Operations), "describing");
        var deadlineMs = Client.TimeProvider.SteadyMs() + BrokerWaitMs;
        while (true)
        {
            var topic = Define(ReplicationFactor ?? await ChooseReplicationFactorAsync(cancellation));
            var result = (await admin.CreateTopicsAsync([topic], cancellation: cancellation))[0];
            if (result.Error is ErrorCode.None or ErrorCode.TopicAlreadyExists)
                return null;
            if (result.Error != ErrorCode.InvalidReplicationFactor || Client.TimeProvider.SteadyMs() >= deadlineMs)
                ThrowIfError(result.Error, "Create", "creating", result.ErrorMessage);
            await Task.Delay(CreateBackoff, Client.TimeProvider, cancellation);
        }
    }

    /// <summary>The high watermark of the first partition.</summary>
    public async Task<long> EndOffsetAsync(CancellationToken cancellation)
    {
        var partition = new TopicPartition(Name, 0);
        var end = (await admin.ListOffsetsAsync([partition], OffsetSpec.Latest, cancellation))[partition];
        ThrowIfError(end.Error, "Read", "listing the offsets of");
        return end.Offset;
    }

    /// <summary>Passes each record that the first partition has now to <paramref name="apply"/>.</summary>
    public async Task ReadToEndAsync(Action<ConsumeResult> apply, CancellationToken cancellation)
    {
        var end = await EndOffsetAsync(cancellation);
        await using var reader = new StateTopicReader(Name, () => ConsumerOptions.From(Client), Client.TimeProvider);
        reader.Follow(partition: 0);
        var deadlineMs = Client.TimeProvider.SteadyMs() + Client.DefaultApiTimeoutMs;
        while (reader.Position(partition: 0) < end)
        {
            if (Client.TimeProvider.SteadyMs() > deadlineMs)
                throw KafkaException.For(ErrorCode.RequestTimedOut, $"reading the topic {Name}");
            await reader.PollAsync(apply, PollTimeout, cancellation);
        }
    }

    // Three replicas, or one on each broker. A higher default.replication.factor means that the cluster is still
    // starting. The creation then fails until it has enough brokers, rather than leave too few replicas forever.
    private async Task<short> ChooseReplicationFactorAsync(CancellationToken cancellation)
    {
        var brokers = (await admin.DescribeClusterAsync(cancellation)).Brokers;
        if (brokers.Count == 0)
            return BrokerDefault;
        var replicas = Math.Min(brokers.Count, MaxReplicas);
        var text = await ConfigAsync(ConfigResource.Broker(brokers[0].Id), "default.replication.factor", cancellation);
        if (int.TryParse(text, CultureInfo.InvariantCulture, out var byDefault))
            return (short)Math.Max(replicas, byDefault);
        if (replicas == MaxReplicas)
            return MaxReplicas;
        // Without the ACL to read the default, the controller's validation shows whether it needs more brokers.
        var check = await admin.CreateTopicsAsync([Define(BrokerDefault)], validateOnly: true, cancellation);
        return check[0].Error == ErrorCode.InvalidReplicationFactor ? BrokerDefault : (short)replicas;
    }

    /// <summary>Null if an ACL denies the request, so that a check never needs more than the work itself.</summary>
    private async Task<string?> ConfigAsync(ConfigResource resource, string config, CancellationToken cancellation)
    {
        var described = (await admin.DescribeConfigsAsync([resource], cancellation: cancellation))[0];
        if (described.Error.IsRetriable())
            throw KafkaException.For(described.Error, $"configs of {resource.Name}", described.ErrorMessage);
        return described.Entries.FirstOrDefault(entry => entry.Name == config)?.Value;
    }

    private NewTopic Define(short replicationFactor)
    {
        var configs = kind.Configs.Select(config => config.Split('='))
            .ToDictionary(config => config[0], string? (config) => config[1]);
        foreach (var (config, value) in Configs)
            configs[config] = value;
        configs[CleanupPolicy] = kind.CleanupPolicy;
        return new NewTopic(Name, kind.Partitions ?? Partitions, replicationFactor) { Configs = configs };
    }

    // The policy is not corrected here: the topic may be another program's, whose records compaction would destroy.
    private KafkaException? FindProblem(int partitions, string? policy)
    {
        if (policy is not null && policy != kind.CleanupPolicy)
        {
            var wanted = $"{CleanupPolicy}={kind.CleanupPolicy}";
            return new KafkaException(ErrorCode.InvalidConfig,
                $"The topic '{Name}' has {CleanupPolicy}={policy}, so it can lose records that {kind.Owner} needs. "
                + $"Change it to {wanted} if no other program uses the topic: "
                + $"platform configs alter --topic {Name} --set {wanted}");
        }
        if (kind.Partitions is not { } expected || partitions == expected)
            return null;
        return new KafkaException(ErrorCode.InvalidPartitions,
            $"The topic '{Name}' has {partitions} partitions, but {kind.Owner} uses exactly {expected}. "
            + (kind.ToleratesOtherLayout && partitions > expected ? "It ignores the others."
                : $"Delete the topic if it is unused{(kind.NameConfig is { } key ? $", or change {key}" : "")}."));
    }

    private async Task DeclareAsync(Uuid id, CancellationToken cancellation)
    {
        var declarations = new Dictionary<string, Declaration>();
        if (ServiceCatalog.Defaults.KindOf(Name) is null)
            declarations[Declaration.TopicPrefix + Name] = new Declaration(kind.Id, $"{id}");
        if (Group is { } group && !ServiceCatalog.Defaults.IsHiddenGroup(group.Id))
            declarations[Declaration.GroupPrefix + group.Id] = new Declaration(group.Kind.Id, $"{id}");
        // Brokers before Kafka 2.8 have no topic ids.
        if (declarations.Count == 0 || id == _declaredId || id == Uuid.Zero)
            return;
        using var timeout = new CancellationTokenSource(DeclareTimeout, Client.TimeProvider);
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        var catalog = TopicKinds.Catalog.DefaultName;
        try
        {
            await Declaration.PublishAsync(admin, declarations, limited.Token);
            _declaredId = id;
        }
        catch (KafkaException error) when (error.Code == ErrorCode.TopicAuthorizationFailed)
        {
            _declaredId = id;
            var reason = MissingAcl.Describe(Client, $"Create, Read and Write on the topic '{catalog}'");
            LogUndeclared(_logger, string.Join(" and ", declarations.Keys), catalog, reason);
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            var reason = error is KafkaException ? error.Message : "The request timed out.";
            LogUndeclared(_logger, string.Join(" and ", declarations.Keys), catalog, reason);
        }
    }

    private void ThrowIfError(ErrorCode error, string operations, string action, string? detail = null)
    {
        if (error == ErrorCode.TopicAuthorizationFailed)
            throw new KafkaException(error, MissingAcl.Describe(Client, $"{operations} on the topic '{Name}'"));
        KafkaException.ThrowIfError(error, $"{action} the topic {Name}", detail);
    }

    [LoggerMessage(LogLevel.Warning, "{Problem}")]
    private static partial void LogProblem(ILogger logger, string problem);

    [LoggerMessage(LogLevel.Warning,
        "Cannot declare {Resources} in {Catalog}, so lists, links and backups take it for an application's. {Reason}")]
    private static partial void LogUndeclared(ILogger logger, string resources, string catalog, string reason);
}
