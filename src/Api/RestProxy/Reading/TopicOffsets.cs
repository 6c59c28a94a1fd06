using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Metadata;

namespace Platform.Api.RestProxy.Reading;

/// <summary>Turns the start of a read into offsets, and checks them against the partitions.</summary>
internal sealed class TopicOffsets(ClusterGateway gateway, TopicMetadata topic, IReadOnlyList<int> partitions, ReadStart from)
{
    private readonly Dictionary<OffsetSpec, Task<Dictionary<int, long>>> _lookups = [];

    public TopicMetadata Topic => topic;

    public IReadOnlyList<int> Partitions => partitions;

    public ReadStart From => from;

    public IsolationLevel IsolationLevel { get; } = from.IsolationLevel ?? gateway.Consumer.IsolationLevel;

    public static TopicOffsets ForAllPartitions(ClusterGateway gateway, TopicMetadata topic, ReadStart from) =>
        new(gateway, topic, [.. topic.Partitions.Select(partition => partition.Index)], from);

    /// <summary>The offsets up to which the partitions can be read now.</summary>
    public Task<Dictionary<int, long>> EndsAsync(CancellationToken cancellation) =>
        LookUpAsync(OffsetSpec.Latest, cancellation);

    /// <summary>Looks up both ends of the partitions at the same time, for later calls.</summary>
    public Task LoadBoundsAsync(CancellationToken cancellation) =>
        Task.WhenAll(EndsAsync(cancellation), LogStartsAsync(cancellation));

    /// <summary>The offsets of the request's position. Empty if it has none, or if it may skip that of another topic.</summary>
    /// <exception cref="ProblemException">41001 for the position of another topic.</exception>
    public IReadOnlyDictionary<int, long> Resumed()
    {
        if (from.Position is { } position && !position.IsOfOtherTopic(topic))
            return position.Next;
        return from.Position is null || from.SkipsMissing
            ? new Dictionary<int, long>()
            : throw ReadProblems.TopicReplaced(topic.Name);
    }

    /// <summary>Where each partition starts for a reader that has no offset in it.</summary>
    public async Task<Dictionary<int, long>> InitialAsync(CancellationToken cancellation)
    {
        var ends = await EndsAsync(cancellation);
        if (from.Offset is { } offset)
            return await AtOffsetAsync(offset, cancellation);
        var found = await LookUpAsync(from.Place ?? OffsetSpec.Earliest, cancellation);
        // A timestamp after the last record has no offset, so the reader waits at the end.
        return partitions.ToDictionary(partition => partition, partition => found[partition] >= 0 ? found[partition] : ends[partition]);
    }

    /// <summary>Returns the offset at which a reader continues.</summary>
    /// <exception cref="ProblemException">The offset is beyond the end, or it was deleted and the read may not skip.</exception>
    public async Task<long> CheckAsync(int partition, long offset, CancellationToken cancellation)
    {
        var logStart = (await LogStartsAsync(cancellation))[partition];
        if (offset < logStart)
            return from.SkipsMissing ? logStart : throw ReadProblems.RecordsDeleted(At(partition), offset, logStart);
        return await EndBelowAsync(partition, offset, cancellation) is { } end
            ? throw ReadProblems.BeyondEnd(At(partition), offset, end)
            : offset;
    }

    /// <summary>The log end offset, if <paramref name="offset"/> is beyond it.</summary>
    public async Task<long?> EndBelowAsync(int partition, long offset, CancellationToken cancellation)
    {
        if (offset <= (await EndsAsync(cancellation))[partition])
            return null;
        // The first lookup may be older than the offset, or have returned the last stable offset.
        var end = await gateway.OffsetAsync(At(partition), OffsetSpec.Latest, cancellation);
        return offset > end ? end : null;
    }

    /// <summary>A commit beyond the end would skip the records that are produced next.</summary>
    public async Task RequireNotBeyondEndAsync(CancellationToken cancellation)
    {
        var resumed = Resumed();
        var ends = resumed.Count == 0 ? [] : await EndsAsync(cancellation);
        foreach (var (partition, offset) in resumed)
        {
            if (offset > ends[partition])
                throw ReadProblems.BeyondEnd(At(partition), offset, ends[partition]);
        }
    }

    /// <summary>The position of a reader without a group.</summary>
    public async Task<PositionVector> StartAsync(CancellationToken cancellation)
    {
        var resumed = Resumed();
        var initial = partitions.All(resumed.ContainsKey) ? null : await InitialAsync(cancellation);
        var start = new PositionVector { TopicId = topic.Id };
        foreach (var partition in partitions)
        {
            start.Advance(partition,
                resumed.TryGetValue(partition, out var next) ? await CheckAsync(partition, next, cancellation) : initial![partition]);
        }
        return start;
    }

    public TopicPartition At(int partition) => new(topic.Name, partition);

    public Task<Dictionary<int, long>> LogStartsAsync(CancellationToken cancellation) =>
        LookUpAsync(OffsetSpec.Earliest, cancellation);

    // One offset for several partitions means as near to it as each of them goes, and 0 means the oldest record.
    private async Task<Dictionary<int, long>> AtOffsetAsync(long offset, CancellationToken cancellation)
    {
        if (partitions is [var only] && offset > 0)
            return new() { [only] = await CheckAsync(only, offset, cancellation) };
        var (starts, ends) = (await LogStartsAsync(cancellation), await EndsAsync(cancellation));
        return partitions.ToDictionary(partition => partition, partition => Math.Max(starts[partition], Math.Min(offset, ends[partition])));
    }

    private Task<Dictionary<int, long>> LookUpAsync(OffsetSpec spec, CancellationToken cancellation)
    {
        if (!_lookups.TryGetValue(spec, out var lookup))
            _lookups[spec] = lookup = ListAsync(spec, cancellation);
        return lookup;
    }

    private async Task<Dictionary<int, long>> ListAsync(OffsetSpec spec, CancellationToken cancellation)
    {
        var readCommitted = IsolationLevel == IsolationLevel.ReadCommitted;
        var found = await gateway.Admin.ListOffsetsAsync(partitions.ToDictionary(At, _ => spec), readCommitted, cancellation);
        var offsets = new Dictionary<int, long>();
        foreach (var (partition, result) in found)
        {
            if (result.Error != ErrorCode.None)
                throw new ProblemException(KafkaProblems.CodeOf(result.Error), $"{partition}: {result.Error.Describe()}");
            offsets[partition.Partition] = result.Offset;
        }
        return offsets;
    }
}
