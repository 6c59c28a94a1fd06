using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client;
using Platform.Client.Consuming;
using Platform.Client.Metadata;
using Platform.Operations.Services;

namespace Platform.Api.RestProxy.Reading;

/// <summary>Reads a topic with a consumer, for a stream or a viewer. Its state is the <see cref="Position"/>, which the client keeps.</summary>
internal sealed class RecordReader : IAsyncDisposable
{
    /// <summary>Records of one answer.</summary>
    public const int MostRecords = 10_000;

    /// <summary>How old the list of partitions may be by which added ones are noticed.</summary>
    private const int PartitionsMaxAgeMs = 5_000;

    private readonly KafkaConsumer _consumer;
    private readonly TopicMetadata _topic;
    private readonly IReadOnlyDictionary<int, long> _ends;

    private RecordReader(
        ClusterGateway gateway, TopicOffsets offsets, PositionVector start, IReadOnlyDictionary<int, long> ends, string? group)
    {
        (_topic, _ends, Position) = (offsets.Topic, ends, start);
        _consumer = new KafkaConsumer(gateway.Consumer with
        {
            GroupId = group,
            EnableAutoCommit = false,
            IsolationLevel = offsets.IsolationLevel,
            AutoOffsetReset = offsets.From.SkipsMissing ? AutoOffsetReset.Earliest : AutoOffsetReset.None,
            AllowAutoCreateTopics = false,
            MetadataMaxAgeMs = PartitionsMaxAgeMs,
        });
    }

    /// <summary>The next offset of every partition.</summary>
    public PositionVector Position { get; }

    /// <summary>Null unless the reader is a stream in a group.</summary>
    public StreamMember? Member { get; private set; }

    /// <summary>Read also partitions that are added to the topic, from their start.</summary>
    public bool IncludesAdded { get; set; }

    /// <summary>Partitions that have not been read to the end that they had at the start.</summary>
    public IEnumerable<int> Unread => _ends.Where(end => Position.Next[end.Key] < end.Value).Select(end => end.Key);

    /// <exception cref="ProblemException">The start does not fit the topic.</exception>
    public static async Task<RecordReader> OpenAsync(ClusterGateway gateway, TopicOffsets offsets, CancellationToken cancellation)
    {
        var start = await offsets.StartAsync(cancellation);
        var reader = new RecordReader(gateway, offsets, start, await offsets.EndsAsync(cancellation), group: null);
        reader._consumer.Assign(start.Next.Keys.Select(offsets.At));
        foreach (var (partition, next) in start.Next)
            reader._consumer.Seek(offsets.At(partition), next);
        return reader;
    }

    /// <summary>Reads as a member of a group, and commits the position with which the client has reconnected.</summary>
    public static async Task<RecordReader> JoinAsync(
        ClusterGateway gateway, TopicOffsets offsets, string group, CancellationToken cancellation)
    {
        offsets.From.Position?.RequireUsableBy(group);
        var groupOffsets = new GroupOffsets(gateway, group, offsets);
        var start = await groupOffsets.StartAsync(member: null, cancellation);
        await groupOffsets.TryCommitAsync(offsets.Resumed(), offsets.From.Position?.Member, renews: false, cancellation);
        await groupOffsets.RequireReadAsync(start, cancellation);
        var reader = new RecordReader(gateway, offsets, start, new Dictionary<int, long>(), group);
        reader.Member = new StreamMember(reader._consumer, groupOffsets, start, offsets.Topic.Name);
        reader._consumer.Subscribe([offsets.Topic.Name], reader.Member);
        return reader;
    }

    /// <exception cref="ProblemException">410 if the topic was replaced, or no longer has the next record.</exception>
    public async ValueTask<IReadOnlyList<ConsumeResult>> PollAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        if (IncludesAdded)
            AssignAdded();
        try
        {
            var records = await _consumer.PollAsync(timeout, cancellation);
            RequireSameTopic();
            return StoredSecrets.Hide(records);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.OffsetOutOfRange)
        {
            RequireSameTopic();
            throw ReadProblems.OutOfRange(_topic.Name);
        }
    }

    /// <summary>Passes over offsets without a record to return: compacted, aborted or transaction markers.</summary>
    /// <remarks>Only for a caller that has handled every polled record.</remarks>
    public void SkipHoles()
    {
        foreach (var partition in _consumer.Assignment)
        {
            if (_consumer.Position(partition) is { } next && next > Position.Next.GetValueOrDefault(partition.Partition, -1))
                Position.Advance(partition.Partition, next);
        }
    }

    public ValueTask DisposeAsync() => _consumer.DisposeAsync();

    // A consumer keeps its offsets when a topic is created again under the same name.
    private void RequireSameTopic()
    {
        var id = _consumer.Cluster.Metadata.TopicId(_topic.Name);
        if (id != Uuid.Zero && id != _topic.Id)
            throw ReadProblems.TopicReplaced(_topic.Name);
    }

    private void AssignAdded()
    {
        var assigned = _consumer.Assignment;
        var topic = _consumer.Cluster.Metadata.Topics.GetValueOrDefault(_topic.Name);
        if (topic is null || topic.Partitions.Count <= assigned.Count)
            return;
        var added = topic.Partitions.Select(one => new TopicPartition(topic.Name, one.Index)).Except(assigned).ToList();
        _consumer.Assign([.. assigned, .. added]);
        _consumer.SeekToBeginning(added);
    }
}
