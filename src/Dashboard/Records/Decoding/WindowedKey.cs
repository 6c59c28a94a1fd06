using System.Buffers.Binary;
using System.Text;

namespace Platform.Dashboard.Records.Decoding;

/// <summary>
/// Recognizes the keys of windowed aggregations. Kafka Streams and SQL append the window's start to the key, a
/// session's end and start, or in a changelog the start and a sequence number.
/// </summary>
internal static class WindowedKey
{
    // The years 2000 to 2099. Eight random bytes fall into this range in one of six million cases.
    private const long MinTimeMs = 946_684_800_000;
    private const long MaxTimeMs = 4_102_444_800_000;

    /// <summary>Returns the key and its window as text, or null if the bytes do not end with a window.</summary>
    /// <param name="bytes">The whole key.</param>
    /// <param name="decodeKey">Decodes the bytes before the window.</param>
    public static Decoded? TryRead(ReadOnlyMemory<byte> bytes, Func<ReadOnlyMemory<byte>, Decoded> decodeKey)
    {
        const int TimeBytes = sizeof(long);
        var last = TimeAt(bytes.Span, TimeBytes);
        if (last is { } start && TimeAt(bytes.Span, 2 * TimeBytes) is { } end && start <= end)
            return Join(decodeKey(bytes[..^(2 * TimeBytes)]), $"{Text(start)}/{Text(end)}", "session window");
        if (last is { } timeStart)
            return Join(decodeKey(bytes[..^TimeBytes]), Text(timeStart), "time window");
        if (TimeAt(bytes.Span, TimeBytes + sizeof(int)) is { } storedStart)
            return Join(decodeKey(bytes[..^(TimeBytes + sizeof(int))]), Text(storedStart), "time window");
        return null;
    }

    private static long? TimeAt(ReadOnlySpan<byte> bytes, int fromEnd)
    {
        if (bytes.Length <= fromEnd)
            return null;
        var timeMs = BinaryPrimitives.ReadInt64BigEndian(bytes[^fromEnd..]);
        return timeMs is >= MinTimeMs and < MaxTimeMs ? timeMs : null;
    }

    private static Decoded? Join(Decoded key, string window, string kind)
    {
        if (key.Kind is not (ContentKind.Text or ContentKind.Json))
            return null;
        byte[] text = [.. key.Bytes.Span, .. Encoding.UTF8.GetBytes($" @ {window}")];
        return new Decoded(ContentKind.Text, text, $"{key.Format}, {kind}");
    }

    private static string Text(long timeMs) => DateTimeOffset.FromUnixTimeMilliseconds(timeMs)
        .ToString("yyyy-MM-dd'T'HH:mm:ss.FFF'Z'", CultureInfo.InvariantCulture);
}
