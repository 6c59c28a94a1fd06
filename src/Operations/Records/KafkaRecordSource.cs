using Platform.Client.Network;
using Platform.Protocol.Messages;

namespace Platform.Operations.Records;

/// <summary>Reads from the leaders of a cluster: outside of any group, leaving no trace there.</summary>
internal sealed class KafkaRecordSource(KafkaCluster cluster, AdminClient admin) : IRecordSource
{
    private const int MaxAnswerBytes = 16 * 1024 * 1024;
    private const int FetchWaitMs = 500;
    private const short LastVersionWithNames = 12;

    public async Task<IReadOnlyDictionary<int, LogRange?>> RangesAsync(
        string topic, IReadOnlyCollection<int>? partitions, CancellationToken cancellation)
    {
        var metadata = await cluster.RefreshMetadataAsync([topic], cancellation);
        if (!metadata.Topics.TryGetValue(topic, out var known) || known.Error != ErrorCode.None)
            throw new KafkaException(known?.Error ?? ErrorCode.UnknownTopicOrPartition);
        var wanted = known.Partitions.Select(static partition => partition.Index)
            .Where(partition => partitions is null || partitions.Contains(partition)).Order().ToList();
        var led = wanted.Where(partition => metadata.LeaderOf(new TopicPartition(topic, partition)) is not null).ToList();
        var asked = await Task.WhenAll(
            OffsetsAsync(topic, led, OffsetSpec.Earliest, readCommitted: false, cancellation),
            OffsetsAsync(topic, led, OffsetSpec.Latest, readCommitted: false, cancellation),
            OffsetsAsync(topic, led, OffsetSpec.Latest, readCommitted: true, cancellation));
        return wanted.ToDictionary(static partition => partition, partition => RangeOf(partition, asked[0], asked[1], asked[2]));
    }

    private static LogRange? RangeOf(int partition, Dictionary<int, long> starts, Dictionary<int, long> ends, Dictionary<int, long> stableEnds) =>
        starts.TryGetValue(partition, out var start) && ends.TryGetValue(partition, out var end) && stableEnds.TryGetValue(partition, out var stable)
            ? new LogRange(start, end, Math.Min(end, stable)) : null;

    public async Task<IReadOnlyDictionary<int, long>> OffsetsAtAsync(
        string topic, IReadOnlyCollection<int> partitions, long timestampMs, CancellationToken cancellation) =>
        await OffsetsAsync(topic, partitions, OffsetSpec.ForTimestamp(Math.Max(0, timestampMs)), readCommitted: false, cancellation);

    public async Task<FetchedData> FetchAsync(
        string topic, IReadOnlyList<FetchFrom> from, int maxBytes, CancellationToken cancellation)
    {
        var metadata = await cluster.GetMetadataAsync([topic], cancellation);
        var requests = from.GroupBy(one => (Leader: metadata.LeaderOf(new TopicPartition(topic, one.Partition))?.Id, one.IsStable)).ToList();
        var answers = await Task.WhenAll(requests.Where(request => request.Key.Leader is not null)
            .Select(request => AskAsync(request.Key.Leader!.Value, Request(topic, request, request.Key.IsStable, maxBytes), cancellation)));
        var unled = requests.Where(request => request.Key.Leader is null).SelectMany(request => request)
            .Select(one => new PartitionData(one.Partition, ErrorCode.LeaderNotAvailable, default, one.IsStable, null, -1, -1));
        PartitionData[] partitions = [.. answers.SelectMany(static answer => answer.Partitions), .. unled];
        if (partitions.Any(static partition => partition.Error is ErrorCode.NotLeaderOrFollower or ErrorCode.LeaderNotAvailable
            or ErrorCode.FencedLeaderEpoch or ErrorCode.UnknownLeaderEpoch))
            await cluster.RefreshMetadataAsync([topic], cancellation);
        return new FetchedData(partitions, [.. answers.Select(static answer => answer.Frame)]);
    }

    private async Task<Dictionary<int, long>> OffsetsAsync(
        string topic, IReadOnlyCollection<int> partitions, OffsetSpec spec, bool readCommitted, CancellationToken cancellation)
    {
        if (partitions.Count == 0)
            return [];
        var found = await admin.ListOffsetsAsync(
            partitions.ToDictionary(partition => new TopicPartition(topic, partition), _ => spec), readCommitted, cancellation);
        return found.Where(static entry => entry.Value is { Error: ErrorCode.None, Offset: >= 0 })
            .ToDictionary(static entry => entry.Key.Partition, static entry => entry.Value.Offset);
    }

    private static FetchRequest Request(string topic, IEnumerable<FetchFrom> from, bool isStable, int maxBytes) => new()
    {
        // Only what comes from remote storage takes that long: nobody asks behind the end.
        MaxWaitMs = FetchWaitMs,
        MinBytes = 1,
        MaxBytes = MaxAnswerBytes,
        IsolationLevel = isStable ? (sbyte)1 : (sbyte)0,
        Topics = [new FetchRequest.FetchTopic
        {
            Topic = topic,
            Partitions = [.. from.Select(one => new FetchRequest.FetchPartition
            {
                Partition = one.Partition,
                FetchOffset = one.Offset,
                PartitionMaxBytes = maxBytes,
            })],
        }],
    };

    private async Task<(IEnumerable<PartitionData> Partitions, IDisposable Frame)> AskAsync(int leader, FetchRequest request, CancellationToken cancellation)
    {
        var connection = await cluster.ConnectAsync(Destination.Node(leader), ConnectionUse.Fetch, cancellation);
        var answer = await connection.SendPooledAsync(request, new RequestSettings(MaxVersion: LastVersionWithNames), cancellation);
        KafkaException.ThrowIfError(answer.Response.ErrorCode, $"reading {request.Topics[0].Topic}");
        return (DataOf(answer.Response, request.IsolationLevel > 0), answer);
    }

    private static IEnumerable<PartitionData> DataOf(FetchResponse response, bool isStable) =>
        from topic in response.Responses
        from partition in topic.Partitions
        select new PartitionData(partition.PartitionIndex, partition.ErrorCode, partition.Records.Memory, isStable,
            partition.AbortedTransactions, partition.LogStartOffset, partition.HighWatermark);
}
