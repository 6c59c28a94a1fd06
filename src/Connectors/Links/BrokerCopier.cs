using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Network;

namespace Platform.Connectors.Links;

/// <summary>
/// Fetches the partitions that one source broker leads, and appends their batches to the mirror topics.
/// </summary>
internal sealed class BrokerCopier(LinkState state, int broker)
{
    // With its headers, the response still fits a pooled buffer of 2 MiB. Each thread caches such a buffer.
    private const int FetchBytes = (2 << 20) - (128 << 10);
    private const int PartitionFetchBytes = 1 << 20;
    private const int MaxWaitMs = 500;
    private const int IdleMs = 100;

    /// <summary>During a longer pause between two fetches, a topic without an id could be replaced unnoticed.</summary>
    private const int MaxPauseMs = 3000;

    /// <summary>One fetch for each round trip would limit a backlog to 20 MB/s at a latency of 100 ms.</summary>
    private const int PipelinedFetches = 8;

    /// <summary>The task can pause the copier only between two steps.</summary>
    private const int MaxPipelineMs = 2000;

    /// <summary>On a slower network, bandwidth is the limit, and queued fetches could time out.</summary>
    private const int MinPipelineBytesPerMs = 2000;

    /// <summary>It does not wait for records, because the broker serves the fetches of a connection in order.</summary>
    private static readonly BatchReader BacklogReader = new(FetchBytes) { ReadsCommitted = true };

    private readonly Lane _all = new(new BatchReader(FetchBytes, MaxWaitMs)
    {
        PartitionMaxBytes = PartitionFetchBytes,
        ReadsCommitted = true,
        Session = new BatchSession(),
    }, index: 0, count: 1);

    private readonly Lane[] _backlogLanes =
        [.. Enumerable.Range(0, PipelinedFetches).Select(index => new Lane(BacklogReader, index, PipelinedFetches))];

    private readonly MirrorWriter _writer = new(state.Target.Cluster);
    private readonly TombstoneGuard _tombstones = new(state);
    private long _lastRunMs;

    private long SteadyMs => state.Settings.Context.Time.SteadyMs();

    public async Task CopyOnceAsync(CancellationToken cancellation)
    {
        var partitions = TakePartitions();
        if (await _tombstones.TakeAdmittedAsync() is var (admitted, last))
        {
            using (last)
                await _writer.AppendAsync(new() { [admitted] = last }, cancellation);
            return;
        }
        if (partitions.Count == 0)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(IdleMs), state.Settings.Context.Time, cancellation);
            return;
        }
        var startedMs = SteadyMs;
        var (bytes, hasBacklog) = await CopyAsync(Send(_all, partitions, cancellation), cancellation);
        if (hasBacklog && bytes > (SteadyMs - startedMs) * MinPipelineBytesPerMs)
            await CopyBacklogAsync(cancellation);
    }

    // Only this loop touches the partitions, so the fetches in flight need no locks.
    private async Task CopyBacklogAsync(CancellationToken cancellation)
    {
        var deadlineMs = SteadyMs + MaxPipelineMs;
        var inFlight = new Queue<Fetch>();
        var partitions = TakePartitions();
        void SendNext(Lane lane)
        {
            if (lane.Select(partitions) is { Count: > 0 } selected)
                inFlight.Enqueue(Send(lane, selected, cancellation));
        }
        foreach (var lane in _backlogLanes)
            SendNext(lane);
        var lanes = inFlight.Count;
        var fetchesWithoutBacklog = 0;
        while (inFlight.TryDequeue(out var fetch))
        {
            var (_, hasBacklog) = await CopyAsync(fetch, cancellation);
            partitions = TakePartitions();
            fetchesWithoutBacklog = hasBacklog ? 0 : fetchesWithoutBacklog + 1;
            if (fetchesWithoutBacklog < lanes && SteadyMs < deadlineMs)
                SendNext(fetch.Lane);
        }
    }

    private List<LinkedPartition> TakePartitions()
    {
        var metadata = state.Source.Cluster.Metadata;
        var nowMs = SteadyMs;
        var hasPaused = nowMs - _lastRunMs > MaxPauseMs;
        _lastRunMs = nowMs;
        var partitions = new List<LinkedPartition>();
        foreach (var (_, topic) in state.Topics)
        {
            var continues = topic.IsCopying && (!hasPaused || topic.Source!.HasId);
            foreach (var partition in topic.Partitions)
            {
                if (partition.Position is not { } position || position.SourceLeader != broker)
                    continue;
                // A leader that is cut off from its cluster would respond without errors and without records.
                // A new leader of the mirror may lack records, which no append would reveal while the source is idle.
                if (!continues || metadata.Partition(partition.Id)?.LeaderId != broker
                    || partition.TargetLeaderEpoch != position.TargetLeaderEpoch)
                    partition.Position = null;
                else if (!_tombstones.Holds(partition))
                    partitions.Add(partition);
            }
        }
        return partitions;
    }

    private Fetch Send(Lane lane, List<LinkedPartition> selected, CancellationToken cancellation)
    {
        var partitions = lane.Rotate(selected);
        var sentMs = state.Settings.NowMs;
        var response = FetchAsync(lane.Reader, partitions.ConvertAll(PositionOf), cancellation);
        return new Fetch(lane, partitions.ConvertAll(one => (one, one.Position!)), sentMs, response);
    }

    private static FetchPosition PositionOf(LinkedPartition partition)
    {
        var position = partition.Position!;
        var topicId = partition.Topic.Source!.Metadata.Id;
        return new(partition.Id, position.FetchOffset, topicId, position.SourceLeaderEpoch, position.LastEpoch);
    }

    private async Task<BatchResponse> FetchAsync(
        BatchReader reader, List<FetchPosition> positions, CancellationToken cancellation)
    {
        var connection = await state.Source.Cluster.ConnectAsync(
            Destination.Node(broker), ConnectionUse.Fetch, cancellation);
        return await reader.FetchAsync(connection, positions, cancellation);
    }

    private async Task<(int Bytes, bool HasBacklog)> CopyAsync(Fetch fetch, CancellationToken cancellation)
    {
        var copies = new Dictionary<LinkedPartition, FetchedCopy>();
        try
        {
            bool hasMore;
            using (var response = await fetch.Response)
                hasMore = Read(fetch, response, copies, cancellation);
            await _writer.AppendAsync(copies, cancellation);
            var bytes = copies.Values.Sum(copy => copy.Bytes.Length);
            // A small response was not limited by its size. Its partitions have only received records meanwhile.
            return (bytes, hasMore && bytes >= PartitionFetchBytes / 2);
        }
        catch (KafkaException error)
        {
            foreach (var (partition, _) in fetch.Partitions.Where(one => IsCurrent(one.Partition, one.Position)))
                MirrorWriter.Release(partition, $"Broker {broker} of the source is unavailable: {error.Message}");
            return (0, false);
        }
        finally
        {
            foreach (var copy in copies.Values)
                copy.Dispose();
        }
    }

    /// <summary>Fills <paramref name="copies"/>, and returns whether the source has further records.</summary>
    private bool Read(
        Fetch fetch, BatchResponse response, Dictionary<LinkedPartition, FetchedCopy> copies,
        CancellationToken cancellation)
    {
        // Only a fetch that has waited shows that the source has no batch for its last offsets.
        var isEmpty = fetch.Lane == _all && response.ThrottleTimeMs == 0
            && response.Partitions.Values.All(static data => data.Records.SizeInBytes == 0);
        var hasMore = false;
        var lastServed = -1;
        foreach (var (index, (partition, position)) in fetch.Partitions.Index())
        {
            if (!IsCurrent(partition, position) || !response.Partitions.TryGetValue(partition.Id, out var data))
                continue;
            if (data.Records.SizeInBytes > 0)
                lastServed = index;
            if (!FetchResults.IsUsable(partition, data, fetch.SentMs))
                continue;
            var copy = FetchResults.Read(partition, data, isEmpty);
            hasMore |= data.LastStableOffset > (copy?.Next ?? position).FetchOffset;
            if (copy is not null && _tombstones.Admits(partition, copy, cancellation))
                copies[partition] = copy;
        }
        fetch.Lane.Served += lastServed + 1;
        return hasMore;
    }

    // While a fetch is in flight, its partition can be released, or move to another lane and be copied there.
    private bool IsCurrent(LinkedPartition partition, CopyPosition position) =>
        ReferenceEquals(partition.Position, position) && !_tombstones.Holds(partition);

    private sealed record Fetch(
        Lane Lane, List<(LinkedPartition Partition, CopyPosition Position)> Partitions, long SentMs,
        Task<BatchResponse> Response);

    /// <summary>A share of the partitions, with one fetch in flight.</summary>
    private sealed class Lane(BatchReader reader, int index, int count)
    {
        public BatchReader Reader => reader;

        /// <summary>A full response ends early, so the next fetch starts after its last partition.</summary>
        public int Served { get; set; }

        public List<LinkedPartition> Select(List<LinkedPartition> all) =>
            [.. all.Where((_, position) => position % count == index)];

        public List<LinkedPartition> Rotate(List<LinkedPartition> partitions)
        {
            Served %= partitions.Count;
            return [.. partitions[Served..], .. partitions[..Served]];
        }
    }
}
