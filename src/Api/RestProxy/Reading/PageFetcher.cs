using Platform.Api.Kafka;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Metadata;
using Platform.Protocol.Messages;

namespace Platform.Api.RestProxy.Reading;

/// <summary>The fetches of one page, with at most one in flight to each leader. One task uses it at a time.</summary>
internal sealed class PageFetcher(ClusterGateway gateway, FetchConnections connections, TopicOffsets offsets)
{
    private static readonly TimeSpan RetryBackoff = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<int, Task<List<Fetched>>> _inFlight = [];
    private TopicMetadata _topic = offsets.Topic;
    private bool _isMetadataStale;

    /// <summary>The fetches that <see cref="WaitAsync"/> has not returned yet.</summary>
    public IReadOnlyCollection<Task<List<Fetched>>> InFlight => _inFlight.Values;

    public bool IsFetching(int partition) => _inFlight.ContainsKey(LeaderOf(partition));

    /// <summary>Sends a fetch to each idle leader. Earlier partitions get its byte budget first.</summary>
    public void Start(IEnumerable<int> partitions, PositionVector position, BatchReader reader, bool isBacklog)
    {
        foreach (var led in partitions.GroupBy(LeaderOf).Where(led => !_inFlight.ContainsKey(led.Key)))
        {
            var positions = led.Select(one => new FetchPosition(offsets.At(one), position.Next[one], offsets.Topic.Id));
            _inFlight[led.Key] = FetchAsync(led.Key, reader, [.. positions], isBacklog);
        }
    }

    /// <summary>Waits for a fetch. Returns the results of the completed ones, except for retriable errors.</summary>
    public async Task<List<Fetched>> WaitAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        if (_inFlight.Count > 0)
            await Background.WhenEnded(Task.WhenAny(InFlight).WaitAsync(timeout, gateway.Options.TimeProvider, cancellation));
        cancellation.ThrowIfCancellationRequested();
        var results = new List<Fetched>();
        foreach (var (leader, fetch) in _inFlight.Where(static one => one.Value.IsCompleted).ToList())
        {
            _inFlight.Remove(leader);
            results.AddRange(await fetch);
        }
        _isMetadataStale |= results.RemoveAll(static one => one.IsRetriable) > 0;
        return results;
    }

    /// <summary>After a retriable error, backs off and finds the current leaders.</summary>
    /// <exception cref="Http.ProblemException">410 if another topic has the name now.</exception>
    public async ValueTask RefreshIfStaleAsync(CancellationToken cancellation)
    {
        if (!_isMetadataStale)
            return;
        _isMetadataStale = false;
        await Task.Delay(RetryBackoff, gateway.Options.TimeProvider, cancellation);
        var current = (await gateway.Admin.DescribeTopicsAsync([_topic.Name], cancellation))[0];
        if (current.Partitions.Count == 0)
            return;
        _topic = current.Id == _topic.Id ? current : throw ReadProblems.TopicReplaced(_topic.Name);
    }

    private int LeaderOf(int partition) => _topic.Partition(partition)?.LeaderId ?? -1;

    private async Task<List<Fetched>> FetchAsync(
        int leader, BatchReader reader, List<FetchPosition> positions, bool isBacklog)
    {
        try
        {
            using var response = isBacklog
                ? await connections.FetchBacklogAsync(leader, reader, positions)
                : await connections.FetchAsync(leader, reader, positions);
            return positions.ConvertAll(one => Parse(one, response.Partitions.GetValueOrDefault(one.Partition)));
        }
        catch (KafkaException error)
        {
            return positions.ConvertAll(one => new Fetched(one.Partition.Partition, Range: null, error));
        }
    }

    private Fetched Parse(FetchPosition position, FetchResponse.PartitionData? data)
    {
        var partition = position.Partition;
        if (data is null)
            return new(partition.Partition, Range: null, Error: null);
        if (data.ErrorCode != ErrorCode.None)
            return new(partition.Partition, Range: null, KafkaException.For(data.ErrorCode, $"fetch from {partition}"));
        var range = FetchedRange.Parse(partition, position.Offset, data, gateway.Consumer.CheckCrcs);
        return new(partition.Partition, range, Error: null);
    }
}

/// <summary>The result of a fetch for one partition. Both parts are null if it had no records.</summary>
internal readonly record struct Fetched(int Partition, FetchedRange? Range, KafkaException? Error)
{
    // Kafka counts a corrupt message as retriable, but a retry would fetch the same bytes.
    public bool IsRetriable => Error is { IsRetriable: true, Code: not (ErrorCode.CorruptMessage or ErrorCode.OffsetOutOfRange) };
}
