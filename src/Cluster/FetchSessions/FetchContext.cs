namespace Platform.Cluster.FetchSessions;

/// <summary>How a fetch relates to sessions.</summary>
public enum FetchKind
{
    /// <summary>Everything is said every time.</summary>
    Sessionless,

    /// <summary>Everything is said and a session is asked for.</summary>
    Full,

    /// <summary>Only changes are said.</summary>
    Incremental,
}

/// <summary>One fetch on its way through the broker.</summary>
public sealed class FetchContext
{
    private List<FetchTarget>? _targets;

    private FetchContext(FetchKind kind, List<FetchTarget>? targets, FetchSession? session, bool usesTopicIds, ErrorCode error)
    {
        Kind = kind;
        _targets = targets;
        Session = session;
        UsesTopicIds = usesTopicIds;
        Error = error;
    }

    /// <summary>How the fetch relates to sessions.</summary>
    public FetchKind Kind { get; }

    /// <summary>Partitions to read, in the order in which they may use up the response's bytes. Of a follower's session it is all of them,
    /// though only those with news need be read.</summary>
    public IReadOnlyList<FetchTarget> Targets => _targets ??= Replica?.Targets() ?? Session!.Targets();

    /// <summary>The consumer's session if only its changed partitions must be read, or null.</summary>
    public FetchSession? Changes { get; private init; }

    /// <summary>The session, when a follower fetches with one.</summary>
    public ReplicaSession? Replica { get; private init; }

    /// <summary>Why the whole request fails, or none.</summary>
    public ErrorCode Error { get; }

    internal FetchSession? Session { get; }

    internal bool UsesTopicIds { get; }

    internal static FetchContext Sessionless(FetchRequest request) =>
        new(FetchKind.Sessionless, FetchTarget.All(request), null, false, ErrorCode.None);

    internal static FetchContext Full(FetchRequest request, bool usesTopicIds) =>
        new(FetchKind.Full, FetchTarget.All(request), null, usesTopicIds, ErrorCode.None);

    internal static FetchContext Of(ReplicaSession session, FetchKind kind) =>
        new(kind, null, null, usesTopicIds: true, ErrorCode.None) { Replica = session };

    internal static FetchContext Incremental(FetchSession session, bool readsAll) =>
        new(FetchKind.Incremental, null, session, session.UsesTopicIds, ErrorCode.None)
        {
            Changes = readsAll ? null : session,
        };

    internal static FetchContext Failed(ErrorCode error) => new(FetchKind.Sessionless, [], null, false, error);
}

/// <summary>What was read of one partition.</summary>
public readonly record struct FetchedPartition(FetchTarget Target, FetchResponse.PartitionData Data)
{
    /// <summary>Name of the topic where the partition is hosted here; requests by topic id do not tell it.</summary>
    public string? HostedTopic { get; init; }

    /// <summary>The total size of the records.</summary>
    public static long BytesOf(List<FetchedPartition> fetched)
    {
        long bytes = 0;
        foreach (var read in fetched)
            bytes += read.Data.Records.SizeInBytes;
        return bytes;
    }
}

/// <summary>Groups partitions by topic, as the response wants them.</summary>
internal static class FetchResponses
{
    public static FetchResponse Of(List<FetchedPartition> fetched, int sessionId)
    {
        var response = new FetchResponse { SessionId = sessionId };
        FetchResponse.FetchableTopicResponse? topic = null;
        foreach (var (target, data) in fetched)
        {
            if (topic is null || topic.Topic != target.Topic || topic.TopicId != target.TopicId)
            {
                topic = new FetchResponse.FetchableTopicResponse { Topic = target.Topic, TopicId = target.TopicId };
                response.Responses.Add(topic);
            }
            topic.Partitions.Add(data);
        }
        return response;
    }
}
