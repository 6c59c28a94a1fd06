using System.Globalization;
using System.Text;
using Platform.Client.Metadata;
using Platform.Client.Network;
using Platform.Protocol.Records;

namespace Platform.Client.Admin;

/// <summary>Writes and reads the topic that stores the offset history. It is an ordinary topic, so the history also works with Apache Kafka.
/// It has one partition and is not compacted: concurrent writers never overwrite each other, and an entry's offset is its id.</summary>
internal sealed class OffsetHistoryTopic(AdminClient admin)
{
    /// <summary>MirrorMaker skips names with two leading underscores by default. The offsets are not valid in another cluster.</summary>
    public const string Name = "__group_offset_history";

    public const int RetentionDays = 7;

    /// <summary>A read returns at most this many changes, the latest ones.</summary>
    public const int MaxChanges = 100;

    private const int RetentionBytes = 32 << 20;
    private const int SegmentBytes = 8 << 20;
    private const int MaxReplicationFactor = 3;
    private const int FetchBytes = 1 << 20;
    private const int MaxDecompressedBytes = 32 << 20;
    private const short AllReplicas = -1;

    // Later versions of Produce identify topics by id.
    private static readonly RequestSettings ByName = new(MaxVersion: 12);
    private static readonly TopicPartition Partition = new(Name, 0);

    private static readonly Dictionary<string, string?> Configs = new(StringComparer.Ordinal)
    {
        ["cleanup.policy"] = "delete",
        ["retention.ms"] = Milliseconds(TimeSpan.FromDays(RetentionDays)),
        ["retention.bytes"] = RetentionBytes.ToString(CultureInfo.InvariantCulture),
        ["segment.ms"] = Milliseconds(TimeSpan.FromDays(1)),
        ["segment.bytes"] = SegmentBytes.ToString(CultureInfo.InvariantCulture),
        ["message.timestamp.type"] = "LogAppendTime",
        // Offsets are often reset during an outage, and an entry on one replica is better than none.
        ["min.insync.replicas"] = "1",
    };

    /// <summary>Appends a record, and creates the topic if necessary.</summary>
    public async Task AppendAsync(string groupId, OffsetHistoryRecord record, CancellationToken cancellation)
    {
        if (!await ExistsAsync(cancellation))
            await CreateAsync(cancellation);
        using var batch = new RecordBatchBuilder { Compression = CompressionType.Gzip };
        batch.Append(admin.Cluster.Options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds(), Encoding.UTF8.GetBytes(groupId), record.ToJson());
        var request = new ProduceRequest
        {
            Acks = AllReplicas,
            TimeoutMs = admin.Cluster.Options.RequestTimeoutMs,
            TopicData = [new() { Name = Name, PartitionData = [new() { Index = Partition.Partition, Records = new RecordsData(batch.Build()) }] }],
        };
        await RetryAsync(
            token => new LeaderRequests<ProduceResponse>(admin.Cluster).RunOneAsync(Partition, SendAsync, token),
            cancellation);

        async Task<(ErrorCode, ProduceResponse)> SendAsync(Destination leader, CancellationToken token)
        {
            var response = await admin.Cluster.SendAsync(request, leader, ByName, token);
            return (response.Responses[0].PartitionResponses[0].ErrorCode, response);
        }
    }

    /// <summary>The changes of a group, or of all groups if <paramref name="groupId"/> is null, the latest first.</summary>
    public async Task<IReadOnlyList<OffsetChange>> ReadAsync(string? groupId, CancellationToken cancellation)
    {
        if (!await ExistsAsync(cancellation))
            return [];
        var start = (await admin.ListOffsetsAsync([Partition], OffsetSpec.Earliest, cancellation))[Partition];
        KafkaException.ThrowIfError(start.Error, $"topic {Name}");
        var changes = new OrderedDictionary<(string GroupId, string Token), OffsetChange>();
        var position = start.Offset;
        while (true)
        {
            var fetched = await FetchAsync(position, cancellation);
            var before = position;
            foreach (var batch in RecordBatches.In(fetched.Records.Memory))
            {
                Apply(batch, groupId, changes);
                position = batch.Header.NextOffset;
            }
            if (position == before || position >= fetched.HighWatermark)
                return [.. changes.Values.Reverse()];
        }
    }

    private static void Apply(RecordBatch batch, string? groupId, OrderedDictionary<(string GroupId, string Token), OffsetChange> changes)
    {
        // This class never writes transactions.
        if (batch.Header.IsTransactional || batch.Header.IsControl)
            return;
        using var records = batch.Records(MaxDecompressedBytes);
        foreach (var record in records)
        {
            var key = Encoding.UTF8.GetString(record.Key.GetValueOrDefault().Span);
            if ((groupId is not null && key != groupId) || OffsetHistoryRecord.TryParse(record.Value.GetValueOrDefault().Span) is not { } entry)
                continue;
            var time = DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(record.Timestamp, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));
            if (entry.Withdrawn)
                changes.Remove((key, entry.Token));
            else
                changes.TryAdd((key, entry.Token), new OffsetChange(record.Offset, key, time, entry.Action, entry.Share, entry.Previous));
            if (changes.Count > MaxChanges)
                changes.RemoveAt(0);
        }
    }

    private static string Milliseconds(TimeSpan duration) => ((long)duration.TotalMilliseconds).ToString(CultureInfo.InvariantCulture);

    private async Task<bool> ExistsAsync(CancellationToken cancellation)
    {
        var error = (await admin.DescribeTopicsAsync([Name], cancellation))[0].Error;
        if (!error.IsRetriable())
            KafkaException.ThrowIfError(error, $"topic {Name}");
        return error != ErrorCode.UnknownTopicOrPartition;
    }

    private async Task CreateAsync(CancellationToken cancellation)
    {
        var brokers = (await admin.DescribeClusterAsync(cancellation)).Brokers.Count;
        var topic = new NewTopic(Name, Partitions: 1, (short)Math.Min(brokers, MaxReplicationFactor)) { Configs = Configs };
        var created = (await admin.CreateTopicsAsync([topic], cancellation: cancellation))[0];
        if (created.Error != ErrorCode.TopicAlreadyExists)
            KafkaException.ThrowIfError(created.Error, $"creating topic {Name}", created.ErrorMessage);
    }

    private Task<FetchResponse.PartitionData> FetchAsync(long offset, CancellationToken cancellation) => RetryAsync(
        token => new BatchReader(FetchBytes).ReadAsync(admin.Cluster, new(Partition, offset), whyEmpty: null, token),
        cancellation);

    // This covers a topic that was just created, and that some brokers do not know yet.
    private Task<T> RetryAsync<T>(Func<CancellationToken, Task<(ErrorCode, T)>> send, CancellationToken cancellation) =>
        admin.Cluster.RetryAsync(async token =>
        {
            var (error, result) = await send(token);
            KafkaException.ThrowIfError(error, $"topic {Name}");
            return result;
        }, cancellation);
}
