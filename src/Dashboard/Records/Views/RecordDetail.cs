using System.Buffers;
using System.Text;
using System.Text.Json;
using Platform.Dashboard.Records.Decoding;
using Platform.Serialization.Values;

namespace Platform.Dashboard.Records.Views;

/// <summary>Another way to read the same bytes.</summary>
/// <param name="Name">Such as int64.</param>
/// <param name="Text">What they are then.</param>
public sealed record OtherReading(string Name, string Text);

/// <summary>A key or value as a page of its own shows it.</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Format">In words, such as "Avro, schema 12".</param>
/// <param name="Problem">Why it could not be decoded as it should, or null.</param>
/// <param name="Text">JSON laid out, text, or the bytes as digits.</param>
/// <param name="IsCut">True when there is more; the export has all of it.</param>
/// <param name="Bytes">How many bytes it has.</param>
/// <param name="Others">Other ways to read it.</param>
public sealed record ContentDetail(
    ContentKind Kind, string Format, string? Problem, string Text, bool IsCut, int Bytes, IReadOnlyList<OtherReading> Others)
{
    /// <summary>The times that numbers in the JSON stand for, keyed by the position of the number among all numbers.</summary>
    public IReadOnlyDictionary<int, string>? Times { get; init; }
}

/// <summary>A record with all that is known of it.</summary>
/// <param name="Row">What the list shows of it.</param>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
/// <param name="Headers">Names and values of the headers in their order; null is the protocol's null.</param>
public sealed record RecordDetail(RecordRow Row, ContentDetail Key, ContentDetail Value, IReadOnlyList<KeyValuePair<string, string?>> Headers)
{
    /// <summary>Characters that are sent to a browser at once.</summary>
    public const int MaxLetters = 64 * 1024;

    private const int MaxHexBytes = 4 * 1024;
    private const int MaxLaidOutBytes = 4 * MaxLetters;

    private static readonly ContentFormat[] PlainFormats =
        [ContentFormat.Text, ContentFormat.Int32, ContentFormat.Int64, ContentFormat.Double, ContentFormat.Uuid];

    /// <summary>Everything about the record.</summary>
    internal static RecordDetail Of(RecordView record) =>
        new(RecordRow.With()(record), Of(record.Key), Of(record.Value), [.. record.Headers()]);

    private static ContentDetail Of(ContentView content)
    {
        var read = content.Content;
        var whole = read.Kind == ContentKind.Binary ? HexText.Of(Start(read.Bytes)) : LaidOut(content) ?? content.Text;
        var shown = CutText.Of(whole, MaxLetters);
        var isCut = shown.Length < whole.Length || (read.Kind == ContentKind.Binary && read.Bytes.Length > MaxHexBytes);
        return new ContentDetail(read.Kind, read.Format, read.Problem, shown.ToString(), isCut, (content.RawBytes ?? read.Bytes).Length, Others(content))
        {
            Times = TimesOf(content),
        };
    }

    private static IReadOnlyDictionary<int, string>? TimesOf(ContentView content)
    {
        if (content.Content.Bytes.Length > MaxLaidOutBytes || content.Json is not { } json)
            return null;
        try
        {
            return TimeHints.Of(content.Content.Schema?.Type ?? DataType.Any, json);
        }
        catch (InvalidOperationException)
        {
            // A field name contains an unpaired surrogate.
            return null;
        }
    }

    private static List<OtherReading> Others(ContentView content)
    {
        if (content.RawBytes is not { IsEmpty: false } bytes)
            return [];
        var readings = from format in PlainFormats
                       let read = PlainContent.Read(format, bytes)
                       where read.Kind != ContentKind.Binary && read.Format != content.Content.Format
                       select new OtherReading(read.Format, Encoding.UTF8.GetString(Start(read.Bytes).Span));
        return [.. readings, new OtherReading("bytes", HexText.Of(Start(bytes)))];
    }

    private static ReadOnlyMemory<byte> Start(ReadOnlyMemory<byte> bytes) => bytes[..Math.Min(bytes.Length, MaxHexBytes)];

    // What is cut anyway need not be laid out as a whole.
    private static string? LaidOut(ContentView content)
    {
        if (content.Content.Kind != ContentKind.Json || content.Content.Bytes.Length > MaxLaidOutBytes)
            return null;
        try
        {
            var laidOut = new ArrayBufferWriter<byte>();
            JsonLayout.Indent(content.Content.Bytes.Span, laidOut);
            return Encoding.UTF8.GetString(laidOut.WrittenSpan);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
