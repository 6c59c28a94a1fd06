namespace Platform.Dashboard.History;

/// <summary>One resolution of the history. Time is divided into blocks, and a block has one page per shard.</summary>
/// <param name="Partition">The partition of the history topic that stores it.</param>
/// <param name="BlockMs">The duration of a block, which is a multiple of that of the level before.</param>
/// <param name="StepMs">The duration of a point.</param>
internal sealed record HistoryLevel(int Partition, long BlockMs, long StepMs)
{
    public const long MinuteMs = 60_000;
    public const long HourMs = 60 * MinuteMs;
    public const long DayMs = 24 * HourMs;

    /// <summary>How far back the charts reach.</summary>
    public const long RetentionMs = 7 * DayMs;

    /// <summary>The number of pages of a block. The record at this position marks the block as complete.</summary>
    public const int Shards = 128;

    /// <summary>The most points that a chart of several hours shows.</summary>
    private const int MaxPoints = 400;

    /// <summary>These values are part of the stored format.</summary>
    public static IReadOnlyList<HistoryLevel> All { get; } =
    [
        new(0, MinuteMs, MinuteMs),
        new(1, 15 * MinuteMs, MinuteMs),
        new(2, 3 * HourMs, 5 * MinuteMs),
        new(3, DayMs, 30 * MinuteMs),
    ];

    /// <summary>The level that the dashboard records. The others are rolled up from it.</summary>
    public static HistoryLevel Minutes => All[0];

    public HistoryLevel? Finer => All.ElementAtOrDefault(Partition - 1);

    public HistoryLevel? Coarser => All.ElementAtOrDefault(Partition + 1);

    public int PointsPerBlock => (int)(BlockMs / StepMs);

    /// <summary>The level from which a chart of this duration is read.</summary>
    public static HistoryLevel ForChart(long durationMs) =>
        All.Skip(1).FirstOrDefault(level => durationMs <= MaxPoints * level.StepMs) ?? All[^1];

    public long BlockStart(long atMs) => atMs - atMs % BlockMs;

    /// <summary>The record timestamp of a page. It is unique, so the broker's time index finds the page.</summary>
    public long TimestampOf(long blockStartMs, int shard) => blockStartMs + BlockMs + shard;
}
