namespace Platform.Api.RestProxy.V3;

/// <summary>Times of records as ISO 8601.</summary>
internal static class TimestampJson
{
    // What lies beyond is a number in another unit, or nonsense; it must not keep the other records back.
    private static readonly long Earliest = DateTimeOffset.MinValue.ToUnixTimeMilliseconds();
    private static readonly long Latest = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    public static DateTimeOffset TimeOf(long timestampMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(timestampMs == -1 ? 0 : Math.Clamp(timestampMs, Earliest, Latest));

    /// <summary>Writes the member <c>timestamp</c>.</summary>
    /// <param name="json">Where to.</param>
    /// <param name="timestampMs">Milliseconds since 1970, below 0 for an earlier time; -1 means that a record has none.</param>
    public static void WriteTimestamp(this Utf8JsonWriter json, long timestampMs)
    {
        Span<char> text = stackalloc char[32];
        TimeOf(timestampMs).UtcDateTime
            .TryFormat(text, out var length, "yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
        json.WriteString("timestamp"u8, text[..length]);
    }
}
