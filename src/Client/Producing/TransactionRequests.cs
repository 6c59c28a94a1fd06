using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Network;

namespace Platform.Client.Producing;

/// <summary>The requests of a transactional producer to its coordinator and to that of a group, repeated while they
/// fail for a passing reason, such as markers of the last transaction that are still being written.</summary>
internal sealed class TransactionRequests(string transactionalId, KafkaCluster cluster)
{
    private const short FirstInitWithTwoPhases = 6;
    private const short LastEndTxnWithoutBump = 4;
    private const short LastOffsetCommitWithoutBump = 4;
    private const short LastOffsetCommitWithNames = 5;
    private const short LastAddPartitionsOfClients = 3;

    /// <summary>The broker that coordinates the transactional id.</summary>
    public Destination Coordinator { get; } = Destination.TransactionCoordinator(transactionalId);

    /// <summary>Takes the id over, or goes on with the next epoch.</summary>
    /// <returns>Who the producer is, and who wrote the open transaction when that was kept.</returns>
    public async Task<(ProducerIdentity Producer, ProducerIdentity? Kept)> InitAsync(
        ProducerIdentity? current, ProducerOptions options, bool keepPrepared, CancellationToken cancellation)
    {
        var request = new InitProducerIdRequest
        {
            TransactionalId = transactionalId,
            TransactionTimeoutMs = options.TransactionTimeoutMs,
            ProducerId = current?.ProducerId ?? -1,
            ProducerEpoch = current?.Epoch ?? -1,
            Enable2Pc = options.TransactionTwoPhaseCommitEnable,
            KeepPreparedTxn = keepPrepared,
        };
        var needsNew = request.Enable2Pc || request.KeepPreparedTxn;
        var settings = new RequestSettings { MinVersion = needsNew ? FirstInitWithTwoPhases : (short)0 };
        try
        {
            var answer = await SendAsync(request, Coordinator, settings, answer => answer.ErrorCode, cancellation);
            return (new ProducerIdentity(answer.ProducerId, answer.ProducerEpoch), answer.OngoingTxnProducerId < 0 ? null
                : new ProducerIdentity(answer.OngoingTxnProducerId, answer.OngoingTxnProducerEpoch));
        }
        catch (KafkaException e) when (needsNew && WhatIsMissing(e.Code) is { } missing)
        {
            throw new KafkaException(e.Code, $"two-phase commit needs {missing}: {e.Message}", e);
        }
    }

    // The codes alone lead nobody to the settings.
    private static string? WhatIsMissing(ErrorCode error) => error switch
    {
        ErrorCode.UnsupportedVersion => "unstable.api.versions.enable=true on the brokers, and transaction.version 2",
        ErrorCode.TransactionalIdAuthorizationFailed =>
            "transaction.two.phase.commit.enable=true on the brokers, and the TWO_PHASE_COMMIT permission on the transactional id",
        _ => null,
    };

    /// <summary>Announces partitions.</summary>
    public Task AddPartitionsAsync(
        ProducerIdentity producer, IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        var request = new AddPartitionsToTxnRequest
        {
            V3AndBelowTransactionalId = transactionalId,
            V3AndBelowProducerId = producer.ProducerId,
            V3AndBelowProducerEpoch = producer.Epoch,
            V3AndBelowTopics = [.. partitions.GroupBy(partition => partition.Topic).Select(topic =>
                new AddPartitionsToTxnRequest.AddPartitionsToTxnTopic
                {
                    Name = topic.Key,
                    Partitions = [.. topic.Select(partition => partition.Partition)],
                })],
        };
        return SendAsync(request, Coordinator, new RequestSettings(MaxVersion: LastAddPartitionsOfClients),
            answer => FirstOf(answer.ResultsByTopicV3AndBelow.SelectMany(topic => topic.ResultsByPartition)
                .Select(result => result.PartitionErrorCode)
                .OrderBy(error => error == ErrorCode.OperationNotAttempted)), cancellation);
    }

    /// <summary>Announces offsets of a group.</summary>
    public Task AddOffsetsAsync(ProducerIdentity producer, string groupId, CancellationToken cancellation) => SendAsync(
        new AddOffsetsToTxnRequest
        {
            TransactionalId = transactionalId,
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.Epoch,
            GroupId = groupId,
        }, Coordinator, default, answer => answer.ErrorCode, cancellation);

    /// <summary>Commits offsets of a group, which count once the transaction is committed.</summary>
    public Task CommitOffsetsAsync(
        ProducerIdentity producer, IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets,
        ConsumerGroupMetadata group, bool implicitly, CancellationToken cancellation)
    {
        var request = new TxnOffsetCommitRequest
        {
            TransactionalId = transactionalId,
            GroupId = group.GroupId,
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.Epoch,
            GenerationIdOrMemberEpoch = group.Generation,
            MemberId = group.MemberId,
            GroupInstanceId = group.GroupInstanceId,
            Topics = [.. offsets.GroupBy(offset => offset.Key.Topic).Select(topic =>
                new TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic
                {
                    Name = topic.Key,
                    Partitions = [.. topic.Select(offset => new TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition
                    {
                        PartitionIndex = offset.Key.Partition,
                        CommittedOffset = offset.Value.Offset,
                        CommittedLeaderEpoch = offset.Value.LeaderEpoch,
                        CommittedMetadata = offset.Value.Metadata,
                    })],
                })],
        };
        return SendAsync(request, Destination.GroupCoordinator(group.GroupId),
            new RequestSettings(MaxVersion: implicitly ? LastOffsetCommitWithNames : LastOffsetCommitWithoutBump),
            answer => FirstOf(answer.Topics.SelectMany(topic => topic.Partitions).Select(result => result.ErrorCode)),
            cancellation);
    }

    /// <summary>The request to commit or abort.</summary>
    public EndTxnRequest End(ProducerIdentity producer, bool commit) => new()
    {
        TransactionalId = transactionalId,
        ProducerId = producer.ProducerId,
        ProducerEpoch = producer.Epoch,
        Committed = commit,
    };

    /// <summary>Commits or aborts.</summary>
    /// <returns>Id and epoch of the next transaction, when they change with every one.</returns>
    public async Task<ProducerIdentity?> EndAsync(
        EndTxnRequest request, bool bumpsEpoch, CancellationToken cancellation)
    {
        var answer = await SendAsync(
            request, Coordinator, new RequestSettings(MaxVersion: bumpsEpoch ? null : LastEndTxnWithoutBump),
            answer => answer.ErrorCode, cancellation);
        return answer.ProducerId < 0 ? null : new ProducerIdentity(answer.ProducerId, answer.ProducerEpoch);
    }

    private Task<TResponse> SendAsync<TResponse>(
        IRequest<TResponse> request, Destination destination, RequestSettings settings, Func<TResponse, ErrorCode> error,
        CancellationToken cancellation)
        where TResponse : IResponse, new() =>
        cluster.RetryAsync(async token =>
        {
            var response = await cluster.SendAsync(request, destination, settings, token);
            KafkaException.ThrowIfError(error(response), $"{request.ApiKey} of {transactionalId}");
            return response;
        }, cancellation, failure =>
        {
            if (failure.Code is ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable or ErrorCode.NetworkException)
                cluster.ForgetCoordinator(destination);
        });

    private static ErrorCode FirstOf(IEnumerable<ErrorCode> errors) =>
        errors.FirstOrDefault(error => error != ErrorCode.None);
}
