using Platform.Client.Network;

namespace Platform.Client.Admin;

public sealed partial class AdminClient
{
    private const string UndeleteNotSupported = "a broker runs Apache Kafka or an older release, which cannot undelete topics";

    /// <summary>Lists the deleted topics that can be undeleted. A cluster without undelete returns none, and the reason.</summary>
    /// <param name="name">Only topics with this name; null for all.</param>
    /// <param name="cancellation">Cancels the call.</param>
    public async Task<DeletedTopicList> ListDeletedTopicsAsync(string? name = null, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var request = new ListDeletedTopicsRequest { Names = name is null ? null : [name] };
        try
        {
            var response = await SendAsync(request, Destination.Controller, cancellation, answer => answer.ErrorCode);
            return new DeletedTopicList(response.Topics.ConvertAll(ToListing), response.DisabledReason);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnsupportedVersion)
        {
            return new DeletedTopicList([], UndeleteNotSupported);
        }
    }

    /// <summary>Brings back a deleted topic with its records, configs and group offsets.</summary>
    /// <param name="topicId">Id from <see cref="ListDeletedTopicsAsync"/>.</param>
    /// <param name="name">Name that the topic gets.</param>
    /// <param name="options">Options; null for the defaults.</param>
    /// <param name="cancellation">Cancels the wait; the topic may be undeleted all the same.</param>
    /// <returns>Id of the topic. It is a new id if the name has changed.</returns>
    /// <exception cref="KafkaException">
    /// <see cref="ErrorCode.UnknownTopicId"/>: no such deleted topic. <see cref="ErrorCode.TopicAlreadyExists"/>: the name is in use.
    /// <see cref="ErrorCode.BrokerNotAvailable"/>: a partition has no available replica. <see cref="ErrorCode.EligibleLeadersNotAvailable"/> and
    /// <see cref="ErrorCode.ConcurrentTransactions"/>: retry later, or set <see cref="UndeleteOptions.Force"/>.
    /// </exception>
    public async Task<Uuid> UndeleteTopicAsync(Uuid topicId, string name, UndeleteOptions? options = null, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var request = new UndeleteTopicRequest { TopicId = topicId, Name = name, Replace = options?.Replace ?? false, Force = options?.Force ?? false };
        var response = await SendAsync(request, Destination.Controller, cancellation, answer => NotController([answer.ErrorCode]));
        _cluster.MetadataCache.Forget(name);
        ThrowIfFailed(response.ErrorCode, response.ErrorMessage);
        return response.TopicId;
    }

    /// <summary>Permanently removes the data of a deleted topic.</summary>
    /// <param name="topicId">Id from <see cref="ListDeletedTopicsAsync"/>.</param>
    /// <param name="cancellation">Cancels the wait; the topic may be purged all the same.</param>
    /// <exception cref="KafkaException"><see cref="ErrorCode.UnknownTopicId"/>: no such deleted topic.</exception>
    public async Task PurgeDeletedTopicAsync(Uuid topicId, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var request = new PurgeDeletedTopicRequest { TopicId = topicId };
        var response = await SendAsync(request, Destination.Controller, cancellation, answer => NotController([answer.ErrorCode]));
        ThrowIfFailed(response.ErrorCode, response.ErrorMessage);
    }

    /// <summary>Deletes topics so that they cannot be undeleted. Brokers remove the files immediately.</summary>
    public Task<IReadOnlyList<ItemResult<string>>> DeleteTopicsPermanentlyAsync(IEnumerable<string> topics, CancellationToken cancellation = default) =>
        SendDeleteTopicsAsync(topics, isPermanent: true, cancellation);

    private static void ThrowIfFailed(ErrorCode error, string? message)
    {
        if (error != ErrorCode.None)
            throw new KafkaException(error, message ?? error.Describe());
    }

    private static DeletedTopicListing ToListing(ListDeletedTopicsResponse.DeletedTopic topic) => new(
        topic.Name,
        topic.TopicId,
        DateTimeOffset.FromUnixTimeMilliseconds(topic.DeletedAtMs),
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(topic.ExpiresAtMs, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())),
        topic.DeletedBy,
        topic.NumPartitions,
        topic.ReplicationFactor,
        topic.SizeBytes < 0 ? null : topic.SizeBytes,
        topic.NumOffsets < 0 ? null : topic.NumOffsets);
}
