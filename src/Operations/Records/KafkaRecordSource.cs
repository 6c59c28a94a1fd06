using Platform.Client.Network;

namespace Platform.Operations.Records;

/// <summary>Reads from the leaders of a cluster: outside of any group, leaving no trace there.</summary>
internal sealed class KafkaRecordSource(KafkaCluster cluster, AdminClient admin) : IRecordSource
{
    private const int MaxAnswerBytes = 16 * 1024 * 1024;

    // Only a read from remote storage waits, because no fetch starts at the log end offset.
    private const int FetchWaitMs = 500;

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
            .Select(request => AskAsync(request.Key.Leader!.Value, topic, [.. request], maxBytes, cancellation)));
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

    private async Task<(IEnumerable<PartitionData> Partitions, IDisposable Frame)> AskAsync(
        int leader, string topic, List<FetchFrom> from, int maxBytes, CancellationToken cancellation)
    {
        var isStable = from[0].IsStable;
        var reader = new BatchReader(MaxAnswerBytes, FetchWaitMs)
        {
            PartitionMaxBytes = maxBytes,
            ReadsCommitted = isStable,
        };
        var connection = await cluster.ConnectAsync(Destination.Node(leader), ConnectionUse.Fetch, cancellation);
        var positions = from.ConvertAll(one => new FetchPosition(new(topic, one.Partition), one.Offset));
        var response = await reader.FetchAsync(connection, positions, cancellation);
        var partitions = response.Partitions.Values.Select(data => new PartitionData(
            data.PartitionIndex, data.ErrorCode, data.Records.Memory, isStable, data.AbortedTransactions,
            data.LogStartOffset, data.HighWatermark));
        return (partitions, response);
    }
}
