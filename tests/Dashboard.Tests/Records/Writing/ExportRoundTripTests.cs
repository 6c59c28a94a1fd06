using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Export;
using Platform.Dashboard.Records.Reading;
using Platform.Dashboard.Records.Writing;
using Platform.Dashboard.Tests.Records.Decoding;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Tests.Records.Writing;

/// <summary>An export and an import reproduce random keys, values and headers byte for byte.</summary>
public sealed class ExportRoundTripTests
{
    private const int RecordsPerSeed = 300;

    private static readonly Guid SchemaGuid = new("123e4567-e89b-42d3-a456-426614174000");
    private static readonly string[] Spaces = ["", "", "", " ", "\n  ", "\t", "\r\n"];

    private static readonly string[] Scalars =
    [
        "null", "true", "0", "-0", "1.10", "1E+2", "23958446825181076828", "\"\"", "\"a\"", "\"é <b>\"", "\"😀\"",
        "\"•••\"", "\"\u2028\"", @"""\u00e9""", @"""\/""", @"""\n\u000A""", @"""\ud83d\ude00""", @"""\ud83d""",
    ];

    private static readonly string[] Serialized =
    [
        // An int, a long, a double, -0.0, infinity, a NaN with a payload and a UUID.
        "0000002a", "ffffffffffffffd6", "3ff8000000000000", "8000000000000000", "7ff0000000000000", "7ff8000000000001",
        "123e4567e89b42d3a456426614174000",
        // Avro: null, a string, bytes after the value, a window, a GUID, and data for a schema in a header.
        "000000000100", "0000000001020261", "0000000001020261ff", "00000000010202610000019c13107400",
        $"01{SchemaGuid:N}020261", "020261",
        // Protobuf: the first message, an unknown field and the second message. JSON Schema with a space.
        "0000000002000807", "00000000020008071001", "000000000202020807", "00000000037b2261223a20317d",
        // An unknown schema id, and JSON after a byte order mark.
        "0000000063616263", "efbbbf7b7d",
    ];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 2 * Enum.GetValues<ContentFormat>().Length)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Every_key_value_and_header_keeps_its_bytes(int seed)
    {
        await using var registry = await RegistryStub.StartAsync();
        registry.Add(1, "notes-value", "AVRO", """["null","string"]""").AddGuid(SchemaGuid, 1)
            .Add(2, "sums-value", "PROTOBUF", "syntax='proto3'; message A { int32 a = 1; } message B { int32 b = 1; }")
            .Add(3, "orders-value", "JSON", "{}");
        using var schemas = new SchemaCache(registry.Options) { Timeout = TimeSpan.FromSeconds(30) };
        var random = new Random(seed);
        var topic = new FakeTopic(partitions: 1);
        var originals = new List<string>();
        for (var i = 0; i < RecordsPerSeed; i++)
        {
            var (key, value, headers) = (Content(random), Content(random), Headers(random));
            topic[0].Append(batch => batch.Append(7, Nullable(key), Nullable(value), headers));
            originals.Add(Describe(key, value, headers));
        }

        var formats = new ContentFormats(Key: ContentFormat.Auto, Value: (ContentFormat)(seed / 2));
        var file = new MemoryStream();
        await new RecordExport(new RecordScanner(topic, new RecordDecoder(schemas), [], TimeProvider.System))
            .WriteAsync(new ScanRequest("orders", ScanStart.Newest) { Formats = formats },
                new JsonExport(isLines: seed % 2 == 0), long.MaxValue, file, default);

        var encoder = new ContentEncoder(schemas);
        var imported = new List<string>();
        foreach (var draft in ExportedFile.Read(file.ToArray(), "orders").Records)
        {
            var key = await encoder.EncodeAsync("key", draft.Key, default);
            imported.Add(Describe(key, await encoder.EncodeAsync("value", draft.Value, default), draft.Headers));
        }
        Assert.Equal(originals, imported);
    }

    private static ReadOnlyMemory<byte>? Nullable(byte[]? bytes) =>
        bytes is null ? default(ReadOnlyMemory<byte>?) : bytes.AsMemory();

    private static string Describe(byte[]? key, byte[]? value, IEnumerable<RecordHeader> headers) =>
        $"{Hex(key)} {Hex(value)} {string.Join(' ', headers.Select(one => $"{one.Key}={Hex(one.Value?.ToArray())}"))}";

    private static string Hex(byte[]? bytes) => bytes is null ? "null" : Convert.ToHexString(bytes);

    private static RecordHeader[] Headers(Random random) =>
    [
        .. Enumerable.Range(0, random.Next(4)).Select(_ => random.Next(10) == 0
            ? new RecordHeader(SchemaTag.ValueHeader, Convert.FromHexString($"01{SchemaGuid:N}"))
            : new RecordHeader(Pick(random, ["h", "", "ü\""]), Nullable(Content(random)))),
    ];

    private static byte[]? Content(Random random)
    {
        var json = Encoding.UTF8.GetBytes(Json(random, depth: random.Next(4)));
        var nesting = Pick(random, [65, RecordJson.MaxDepth, RecordJson.MaxDepth + 1]);
        return random.Next(20) switch
        {
            0 => null,
            1 => Encoding.UTF8.GetBytes(new string('[', nesting) + new string(']', nesting)),
            < 4 => json[..random.Next(json.Length)],
            < 7 => [.. Enumerable.Range(0, random.Next(18)).Select(_ => (byte)random.Next(256))],
            < 12 => Convert.FromHexString(Pick(random, Serialized)),
            _ => json,
        };
    }

    // With few names, objects often have duplicate properties.
    private static string Json(Random random, int depth)
    {
        var items = Enumerable.Range(0, random.Next(4)).Select(_ => Json(random, depth - 1));
        var value = (depth, random.Next(2)) switch
        {
            (0, _) => Pick(random, Scalars),
            (_, 0) => $"[{string.Join(',', items)}]",
            _ => $"{{{string.Join(',', items.Select(item => $"\"{Pick(random, ["a", "b", @"\u0061"])}\":{item}"))}}}",
        };
        return Pick(random, Spaces) + value + Pick(random, Spaces);
    }

    private static T Pick<T>(Random random, T[] choices) => choices[random.Next(choices.Length)];
}
