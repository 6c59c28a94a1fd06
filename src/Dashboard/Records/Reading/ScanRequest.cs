using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Filters;

namespace Platform.Dashboard.Records.Reading;

/// <summary>Where reading begins, and in which direction it goes.</summary>
internal abstract record ScanStart
{
    /// <summary>The first records that are left, and then newer ones.</summary>
    public static ScanStart Oldest { get; } = new AtOldest();

    /// <summary>The last records, and then older ones.</summary>
    public static ScanStart Newest { get; } = new AtNewest();

    /// <summary>Only what comes from now on.</summary>
    public static ScanStart End { get; } = new AtEnd();

    /// <summary>An offset of each partition, and then newer ones.</summary>
    public static ScanStart At(long offset) => new AtOffset(offset);

    /// <summary>The first records since a time in ms since 1970, and then newer ones.</summary>
    public static ScanStart Since(long timestampMs) => new AtTime(timestampMs);

    /// <summary>Where an earlier page ended.</summary>
    public static ScanStart After(ScanPosition position) => new AtPosition(position);

    internal sealed record AtOldest : ScanStart;

    internal sealed record AtNewest : ScanStart;

    internal sealed record AtEnd : ScanStart;

    internal sealed record AtOffset(long Offset) : ScanStart;

    internal sealed record AtTime(long TimestampMs) : ScanStart;

    internal sealed record AtPosition(ScanPosition Position) : ScanStart;
}

/// <summary>What a person wants to read of a topic.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Start">Where to begin.</param>
internal sealed record ScanRequest(string Topic, ScanStart Start)
{
    /// <summary>The partitions; null for all.</summary>
    public IReadOnlyCollection<int>? Partitions { get; init; }

    /// <summary>Which records; null for all.</summary>
    public IRecordFilter? Filter { get; init; }

    /// <summary>Leave out what consumers that read committed records do not get.</summary>
    public bool CommittedOnly { get; init; }

    /// <summary>Set to read only the latest value of each key. The start must then be the log end.</summary>
    public LatestValueScan? LatestValues { get; init; }

    /// <summary>How keys and values are read.</summary>
    public ContentFormats Formats { get; init; }

    /// <summary>Records of one page.</summary>
    public int MaxRecords { get; init; } = 100;

    /// <summary>How long to search; the page then says how far it came.</summary>
    public TimeSpan? MaxTime { get; init; }
}
