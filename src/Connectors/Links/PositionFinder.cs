using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Copying;
using Platform.Client.Network;
using Platform.Protocol.Messages;
using Platform.Protocol.Records;

namespace Platform.Connectors.Links;

/// <summary>Finds where the copy of a partition continues, and fails a topic whose source cannot continue it.</summary>
internal sealed class PositionFinder(LinkState state)
{
    private const int ConcurrentReads = 16;

    /// <summary>Updates the source's log end offsets of topics that no copier fetches.</summary>
    public async Task ObserveAsync(List<LinkedTopic> topics, CancellationToken cancellation)
    {
        var partitions = topics.SelectMany(topic => topic.Partitions).ToList();
        var nowMs = state.Settings.NowMs;
        var ends = await OffsetsAsync(state.Source, partitions, OffsetSpec.Latest, cancellation);
        foreach (var partition in partitions.Where(partition => ends.ContainsKey(partition.Id)))
            partition.OnSourceEnd(ends[partition.Id], nowMs);
    }

    /// <summary>Passes the partitions without a position to their copiers.</summary>
    public async Task FindAsync(IEnumerable<LinkedTopic> topics, CancellationToken cancellation)
    {
        var partitions = topics.SelectMany(topic => topic.Partitions.Take(topic.Source!.Metadata.Partitions.Count))
            .Where(partition => partition.Position is null).ToList();
        var nowMs = state.Settings.NowMs;
        // The target comes first: a source that is read later cannot have fewer records unless it has lost some.
        var targetEnds = await OffsetsAsync(state.Target, partitions, OffsetSpec.Latest, cancellation);
        var starts = await OffsetsAsync(state.Source, partitions, OffsetSpec.Earliest, cancellation);
        var ends = await OffsetsAsync(state.Source, partitions, OffsetSpec.Latest, cancellation);
        var limit = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentReads, CancellationToken = cancellation };
        await Parallel.ForEachAsync(partitions, limit, async (partition, token) =>
        {
            if (!targetEnds.TryGetValue(partition.Id, out var targetEnd))
                partition.Problem = $"{partition.Id} has no leader in the target.";
            else if (!starts.TryGetValue(partition.Id, out var start) || !ends.TryGetValue(partition.Id, out var end))
                partition.Problem = $"{partition.Id} has no leader in the source.";
            else if (Continues(partition, targetEnd, start, end))
                await TryStartAsync(partition, targetEnd, start, (end, nowMs), token);
        });
    }

    private static async Task<Dictionary<TopicPartition, long>> OffsetsAsync(
        AdminClient admin, List<LinkedPartition> partitions, OffsetSpec spec, CancellationToken cancellation)
    {
        // An offline partition would delay the others until the request times out.
        var online = partitions.Select(one => one.Id).Where(id => admin.Cluster.Metadata.LeaderOf(id) is not null)
            .ToList();
        if (online.Count == 0)
            return [];
        var results = await admin.ListOffsetsAsync(online, spec, cancellation);
        return results.Where(one => one.Value.Error == ErrorCode.None)
            .ToDictionary(one => one.Key, one => one.Value.Offset);
    }

    private static bool Continues(LinkedPartition partition, long targetEnd, long sourceStart, long sourceEnd)
    {
        if (targetEnd > sourceEnd)
        {
            partition.Topic.Fail($"The source of {partition.Id} was truncated: it ends at offset {sourceEnd}, "
                + $"but the mirror ends at {targetEnd}.");
            return false;
        }
        // Records that are older than the link may expire during the first copy, as they could have before it.
        var initial = partition.Topic.Target.InitialOffsets;
        var predateLink = initial.Count == 0
            ? targetEnd == 0
            : sourceStart <= initial.ElementAtOrDefault(partition.Id.Partition);
        if (sourceStart <= targetEnd || predateLink)
            return true;
        partition.Topic.Fail(
            $"The offsets {targetEnd} to {sourceStart - 1} of {partition.Id} were deleted in the source "
            + "before they were copied.");
        return false;
    }

    private async Task TryStartAsync(
        LinkedPartition partition, long targetEnd, long sourceStart, (long Offset, long TimeMs) sourceEnd,
        CancellationToken cancellation)
    {
        try
        {
            var switchOffset = partition.Topic.Target.SwitchOffsets.ElementAtOrDefault(partition.Id.Partition);
            var hasCopied = targetEnd > switchOffset && sourceStart <= targetEnd;
            var last = hasCopied ? await ReadBatchAsync(partition, targetEnd - 1, cancellation) : null;
            if (last is { RecordCount: > 0 } header && (header.HasProducerId || header.BaseSequence < 0))
            {
                partition.Topic.Fail(
                    $"The link has not written the record at offset {targetEnd - 1} of {partition.Id}.");
                return;
            }
            if (state.Source.Cluster.Metadata.Partition(partition.Id) is not { LeaderId: >= 0 } source)
                return;
            partition.SourceStart = sourceStart;
            partition.OnTargetEnd(targetEnd);
            partition.OnSourceEnd(sourceEnd.Offset, sourceEnd.TimeMs);
            var epoch = last is null ? -1 : FetchedCopy.EpochOf(last.Value);
            partition.Position = new(
                targetEnd, Math.Max(targetEnd, sourceStart), epoch, source.LeaderId, source.LeaderEpoch);
        }
        catch (KafkaException error)
        {
            partition.Problem = error.Message;
        }
    }

    /// <summary>The header of the mirror's batch that ends at an offset; null if retention has deleted it.</summary>
    private async Task<RecordBatchHeader?> ReadBatchAsync(
        LinkedPartition partition, long offset, CancellationToken cancellation)
    {
        var cluster = state.Target.Cluster;
        var leader = cluster.Metadata.LeaderOf(partition.Id)
            ?? throw KafkaException.For(ErrorCode.LeaderNotAvailable, $"{partition.Id}");
        var asked = new FetchRequest.FetchPartition
        {
            Partition = partition.Id.Partition,
            FetchOffset = offset,
            PartitionMaxBytes = 1,
        };
        var topicId = partition.Topic.Target.Metadata.Id;
        var request = new FetchRequest
        {
            MaxBytes = 1,
            Topics = [new() { Topic = partition.Id.Topic, TopicId = topicId, Partitions = [asked] }],
        };
        var connection = await cluster.ConnectAsync(Destination.Node(leader.Id), ConnectionUse.Fetch, cancellation);
        using var pooled = await connection.SendPooledAsync(request, default, cancellation);
        KafkaException.ThrowIfError(pooled.Response.ErrorCode, $"the mirror of {partition.Id}");
        var data = pooled.Response.Responses[0].Partitions[0];
        if (data.ErrorCode == ErrorCode.OffsetOutOfRange)
            return null;
        KafkaException.ThrowIfError(data.ErrorCode, $"the mirror of {partition.Id}");
        if (data.Records.Memory.Length < RecordBatchHeader.Size)
            return null;
        var header = RecordBatchHeader.Read(data.Records.Memory.Span);
        return header.LastOffset == offset ? header : null;
    }
}
