using System.Buffers.Binary;
using System.Text.Json;
using Platform.Client.Producing;
using Platform.Protocol.Records;
using Platform.Sql.Catalog;
using Platform.Sql.Tests.Formats;
using Platform.Sql.Tests.Planning;

namespace Platform.Sql.Tests.Cases;

/// <summary>Writes the input records of a case, and compares topics with its output records.</summary>
internal sealed class CaseTopics(LocalSqlService sql, FakeRegistry registry, bool comparesExactly)
{
    public async Task WriteAsync(JsonElement record, bool isPartitioned)
    {
        var topic = record.Text("topic")!;
        if (SourceOf(topic) is not { } source)
            return;
        var key = await RecordsOf(source, isKey: true).EncodeAsync(record.Field("key") ?? default);
        var value = await RecordsOf(source, isKey: false).EncodeAsync(record.Field("value") ?? default);
        sql.Produce(new ProducerRecord(topic, value, key is null ? null : [.. key, .. WindowOf(record)])
        {
            Timestamp = record.Field("timestamp")?.GetInt64() ?? 0,
            Partition = isPartitioned && key is not null ? Murmur2.Partition(key, sql.Topics[topic].Partitions) : 0,
            Headers = HeadersOf(record),
        });
    }

    public async Task CheckAsync(List<JsonElement> outputs)
    {
        foreach (var expected in outputs.GroupBy(record => record.Text("topic")!))
        {
            // The internal topics of ksqlDB have other names and contents than ours.
            if (expected.Key.StartsWith("_confluent-ksql-", StringComparison.Ordinal))
                continue;
            var source = SourceOf(expected.Key) ?? throw new CaseFailedException($"No stream or table has the topic {expected.Key}.");
            var actual = sql.RecordsOf(expected.Key);
            foreach (var (index, (wanted, found)) in expected.Zip(actual).Index())
            {
                if (await MismatchAsync(source, wanted, found) is { } mismatch)
                    throw new CaseFailedException($"Record {index + 1} of {expected.Key}: {mismatch}.");
            }
            if (actual.Count != expected.Count())
                throw new CaseFailedException($"The topic {expected.Key} has {actual.Count} records, not {expected.Count()}.");
        }
    }

    private async Task<string?> MismatchAsync(SourceDefinition source, JsonElement expected, ProducerRecord actual)
    {
        var key = actual.Key?.ToArray();
        var window = WindowOf(expected);
        if (!key.AsSpan().EndsWith(window))
            return $"the window is not {expected.Text("window")}";
        if (await RecordsOf(source, isKey: true).MismatchAsync(expected.Field("key") ?? default, key?[..^window.Length]) is { } keyMismatch)
            return $"key {keyMismatch}";
        if (await RecordsOf(source, isKey: false).MismatchAsync(expected.Field("value") ?? default, actual.Value?.ToArray()) is { } valueMismatch)
            return $"value {valueMismatch}";
        if (expected.Field("timestamp")?.GetInt64() is { } timestamp && timestamp != actual.Timestamp)
            return $"the timestamp is {actual.Timestamp}, not {timestamp}";
        return Print(HeadersOf(expected)) == Print(actual.Headers.ToArray()) ? null : $"the headers are [{Print(actual.Headers.ToArray())}]";
    }

    private SourceDefinition? SourceOf(string topic) => sql.Catalog.Sources.Values.FirstOrDefault(source => source.Topic == topic);

    private CaseRecords RecordsOf(SourceDefinition source, bool isKey) =>
        new(isKey ? source.KeyFormat : source.ValueFormat, isKey ? source.KeyColumns : source.ValueColumns, source.Topic, isKey, registry)
        {
            ComparesExactly = comparesExactly,
        };

    private static byte[] WindowOf(JsonElement record)
    {
        if (record.Field("window") is not { } window)
            return [];
        var bytes = new byte[2 * sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, window.GetProperty("end").GetInt64());
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(sizeof(long)), window.GetProperty("start").GetInt64());
        return "session".Equals(window.Text("type"), StringComparison.OrdinalIgnoreCase) ? bytes : bytes[sizeof(long)..];
    }

    private static RecordHeader[] HeadersOf(JsonElement record) =>
        [.. record.Items("headers").Select(header => new RecordHeader(header.Text("KEY")!, header.Field("VALUE")?.GetBytesFromBase64()))];

    private static string Print(RecordHeader[] headers) =>
        string.Join(", ", headers.Select(header => $"{header.Key}={(header.Value is { } value ? Convert.ToHexString(value.Span) : "null")}"));
}
