using System.Buffers;
using System.Text.Json;
using Platform.Serialization.Codecs;

namespace Platform.Micro;

/// <summary>The CPU time of converting JSON to bytes and back, for a record and for one with ten times the array items or fields.</summary>
/// <remarks>
/// BenchmarkDotNet measures elapsed time, and one case after the other. The speed of a shared machine changes in between, so this alternates the two sizes.
/// </remarks>
internal sealed class RecordSizeBenchmark(string format)
{
    private const int Items = 2_500;
    private const int Fields = 1_000;
    private const int Factor = 10;
    private const int WarmupRounds = 10;
    private const int Rounds = 15;

    // Enough for each round to include its share of full garbage collections.
    private const int LargeRecordsPerRound = 15;

    private readonly ArrayBufferWriter<byte> _output = new();

    public static void Run()
    {
        Console.WriteLine("| format | ten times the | CPU time, median |\n|---|---|---:|");
        foreach (var format in (string[])["AVRO", "PROTOBUF", "JSON"])
        {
            var benchmark = new RecordSizeBenchmark(format);
            Console.WriteLine($"| {format} | items | {benchmark.Ratio(benchmark.LongRecord(Items), benchmark.LongRecord(Factor * Items)):F1}x |");
            Console.WriteLine($"| {format} | fields | {benchmark.Ratio(benchmark.WideRecord(Fields), benchmark.WideRecord(Factor * Fields)):F1}x |");
        }
    }

    private double Ratio((SchemaCodec, JsonElement) small, (SchemaCodec, JsonElement) large)
    {
        var ratios = new List<double>();
        for (var round = 0; round < WarmupRounds + Rounds; round++)
            ratios.Add(CpuTime(large, LargeRecordsPerRound) / CpuTime(small, Factor * LargeRecordsPerRound));
        return ratios.Skip(WarmupRounds).Order().ElementAt(Rounds / 2);
    }

    private double CpuTime((SchemaCodec Codec, JsonElement Json) record, int repetitions)
    {
        var start = Environment.CpuUsage.TotalTime;
        for (var i = 0; i < repetitions; i++)
            RoundTrip(record.Codec, record.Json);
        return (Environment.CpuUsage.TotalTime - start).TotalMicroseconds / repetitions;
    }

    private void RoundTrip(SchemaCodec codec, JsonElement json)
    {
        _output.ResetWrittenCount();
        using var writer = new Utf8JsonWriter(_output);
        codec.ToJson(codec.FromJson(json, codec.NativeStyle), writer, codec.NativeStyle);
    }

    private (SchemaCodec, JsonElement) LongRecord(int count)
    {
        var schema = format switch
        {
            "AVRO" => """
                {"type":"record","name":"R","fields":[{"name":"items","type":{"type":"array","items":
                  {"type":"record","name":"Item","fields":[{"name":"a","type":"int"}]}}}]}
                """,
            "PROTOBUF" => """syntax = "proto3"; message R { repeated Item items = 1; } message Item { int32 a = 1; }""",
            _ => """{"properties":{"items":{"items":{"properties":{"a":{"type":"integer"}}}}}}""",
        };
        var items = Join(count, index => $$"""{"a":{{index}}}""");
        return (SchemaCodec.Parse(format, schema), JsonElement.Parse($$"""{"items":[{{items}}]}"""));
    }

    private (SchemaCodec, JsonElement) WideRecord(int count)
    {
        var schema = format switch
        {
            "AVRO" => $$"""{"type":"record","name":"R","fields":[{{Join(count, index => $$"""{"name":"f{{index}}","type":"int"}""")}}]}""",
            "PROTOBUF" => $"syntax = \"proto3\"; message R {{ {Join(count, index => $"int32 f{index} = {index + 1};", ' ')} }}",
            _ => $"{{\"required\":[{Join(count, index => $"\"f{index}\"")}],\"properties\":{{{Join(count, index => $"\"f{index}\":{{}}")}}}}}",
        };
        // In reverse order, so that every name has to be looked up.
        return (SchemaCodec.Parse(format, schema), JsonElement.Parse($"{{{Join(count, index => $"\"f{count - 1 - index}\":{index}")}}}"));
    }

    private static string Join(int count, Func<int, string> part, char separator = ',') => string.Join(separator, Enumerable.Range(0, count).Select(part));
}
