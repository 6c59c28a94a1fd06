using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Producing;
using Platform.Protocol.Records;

namespace Platform.Api.RestProxy.Idempotency;

/// <summary>Looks for batches in a partition's log, since its leader may have dropped their producer state.</summary>
internal sealed class BatchSearch(AdminClient admin, TopicPartition partition, TimeProvider time)
{
    private static readonly BatchReader Reader = new(MaxBytes: 1024 * 1024, MaxWaitMs: 100);
    private static readonly TimeSpan MaxDuration = TimeSpan.FromSeconds(20);

    private readonly Dictionary<SequenceSlot, StoredBatch> _found = [];

    /// <summary>Why a batch that was not found may have been stored. Null if the search was complete.</summary>
    public string? IncompleteReason { get; private set; }

    public StoredBatch? Find(SequenceSlot slot) => _found.TryGetValue(slot, out var batch) ? batch : null;

    /// <summary>Reads from an offset until it has seen all slots or reaches the high watermark.</summary>
    /// <exception cref="KafkaException">The partition is unavailable.</exception>
    public async Task RunAsync(HashSet<SequenceSlot> slots, long offset)
    {
        var started = time.GetTimestamp();
        // Unlike a fetch, ListOffsets waits until a new leader's high watermark has caught up (KIP-207).
        var end = (await admin.ListOffsetsAsync([partition], OffsetSpec.Latest))[partition];
        KafkaException.ThrowIfError(end.Error, $"end of {partition}");
        if (end.Offset < offset)
            IncompleteReason = "the log was truncated";
        while (offset < end.Offset && _found.Count < slots.Count)
        {
            if (time.GetElapsedTime(started) > MaxDuration)
            {
                IncompleteReason = $"searching the log exceeded the limit of {MaxDuration.TotalSeconds} s";
                return;
            }
            var (error, data) = await Reader.ReadAsync(
                admin.Cluster, new(partition, offset), whyEmpty: null, CancellationToken.None);
            if (error is ErrorCode.TopicAuthorizationFailed or ErrorCode.OffsetOutOfRange)
            {
                IncompleteReason = error == ErrorCode.OffsetOutOfRange
                    ? "records were deleted from the log"
                    : "searching the log needs the Read ACL on the topic";
                return;
            }
            KafkaException.ThrowIfError(error, $"fetch from {partition}");
            offset = Scan(data.Records.Memory, slots, offset);
        }
    }

    // Returns the next offset to fetch.
    private long Scan(ReadOnlyMemory<byte> batches, HashSet<SequenceSlot> slots, long offset)
    {
        foreach (var batch in RecordBatches.In(batches))
        {
            var header = batch.Header;
            if (header.BaseOffset > offset)
                IncompleteReason = "compaction has removed records from the log";
            var slot = new SequenceSlot(header.ProducerId, header.ProducerEpoch, header.BaseSequence);
            var appendTimeMs = header.IsLogAppendTime ? header.MaxTimestamp : -1;
            if (slots.Contains(slot))
                _found.TryAdd(slot, new StoredBatch(header.BaseOffset, appendTimeMs));
            offset = header.NextOffset;
        }
        return offset;
    }
}
