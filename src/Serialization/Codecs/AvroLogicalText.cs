using System.Numerics;
using System.Text.RegularExpressions;
using Platform.Serialization.Avro;
using Platform.Serialization.Json;

namespace Platform.Serialization.Codecs;

/// <summary>
/// Values of Avro's logical types as people write them: 12.34, "2026-01-31", "2026-01-31T08:00:00Z". Avro's own JSON
/// encoding has numbers and bytes for them, which are taken as well.
/// </summary>
internal static partial class AvroLogicalText
{
    private const int TicksPerMicro = 10;
    private const int NanosPerTick = 100;

    /// <summary>The bytes of a decimal or a UUID; null when the data is not written so, but byte for byte.</summary>
    public static byte[]? Bytes(AvroSchema schema, JsonElement data, string path) => Text(schema, "logicalType") switch
    {
        "decimal" when data.ValueKind == JsonValueKind.Number => Decimal(schema, data.GetRawText(), path),
        // Bytes that happen to look like this are as good as never meant; a text without a point may well be.
        "decimal" when data.ValueKind == JsonValueKind.String && WithPoint().IsMatch(data.GetString()!) =>
            Decimal(schema, data.GetString()!, path),
        "uuid" when data.ValueKind == JsonValueKind.String && Guid.TryParseExact(data.GetString(), "D", out var uuid) =>
            uuid.ToByteArray(bigEndian: true),
        _ => null,
    };

    /// <summary>The number that a date or a time is; null when the schema has no such type or the text is none.</summary>
    public static long? Number(AvroSchema schema, string text)
    {
        var type = Text(schema, "logicalType") ?? "";
        if (type == "date")
            return DateOnly.TryParseExact(text, "yyyy-MM-dd", CultureInfo.InvariantCulture, DateTimeStyles.None, out var date)
                ? date.DayNumber - DateOnly.FromDateTime(DateTime.UnixEpoch).DayNumber : null;
        if (type.StartsWith("time-", StringComparison.Ordinal))
            return TimeOnly.TryParse(text, CultureInfo.InvariantCulture, out var time) ? Scaled(type, time.Ticks) : null;
        var isLocal = type.StartsWith("local-timestamp-", StringComparison.Ordinal);
        if (!isLocal && !type.StartsWith("timestamp-", StringComparison.Ordinal))
            return null;
        // A time without a zone would mean another instant on each machine, and one with a zone is not local.
        return HasZone().IsMatch(text) != isLocal && DateTimeOffset.TryParse(
            text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var instant)
            ? Scaled(type, instant.UtcTicks - DateTime.UnixEpoch.Ticks) : null;
    }

    private static long? Scaled(string type, long ticks) => type[(type.LastIndexOf('-') + 1)..] switch
    {
        "millis" => (long)Math.Floor((decimal)ticks / TimeSpan.TicksPerMillisecond),
        "micros" => (long)Math.Floor((decimal)ticks / TicksPerMicro),
        "nanos" => ticks * NanosPerTick,
        _ => null,
    };

    private static byte[] Decimal(AvroSchema schema, string text, string path)
    {
        var (precision, scale) = (Size(schema, "precision"), Size(schema, "scale"));
        if (JsonNumber.Parse(text).Unscaled(scale) is not { } unscaled)
            throw new DataMismatchException(path, $"{text} has more than the {scale} decimals of the schema");
        if (precision > 0 && BigInteger.Abs(unscaled).ToString(CultureInfo.InvariantCulture).Length > precision)
            throw new DataMismatchException(path, $"{text} has more than the {precision} digits of the schema");
        var bytes = unscaled.ToByteArray(isBigEndian: true);
        if (schema is not FixedSchema @fixed)
            return bytes;
        if (bytes.Length > @fixed.Size)
            throw new DataMismatchException(path, $"{text} needs more than the {@fixed.Size} bytes of the schema");
        var padded = new byte[@fixed.Size];
        Array.Fill(padded, unscaled.Sign < 0 ? byte.MaxValue : (byte)0);
        bytes.CopyTo(padded, padded.Length - bytes.Length);
        return padded;
    }

    private static int Size(AvroSchema schema, string name) =>
        Find(schema, name) is { ValueKind: JsonValueKind.Number } value && value.TryGetInt32(out var size) ? size : 0;

    private static string? Text(AvroSchema schema, string name) =>
        Find(schema, name) is { ValueKind: JsonValueKind.String } value ? value.GetString() : null;

    private static JsonElement? Find(AvroSchema schema, string name)
    {
        foreach (var property in schema.Properties)
        {
            if (property.Name == name)
                return property.Value;
        }
        return null;
    }

    [GeneratedRegex(@"^-?[0-9]+\.[0-9]+$", RegexOptions.CultureInvariant)]
    private static partial Regex WithPoint();

    [GeneratedRegex("(Z|[+-][0-9]{2}:?[0-9]{2})$", RegexOptions.CultureInvariant | RegexOptions.IgnoreCase)]
    private static partial Regex HasZone();
}
