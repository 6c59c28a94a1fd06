namespace Platform.Dashboard.History;

/// <summary>The time range of a page: a preset that ends now, or the time from one moment to another.</summary>
internal sealed record TimeRange
{
    /// <summary>Ranges up to this duration show a point per second where the dashboard has them.</summary>
    public const long DetailedMs = 15 * HistoryLevel.MinuteMs;

    private const long MinDurationMs = 10_000;
    private const long MaxTimeMs = 253_402_300_799_999;

    // A time without a zone is rejected, because a shared link must show the same range to every viewer.
    private static readonly string[] TimeFormats =
        ["yyyy-MM-dd'T'HH:mm'Z'", "yyyy-MM-dd'T'HH:mm:ss'Z'", "yyyy-MM-dd'T'HH:mmzzz", "yyyy-MM-dd'T'HH:mm:sszzz"];

    private TimeRange(string key, string name, long durationMs, long? fromMs = null)
    {
        Key = key;
        Name = name;
        DurationMs = durationMs;
        FromMs = fromMs;
    }

    public static IReadOnlyList<TimeRange> Presets { get; } =
    [
        new("5m", "5 min", 5 * HistoryLevel.MinuteMs),
        new("15m", "15 min", DetailedMs),
        new("1h", "1 h", HistoryLevel.HourMs),
        new("6h", "6 h", 6 * HistoryLevel.HourMs),
        new("24h", "24 h", HistoryLevel.DayMs),
        new("7d", "7 d", HistoryLevel.RetentionMs),
    ];

    public static TimeRange Default => Presets[0];

    /// <summary>Identifies the range in a chart's subscription: the preset, or <c>FROM-TO</c>.</summary>
    public string Key { get; }

    /// <summary>The label of a preset.</summary>
    public string Name { get; }

    /// <summary>The start; null for a preset.</summary>
    public long? FromMs { get; }

    /// <summary>The end; null if the range ends now.</summary>
    public long? ToMs => FromMs is null || DurationMs == 0 ? null : FromMs + DurationMs;

    /// <summary>Whether charts get a new point each second.</summary>
    public bool IsLive => FromMs is null && DurationMs <= DetailedMs;

    /// <summary>0 for a range that has a start and no end.</summary>
    private long DurationMs { get; }

    /// <summary>Parses the parameters of a URL. Returns null if they have no valid range.</summary>
    public static TimeRange? Parse(string? preset, string? from, string? to)
    {
        if (ParseTime(from) is not { } fromMs)
            return Presets.FirstOrDefault(range => range.Key == preset);
        if (string.IsNullOrEmpty(to))
            return new TimeRange($"{fromMs}-", "", 0, fromMs);
        if (ParseTime(to) is not { } toMs || toMs < fromMs)
            return null;
        var durationMs = Math.Max(toMs - fromMs, MinDurationMs);
        return new TimeRange($"{fromMs}-{fromMs + durationMs}", "", durationMs, fromMs);
    }

    public static TimeRange? FromKey(string key) =>
        key.Split('-') is [var from, var to] ? Parse(null, from, to) : Parse(key, null, null);

    /// <summary>Adds the range to the query of a URL.</summary>
    public string AddTo(string url)
    {
        url += url.Contains('?', StringComparison.Ordinal) ? '&' : '?';
        if (FromMs is null)
            return $"{url}range={Key}";
        return ToMs is null ? $"{url}from={FromMs}" : $"{url}from={FromMs}&to={ToMs}";
    }

    public (long FromMs, long ToMs) At(long nowMs) => FromMs is { } fromMs
        ? (fromMs, ToMs ?? Math.Max(nowMs, fromMs + MinDurationMs))
        : (nowMs - DurationMs, nowMs);

    /// <summary>A range without an end also contains the future, because the clocks of brokers can be ahead.</summary>
    public bool Contains(long atMs, long nowMs) => atMs >= At(nowMs).FromMs && atMs <= (ToMs ?? long.MaxValue);

    private static long? ParseTime(string? text)
    {
        if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var ms))
            return ms <= MaxTimeMs ? ms : null;
        // The + of an offset becomes a space in a URL.
        var isTime = DateTimeOffset.TryParseExact(
            text?.Replace(' ', '+'), TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal,
            out var at);
        return isTime && at >= DateTimeOffset.UnixEpoch ? at.ToUnixTimeMilliseconds() : null;
    }
}
