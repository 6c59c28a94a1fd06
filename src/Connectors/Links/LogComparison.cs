using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Protocol.Records;

namespace Platform.Connectors.Links;

/// <summary>
/// Compares the records that a mirror has below its end with those of its source. A source that has other ones was
/// truncated or created again, even if its topic id and its leader epochs do not show that.
/// </summary>
internal sealed class LogComparison(LinkState state, LinkedPartition partition, long sourceStart, long end)
{
    /// <summary>Limits the search for records before transaction markers.</summary>
    private const int MaxTailBatches = 8;

    /// <summary>Room for the markers and aborted records that only the source has.</summary>
    private const int ExtraSourceBytes = 64 << 10;

    /// <summary>With <see cref="SearchBytes"/>, limits the search for a record that both logs have.</summary>
    private const int MaxSearchSteps = 64;

    private const int SearchBytes = 256 << 10;

    private readonly Dictionary<long, int> _tail = [];
    private long? _tailStart;
    private int _tailBytes;

    /// <summary>The header of the mirror's last batch; null if retention has deleted it.</summary>
    public RecordBatchHeader? Last { get; private set; }

    /// <summary>The first offset at which the source has another record; null if none was found.</summary>
    public long? Difference { get; private set; }

    /// <summary>Whether both logs have an equal record at the same offset.</summary>
    public bool HasCommonRecord { get; private set; }

    /// <summary>Whether a quota has kept the source from sending its records.</summary>
    public bool IsThrottled { get; private set; }

    private LinkedTopic Topic => partition.Topic;

    private long TailStart => _tailStart ?? end;

    public async Task CompareTailsAsync(CancellationToken cancellation)
    {
        await ReadTailAsync(cancellation);
        var start = Math.Max(TailStart, sourceStart);
        if (start >= end)
            return;
        var source = await ReadSourceAsync(start, _tailBytes + ExtraSourceBytes, cancellation);
        Compare(_tail, source.Digests, start, Math.Min(end, source.NextOffset ?? start));
    }

    /// <summary>
    /// Looks for a common record from the start of both logs. Returns false if the source may be another topic, whose
    /// records the mirror would lack or would mix with its own.
    /// </summary>
    public async Task<bool> SearchAsync(CancellationToken cancellation)
    {
        var starts = await state.Target.OffsetsAsync([partition.Id], OffsetSpec.Earliest, cancellation);
        var offset = Math.Max(sourceStart, starts[partition.Id]);
        var hasRecords = offset > sourceStart && !await HasExpiredAsync(offset, cancellation);
        for (var step = 0; step < MaxSearchSteps && offset < end; step++)
        {
            var source = await ReadSourceAsync(offset, SearchBytes, cancellation);
            if (IsThrottled)
                return false;
            var mirror = await ReadMirrorAsync(offset, SearchBytes, cancellation);
            // Compaction can remove the last batches of a log.
            var until = Math.Min(end, Math.Min(source.NextOffset ?? end, mirror.NextOffset ?? end));
            Compare(mirror.Digests, source.Digests, offset, until);
            if (HasCommonRecord || Difference is not null)
                return Difference is null;
            var firsts = new[] { FirstOf(source, offset), FirstOf(mirror, offset) }.OfType<long>().ToList();
            hasRecords |= firsts.Count > 0 || IsUnreadable(source) || IsUnreadable(mirror);
            offset = firsts.Append(until).Max();
        }
        return offset >= end && !hasRecords;

        static bool IsUnreadable(LogSample sample) => sample is { First: not null, NextOffset: null };
    }

    private long? FirstOf(LogSample sample, long start) =>
        sample.Digests.Keys.Where(offset => offset >= start && offset < end).Min(offset => (long?)offset);

    // The mirror would have deleted those records even if it had never copied them.
    private async Task<bool> HasExpiredAsync(long until, CancellationToken cancellation)
    {
        var configs = Topic.Target.Configs;
        if (!configs.ValueOf("cleanup.policy").Contains("delete", StringComparison.Ordinal)
            || !long.TryParse(configs.ValueOf("retention.ms"), CultureInfo.InvariantCulture, out var retentionMs)
            || retentionMs < 0)
            return false;
        var kept = OffsetSpec.ForTimestamp(Math.Max(0, state.Settings.NowMs - retentionMs));
        var firstKept = (await state.Source.OffsetsAsync([partition.Id], kept, cancellation))[partition.Id];
        return firstKept < 0 || firstKept >= until;
    }

    private async Task ReadTailAsync(CancellationToken cancellation)
    {
        try
        {
            for (var count = 0; count < MaxTailBatches && TailStart > 0 && _tail.Count == 0; count++)
            {
                var sample = await ReadMirrorAsync(TailStart - 1, 1, cancellation);
                if (sample.First is not { } header || header.NextOffset != TailStart)
                    return;
                Last ??= header;
                if (sample.NextOffset is null)
                    return;
                foreach (var (offset, digest) in sample.Digests)
                    _tail[offset] = digest;
                _tailStart = header.BaseOffset;
                _tailBytes += header.SizeInBytes;
            }
        }
        catch (KafkaException error) when (error.Code == ErrorCode.OffsetOutOfRange)
        {
            // Retention has deleted the batch.
        }
    }

    private void Compare(Dictionary<long, int> mirror, Dictionary<long, int> source, long start, long until)
    {
        // The two logs are compacted independently.
        var offsets = Topic.Source!.IsCompacted || Topic.Target.IsCompacted
            ? mirror.Keys.Intersect(source.Keys)
            : mirror.Keys.Union(source.Keys);
        var compared = offsets.Where(offset => offset >= start && offset < until).ToList();
        Difference = compared.Where(offset => !IsEqual(offset)).Min(offset => (long?)offset);
        HasCommonRecord = compared.Exists(IsEqual);

        bool IsEqual(long offset) =>
            mirror.TryGetValue(offset, out var own) && source.TryGetValue(offset, out var other) && own == other;
    }

    private Task<LogSample> ReadMirrorAsync(long offset, int maxBytes, CancellationToken cancellation) =>
        LogSample.ReadAsync(state.Target.Cluster, Topic.Target, partition.Id.Partition, offset, maxBytes, cancellation);

    private async Task<LogSample> ReadSourceAsync(long offset, int maxBytes, CancellationToken cancellation)
    {
        var sample = await LogSample.ReadAsync(
            state.Source.Cluster, Topic.Source!, partition.Id.Partition, offset, maxBytes, cancellation);
        IsThrottled = sample.IsThrottled;
        return sample;
    }
}
