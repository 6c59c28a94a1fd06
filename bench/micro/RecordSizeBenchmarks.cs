using System.Buffers;
using System.Text.Json;
using BenchmarkDotNet.Attributes;
using Platform.Serialization.Codecs;

namespace Platform.Micro;

/// <summary>JSON to bytes and back, for a record and for one with ten times the array items or fields.</summary>
public class RecordSizeBenchmarks
{
    private const int Items = 2_500;
    private const int Fields = 1_000;

    private readonly ArrayBufferWriter<byte> _output = new();
    private (SchemaCodec Codec, JsonElement Json) _small;
    private (SchemaCodec Codec, JsonElement Json) _large;

    [Params("AVRO", "PROTOBUF", "JSON")]
    public string Format { get; set; } = "";

    [Params("items", "fields")]
    public string Growth { get; set; } = "";

    [GlobalSetup]
    public void CreateRecords()
    {
        _small = Growth == "items" ? LongRecord(Items) : WideRecord(Fields);
        _large = Growth == "items" ? LongRecord(10 * Items) : WideRecord(10 * Fields);
    }

    [Benchmark(Baseline = true)]
    public void Once() => RoundTrip(_small.Codec, _small.Json);

    [Benchmark]
    public void TenTimes() => RoundTrip(_large.Codec, _large.Json);

    private void RoundTrip(SchemaCodec codec, JsonElement json)
    {
        _output.ResetWrittenCount();
        using var writer = new Utf8JsonWriter(_output);
        codec.ToJson(codec.FromJson(json, codec.NativeStyle), writer, codec.NativeStyle);
    }

    private (SchemaCodec, JsonElement) LongRecord(int count)
    {
        var schema = Format switch
        {
            "AVRO" => """
                {"type":"record","name":"R","fields":[{"name":"items","type":{"type":"array","items":
                  {"type":"record","name":"Item","fields":[{"name":"a","type":"int"}]}}}]}
                """,
            "PROTOBUF" => """syntax = "proto3"; message R { repeated Item items = 1; } message Item { int32 a = 1; }""",
            _ => """{"properties":{"items":{"items":{"properties":{"a":{"type":"integer"}}}}}}""",
        };
        var items = Join(count, index => $$"""{"a":{{index}}}""");
        return (SchemaCodec.Parse(Format, schema), JsonElement.Parse($$"""{"items":[{{items}}]}"""));
    }

    private (SchemaCodec, JsonElement) WideRecord(int count)
    {
        var schema = Format switch
        {
            "AVRO" => $$"""{"type":"record","name":"R","fields":[{{Join(count, index => $$"""{"name":"f{{index}}","type":"int"}""")}}]}""",
            "PROTOBUF" => $"syntax = \"proto3\"; message R {{ {Join(count, index => $"int32 f{index} = {index + 1};", ' ')} }}",
            _ => $"{{\"required\":[{Join(count, index => $"\"f{index}\"")}],\"properties\":{{{Join(count, index => $"\"f{index}\":{{}}")}}}}}",
        };
        // In reverse order, so that every name has to be looked up.
        return (SchemaCodec.Parse(Format, schema), JsonElement.Parse($"{{{Join(count, index => $"\"f{count - 1 - index}\":{index}")}}}"));
    }

    private static string Join(int count, Func<int, string> part, char separator = ',') => string.Join(separator, Enumerable.Range(0, count).Select(part));
}
