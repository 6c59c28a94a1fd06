using Platform.Broker.Network;
using Platform.Broker.Security;

namespace Platform.Broker.Auditing;

internal sealed partial class AuditRules
{
    private const sbyte PreferredElection = 0;

    /// <summary>Records the topics that a client's Metadata request or streams group has created.</summary>
    public static void RecordAutoCreation(NodeAuditLog log, CreateTopicsResponse response, RequestContext client)
    {
        // Clients repeat a failed automatic creation with each metadata refresh.
        var created = response.Topics.Where(static topic => topic.ErrorCode == ErrorCode.None)
            .Select(static topic => OfTopic(topic.Name, "create the topic", topic.Name, "created automatically"));
        log.Record(client, [.. created], Whole(ErrorCode.None));
    }

    private void AddTopics()
    {
        Add<CreateTopicsRequest, CreateTopicsResponse>(
            static (request, _) => request.ValidateOnly ? null : request.Topics.Select(Creation),
            static response => response.Topics.Select(topic => new ChangeOutcome(topic.Name, topic.ErrorCode)));
        Add<CreatePartitionsRequest, CreatePartitionsResponse>(
            static (request, _) => request.ValidateOnly ? null : request.Topics.Select(topic =>
                OfTopic(topic.Name, "add partitions", topic.Name, $"{topic.Count} partitions in total")),
            static response => response.Results.Select(topic => new ChangeOutcome(topic.Name, topic.ErrorCode)));
        Add<DeleteTopicsRequest, DeleteTopicsResponse>(
            (request, _) => Deletions(request),
            static response => response.Responses.SelectMany(topic => new ChangeOutcome[]
            {
                new(topic.Name ?? "", topic.ErrorCode), new(topic.TopicId, topic.ErrorCode),
            }));
    }

    private static AuditedChange Creation(CreateTopicsRequest.CreatableTopic topic)
    {
        static string OrDefault(int value) => value == -1 ? "default" : $"{value}";
        var layout = topic.Assignments.Count > 0
            ? topic.Assignments.Select(one => $"partition {one.PartitionIndex} on [{List(one.BrokerIds)}]")
            : [$"partitions={OrDefault(topic.NumPartitions)}", $"replicas={OrDefault(topic.ReplicationFactor)}"];
        var configs = topic.Configs.Select(config =>
            $"{config.Name}={Shown(ConfigResourceType.Topic, config.Name, config.Value)}");
        var toRead = topic.Configs.Count > 0 ? AclOperation.DescribeConfigs : AclOperation.Describe;
        return new(
            topic.Name, "create the topic", topic.Name, List(layout.Concat(configs)), Needed.Topic(toRead, topic.Name));
    }

    private IEnumerable<AuditedChange> Deletions(DeleteTopicsRequest request)
    {
        var operation = request.Permanent ? "delete the topic permanently" : "delete the topic";
        return request.TopicNames.Select(name => OfTopic(name, operation, name))
            .Concat(request.Topics.Select(topic => topic.TopicId == Uuid.Zero
                ? OfTopic(topic.Name ?? "", operation, topic.Name ?? "")
                : OfTopic(topic.TopicId, operation, TopicName(topic.TopicId))));
    }

    private void AddDeletedTopics()
    {
        Add<UndeleteTopicRequest, UndeleteTopicResponse>(
            (request, _) => OfDeletedTopic("undelete the topic", request.TopicId,
                $" as {request.Name}{(request.Replace ? ", replace" : "")}{(request.Force ? ", force" : "")}"),
            static response => Whole(response.ErrorCode));
        Add<PurgeDeletedTopicRequest, PurgeDeletedTopicResponse>(
            (request, _) => OfDeletedTopic("purge the deleted topic", request.TopicId, ""),
            static response => Whole(response.ErrorCode));
    }

    private AuditedChange[] OfDeletedTopic(string operation, Uuid id, string options)
    {
        var name = _metadata.Image.DeletedTopics.Find(id)?.Topic.Name ?? $"{id}";
        return [OfTopic(ChangeOutcome.Whole, operation, name, $"topic id {id}{options}")];
    }

    private void AddPartitions()
    {
        Add<DeleteRecordsRequest, DeleteRecordsResponse>(
            static (request, _) => request.Topics.SelectMany(topic => topic.Partitions.Select(one =>
                OfPartition("delete the records", topic.Name, one.PartitionIndex,
                    one.Offset == -1 ? " before the high watermark" : $" before offset {one.Offset}"))),
            static response => response.Topics.SelectMany(topic => topic.Partitions.Select(one =>
                new ChangeOutcome(Key(topic.Name, one.PartitionIndex), one.ErrorCode))));
        Add<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse>(
            static (request, _) => request.Topics.SelectMany(topic => topic.Partitions.Select(one =>
                one.Replicas is null
                    ? OfPartition("cancel the reassignment", topic.Name, one.PartitionIndex)
                    : OfPartition(
                        "start the reassignment", topic.Name, one.PartitionIndex, $" to [{List(one.Replicas)}]"))),
            static response => Whole(response.ErrorCode, response.Responses.SelectMany(topic => topic.Partitions
                .Select(one => new ChangeOutcome(Key(topic.Name, one.PartitionIndex), one.ErrorCode)))));
        Add<ElectLeadersRequest, ElectLeadersResponse>(
            static (request, _) => Elections(request),
            static response => Whole(response.ErrorCode, response.ReplicaElectionResults.SelectMany(topic => topic
                .PartitionResult.Select(one => new ChangeOutcome(Key(topic.Topic, one.PartitionId), one.ErrorCode)))));
        Add<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>(
            (request, _) =>
                from directory in request.Dirs
                from topic in directory.Topics
                from partition in topic.Partitions
                select OfPartition("change the log directory", topic.Name, partition,
                    $" to {directory.Path} on broker {_config.Node.Id}"),
            static response => response.Results.SelectMany(topic => topic.Partitions.Select(one =>
                new ChangeOutcome(Key(topic.TopicName, one.PartitionIndex), one.ErrorCode))));
    }

    private static AuditedChange OfPartition(string operation, string topic, int partition, string details = "") =>
        OfTopic(Key(topic, partition), operation, topic, $"partition {partition}{details}");

    private static IEnumerable<AuditedChange> Elections(ElectLeadersRequest request)
    {
        var operation = request.ElectionType == PreferredElection
            ? "elect the preferred leaders"
            : "elect unclean leaders";
        if (request.TopicPartitions is null)
            return [OfCluster(ChangeOutcome.Whole, operation, "", "all partitions")];
        return request.TopicPartitions.SelectMany(topic =>
            topic.Partitions.Select(partition => OfPartition(operation, topic.Topic, partition)));
    }

    private void AddTransactions() => Add<WriteTxnMarkersRequest, WriteTxnMarkersResponse>(
        (request, context) => IsFromCoordinator(context) ? null : Markers(request),
        static response =>
            from marker in response.Markers
            from topic in marker.Topics
            from one in topic.Partitions
            select new ChangeOutcome((marker.ProducerId, Key(topic.Name, one.PartitionIndex)), one.ErrorCode));

    // A tool aborts a transaction with the request that starts a producer, but only a tool describes it first.
    private void AddFencing()
    {
        Add<DescribeTransactionsRequest, DescribeTransactionsResponse>(MarkTool, static _ => []);
        Add<InitProducerIdRequest, InitProducerIdResponse>(
            static (request, context) => context.Connection.HasDescribedTransactions && request.TransactionalId is { } id
                ? [new(ChangeOutcome.Whole, "fence the producer", id, "", new(AclOperation.Describe, AclResourceType.TransactionalId, id))]
                : null,
            // This error means that the abort has begun.
            static response => Whole(response.ErrorCode == ErrorCode.ConcurrentTransactions ? ErrorCode.None : response.ErrorCode));

        static AuditedChange[]? MarkTool(IRequest request, RequestContext context)
        {
            context.Connection.HasDescribedTransactions = true;
            return null;
        }
    }

    // The client id alone would let any client leave its aborts out of the log.
    private bool IsFromCoordinator(RequestContext context) =>
        context.ClientId.StartsWith("broker-", StringComparison.Ordinal)
        && _access.Sees(context, Needed.Cluster(AclOperation.ClusterAction));

    // DescribeProducers requires Read on the topic.
    private static IEnumerable<AuditedChange> Markers(WriteTxnMarkersRequest request) =>
        from marker in request.Markers
        from topic in marker.Topics
        from partition in topic.PartitionIndexes
        select new AuditedChange(
            (marker.ProducerId, Key(topic.Name, partition)),
            marker.TransactionResult ? "commit the transaction" : "abort the transaction",
            topic.Name,
            $"partition {partition}, producer id {marker.ProducerId}, epoch {marker.ProducerEpoch}",
            Needed.Topic(AclOperation.Read, topic.Name));
}
