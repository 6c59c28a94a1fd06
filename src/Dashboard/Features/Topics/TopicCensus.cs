using System.Collections.Concurrent;
using Platform.Dashboard.Records.Filters;
using Platform.Dashboard.Records.Views;

namespace Platform.Dashboard.Features.Topics;

/// <summary>Looks at every record of a topic and keeps none: to the scanner it is a filter that nothing passes.</summary>
internal sealed class TopicCensus : IRecordFilter
{
    private readonly ConcurrentDictionary<int, PartitionCensus> _partitions = new();

    /// <summary>What was counted, by partition.</summary>
    public IReadOnlyList<PartitionCensus> Partitions => [.. _partitions.Values.OrderBy(partition => partition.Partition)];

    /// <inheritdoc/>
    public bool Matches(RecordView view)
    {
        _partitions.GetOrAdd(view.Partition, static partition => new PartitionCensus(partition)).Add(view);
        return false;
    }

    /// <summary>All partitions together.</summary>
    public PartitionCensus Total()
    {
        var total = new PartitionCensus(-1);
        foreach (var partition in _partitions.Values)
            total.Add(partition);
        return total;
    }
}

/// <summary>What the records of a partition are like. Written by one thread at a time, and read meanwhile by those who watch.</summary>
internal sealed class PartitionCensus(int partition)
{
    /// <summary>Sizes within a twelfth of each other count as the same.</summary>
    private const int StepsPerDoubling = 8;

    private readonly long[] _sizes = new long[32 * StepsPerDoubling];
    private readonly DistinctCount _keys = new();

    public int Partition => partition;

    public long Records { get; private set; }

    public long Bytes { get; private set; }

    public int Largest { get; private set; }

    /// <summary>Records without a key.</summary>
    public long Keyless { get; private set; }

    /// <summary>Records without a value: in a compacted topic each of them deletes a key.</summary>
    public long Empty { get; private set; }

    /// <summary>True when keys or values are masked, so that nothing is told of them.</summary>
    public bool IsMasked { get; private set; }

    /// <summary>Time of the oldest record, in ms since 1970; null before the first.</summary>
    public long? OldestMs { get; private set; }

    /// <summary>Time of the newest one.</summary>
    public long? NewestMs { get; private set; }

    /// <summary>The estimated number of distinct keys, capped at the number of records with a key.</summary>
    public long Keys => Math.Min(_keys.Estimate(), Records - Keyless);

    public void Add(RecordView record)
    {
        Records++;
        Bytes += record.Size;
        Largest = Math.Max(Largest, record.Size);
        _sizes[StepOf(record.Size)]++;
        IsMasked |= record.Key.IsMasked || record.Value.IsMasked;
        Empty += record.Value.RawBytes is null ? 1 : 0;
        if (record.Key.RawBytes is { } key)
            _keys.Add(key.Span);
        else
            Keyless++;
        Between(record.TimestampMs, record.TimestampMs);
    }

    public void Add(PartitionCensus other)
    {
        Records += other.Records;
        Bytes += other.Bytes;
        Largest = Math.Max(Largest, other.Largest);
        Keyless += other.Keyless;
        Empty += other.Empty;
        IsMasked |= other.IsMasked;
        _keys.Add(other._keys);
        for (var i = 0; i < _sizes.Length; i++)
            _sizes[i] += other._sizes[i];
        if (other is { OldestMs: { } oldest, NewestMs: { } newest })
            Between(oldest, newest);
    }

    /// <summary>The size that a share of the records does not exceed, roughly; null when there is none.</summary>
    public int? SizeAt(double share)
    {
        var left = share * Records;
        for (var step = 0; step < _sizes.Length; step++)
            if (_sizes[step] > 0 && (left -= _sizes[step]) <= 0)
                return Math.Min(Largest, (int)Math.Min(int.MaxValue, Math.Pow(2, (step + 1.0) / StepsPerDoubling)));
        return null;
    }

    private static int StepOf(int size) => (int)(Math.Log2(Math.Max(1, size)) * StepsPerDoubling);

    private void Between(long oldestMs, long newestMs)
    {
        if (oldestMs < 0)
            return;
        OldestMs = Math.Min(OldestMs ?? long.MaxValue, oldestMs);
        NewestMs = Math.Max(NewestMs ?? 0, newestMs);
    }
}
