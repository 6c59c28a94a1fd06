using Platform.Client;
using Platform.Client.Consuming;
using Platform.Client.Copying;
using Platform.Client.Network;
using Platform.Protocol.Messages;
using Platform.Protocol.Records;

namespace Platform.Connectors.Links;

/// <summary>
/// The last committed records of a mirror. A source that has other ones was truncated or created again, even if its
/// topic id and its leader epochs do not show that.
/// </summary>
internal sealed class LogTail(LinkedPartition partition, long end)
{
    /// <summary>Limits the search for records before transaction markers.</summary>
    private const int MaxBatches = 8;

    /// <summary>Room for the markers and aborted records that only the source has.</summary>
    private const int ExtraSourceBytes = 64 << 10;

    /// <summary>A read from remote storage returns nothing at first.</summary>
    private const int MaxWaitMs = 500;

    private const sbyte ReadCommitted = 1;

    private readonly Dictionary<long, int> _digests = [];
    private long? _start;
    private int _bytes;

    /// <summary>The header of the mirror's last batch; null if retention has deleted it.</summary>
    public RecordBatchHeader? Last { get; private set; }

    /// <summary>Whether a quota has kept the source from sending its records.</summary>
    public bool IsThrottled { get; private set; }

    private long Start => _start ?? end;

    public async Task ReadAsync(KafkaCluster target, CancellationToken cancellation)
    {
        for (var count = 0; count < MaxBatches && Start > 0 && _digests.Count == 0; count++)
        {
            using var pooled = await FetchAsync(target, partition.Topic.Target, Start - 1, 1, cancellation);
            var data = pooled.Response.Responses[0].Partitions[0];
            if (data.ErrorCode == ErrorCode.OffsetOutOfRange)
                return;
            KafkaException.ThrowIfError(data.ErrorCode, $"the mirror of {partition.Id}");
            if (data.Records.SizeInBytes < RecordBatchHeader.Size)
                return;
            var header = RecordBatchHeader.Read(data.Records.Memory.Span);
            if (header.NextOffset != Start)
                return;
            Last ??= header;
            if (AddDigests(data, _digests) is null)
                return;
            _start = header.BaseOffset;
            _bytes += header.SizeInBytes;
        }
    }

    /// <summary>Returns the first offset at which the source has another record, or null if there is none.</summary>
    public async Task<long?> FindDifferenceAsync(KafkaCluster source, long sourceStart, CancellationToken cancellation)
    {
        var start = Math.Max(Start, sourceStart);
        if (start >= end)
            return null;
        var topic = partition.Topic;
        using var pooled = await FetchAsync(source, topic.Source!, start, _bytes + ExtraSourceBytes, cancellation);
        var data = pooled.Response.Responses.SelectMany(one => one.Partitions).FirstOrDefault();
        IsThrottled = pooled.Response.ThrottleTimeMs > 0 && data?.Records.SizeInBytes is null or 0;
        if (data is null)
            return null;
        KafkaException.ThrowIfError(data.ErrorCode, $"the source of {partition.Id}");
        var others = new Dictionary<long, int>();
        var readUntil = Math.Min(end, AddDigests(data, others) ?? start);
        // The two logs are compacted independently.
        var offsets = topic.Source!.IsCompacted || topic.Target.IsCompacted
            ? _digests.Keys.Intersect(others.Keys)
            : _digests.Keys.Union(others.Keys);
        return offsets.Where(offset => offset >= start && offset < readUntil && !IsEqual(offset))
            .Min(offset => (long?)offset);

        bool IsEqual(long offset) =>
            _digests.TryGetValue(offset, out var own) && others.TryGetValue(offset, out var other) && own == other;
    }

    /// <summary>Returns the offset after the last batch, or null if no batch can be read.</summary>
    private static long? AddDigests(FetchResponse.PartitionData data, Dictionary<long, int> digests)
    {
        var aborted = new AbortedTransactions(data.AbortedTransactions);
        long? next = null;
        try
        {
            foreach (var batch in RecordBatches.In(data.Records.Memory))
            {
                if (!aborted.Hides(batch) && batch.Header.RecordCount > 0)
                {
                    foreach (var record in batch.Records(FetchedData.MaxDecompressedBatchBytes))
                        digests[record.Offset] = DigestOf(record);
                }
                next = batch.Header.NextOffset;
            }
        }
        catch (CorruptRecordException)
        {
            // A link copies batches without reading their records, so this one must not stop it.
        }
        return next;
    }

    private static int DigestOf(in Record record)
    {
        var hash = new HashCode();
        hash.Add(record.Timestamp);
        hash.AddBytes(record.Key.GetValueOrDefault().Span);
        hash.AddBytes(record.Value.GetValueOrDefault().Span);
        return hash.ToHashCode();
    }

    private async Task<PooledResponse<FetchResponse>> FetchAsync(
        KafkaCluster cluster, MirrorTopic topic, long offset, int maxBytes, CancellationToken cancellation)
    {
        var leader = cluster.Metadata.LeaderOf(partition.Id)
            ?? throw KafkaException.For(ErrorCode.LeaderNotAvailable, $"{partition.Id}");
        var asked = new FetchRequest.FetchPartition
        {
            Partition = partition.Id.Partition,
            FetchOffset = offset,
            PartitionMaxBytes = maxBytes,
        };
        var request = new FetchRequest
        {
            MaxWaitMs = MaxWaitMs,
            MinBytes = 1,
            MaxBytes = maxBytes,
            IsolationLevel = ReadCommitted,
            Topics = [new() { Topic = topic.Name, TopicId = topic.Metadata.Id, Partitions = [asked] }],
        };
        // The connection for fetches would queue this request behind a copier that waits for records.
        var connection = await cluster.ConnectAsync(Destination.Node(leader.Id), cancellation: cancellation);
        var settings = new RequestSettings(MaxVersion: topic.HasId ? null : BrokerCopier.LastVersionWithNames);
        var pooled = await connection.SendPooledAsync(request, settings, cancellation);
        var error = pooled.Response.ErrorCode;
        if (error == ErrorCode.None)
            return pooled;
        pooled.Dispose();
        throw KafkaException.For(error, $"{partition.Id}");
    }
}
