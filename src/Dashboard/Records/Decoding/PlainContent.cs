using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;

namespace Platform.Dashboard.Records.Decoding;

/// <summary>Content without a schema: text, JSON, and the plain types that Kafka has serializers for.</summary>
internal static class PlainContent
{
    private const int UuidBytes = 16;
    private const double SmallestLikely = 1e-9;
    private const double LargestLikely = 1e15;

    // Tabs, line ends and the escape that colours text are part of texts; other control characters are not.
    private static readonly SearchValues<byte> Control = SearchValues.Create(
        [.. Enumerable.Range(0, 32).Append(0x7f).Except(['\t', '\n', '\r', '\e']).Select(static letter => (byte)letter)]);

    /// <summary>Takes bytes for what they look like.</summary>
    public static Decoded Guess(ReadOnlyMemory<byte> bytes)
    {
        var span = bytes.Span;
        if (IsText(span))
            return Text(bytes);
        return span.Length switch
        {
            sizeof(int) when BinaryPrimitives.ReadInt16BigEndian(span) is 0 or -1 => Read(ContentFormat.Int32, bytes),
            sizeof(long) when BinaryPrimitives.ReadInt16BigEndian(span) is 0 or -1 => Read(ContentFormat.Int64, bytes),
            sizeof(double) when Math.Abs(BinaryPrimitives.ReadDoubleBigEndian(span)) is > SmallestLikely and < LargestLikely =>
                Read(ContentFormat.Double, bytes),
            // The bits that say version and variant.
            UuidBytes when span[6] >> 4 is >= 1 and <= 8 && span[8] >> 6 == 2 => Read(ContentFormat.Uuid, bytes),
            _ => Binary(bytes),
        };
    }

    /// <summary>Reads bytes as one type; those that are none are shown as bytes, with the reason.</summary>
    public static Decoded Read(ContentFormat format, ReadOnlyMemory<byte> bytes)
    {
        var read = Parse(format, bytes);
        var isTyped = read.Kind != ContentKind.Binary && format != ContentFormat.Text;
        return isTyped ? read with { PlainType = format } : read;
    }

    private static Decoded Parse(ContentFormat format, ReadOnlyMemory<byte> bytes) => (format, bytes.Length) switch
    {
        (ContentFormat.Text, _) => Utf8.IsValid(bytes.Span) ? Text(bytes) : Binary(bytes, "the data is not valid UTF-8"),
        (ContentFormat.Int32, sizeof(int)) => Number(BinaryPrimitives.ReadInt32BigEndian(bytes.Span), "int32"),
        (ContentFormat.Int64, sizeof(long)) => Number(BinaryPrimitives.ReadInt64BigEndian(bytes.Span), "int64"),
        (ContentFormat.Double, sizeof(double)) => Number(BinaryPrimitives.ReadDoubleBigEndian(bytes.Span), "double"),
        (ContentFormat.Uuid, UuidBytes) => new(ContentKind.Text,
            Encoding.ASCII.GetBytes(new Guid(bytes.Span, bigEndian: true).ToString()), "UUID"),
        (ContentFormat.Int32, _) => WrongLength(bytes, sizeof(int)),
        (ContentFormat.Int64 or ContentFormat.Double, _) => WrongLength(bytes, sizeof(long)),
        (ContentFormat.Uuid, _) => WrongLength(bytes, UuidBytes),
        _ => Binary(bytes),
    };

    /// <summary>Bytes that stay bytes.</summary>
    public static Decoded Binary(ReadOnlyMemory<byte> bytes, string? problem = null) => new(ContentKind.Binary, bytes, "binary", problem);

    private static bool IsText(ReadOnlySpan<byte> bytes) => !bytes.ContainsAny(Control) && Utf8.IsValid(bytes);

    // Whether it is whole JSON is found out by whoever reads it.
    private static Decoded Text(ReadOnlyMemory<byte> bytes) => bytes.Span.TrimStart(" \t\r\n"u8) switch
    {
        [(byte)'{' or (byte)'[', ..] => new(ContentKind.Json, bytes, "JSON"),
        _ => new(ContentKind.Text, bytes, bytes.IsEmpty ? "empty" : "text"),
    };

    private static Decoded Number<T>(T number, string format) where T : IFormattable
    {
        var text = Encoding.ASCII.GetBytes(number.ToString(null, CultureInfo.InvariantCulture));
        // JSON has no infinity.
        return new(double.IsFinite(Convert.ToDouble(number, CultureInfo.InvariantCulture)) ? ContentKind.Json : ContentKind.Text, text, format);
    }

    private static Decoded WrongLength(ReadOnlyMemory<byte> bytes, int expected) =>
        Binary(bytes, string.Create(CultureInfo.InvariantCulture, $"expected {expected} bytes, but found {bytes.Length}"));
}
