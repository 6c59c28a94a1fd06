using System.Text;
using System.Text.Json;

namespace Platform.Load.Http;

/// <summary>Producing and consuming Avro orders of about 100 bytes.</summary>
internal static class AvroRuns
{
    private const int RecordsPerRequest = 500;
    private const int Connections = 2;

    private const string Schema = """
        {"type":"record","name":"Order","fields":[
          {"name":"id","type":"long"},{"name":"customer","type":"string"},
          {"name":"placed","type":{"type":"long","logicalType":"timestamp-millis"}},
          {"name":"total","type":{"type":"bytes","logicalType":"decimal","precision":12,"scale":2}},
          {"name":"note","type":["null","string"]},
          {"name":"items","type":{"type":"array","items":{"type":"record","name":"Item","fields":[
            {"name":"sku","type":"string"},{"name":"quantity","type":"int"},{"name":"weight","type":"double"}]}}}]}
        """;

    private const string Order = """
        {"value":{"id":1234567890123,"customer":"customer-4711","placed":1769848215250,"total":1234.50,"note":{"string":"Leave it at the door"},
         "items":[{"sku":"A-1001","quantity":2,"weight":0.25},{"sku":"B-2002","quantity":1,"weight":1.5},{"sku":"C-3003","quantity":12,"weight":3}]}}
        """;

    public static async Task RunAsync(Setting setting)
    {
        var path = await setting.TopicAsync("bench-avro", 1);
        var registered = await Setting.SendAsync(HttpMethod.Post, $"http://{setting.Registry}/subjects/bench-avro-value/versions",
            $$"""{"schema":"{{JsonEncodedText.Encode(Schema)}}"}""");
        var id = JsonElement.Parse(registered).GetProperty("id").GetInt32();
        var body = $$"""{"value_schema_id":{{id}},"records":[{{string.Join(',', Enumerable.Repeat(Order, RecordsPerRequest))}}]}""";
        var (produced, _) = Rates.Measure(setting.Rest, Connections, setting.Seconds,
            _ => RawHttp.Request("POST", setting.Rest, "/topics/bench-avro", "application/vnd.kafka.avro.v2+json", body));
        Figure.Print("v2 produce, Avro, 500 records per request: records/s", produced * RecordsPerRequest);

        var page = $"{path}/records?offset=earliest&max_records={RecordsPerRequest}";
        var records = JsonElement.Parse(await Setting.SendAsync(HttpMethod.Get, $"http://{setting.Rest}{page}", null)).GetProperty("data");
        if (records.GetArrayLength() != RecordsPerRequest || records[0].GetProperty("value").GetProperty("type").GetString() != "AVRO")
            throw new InvalidDataException($"the page does not hold {RecordsPerRequest} Avro records");
        var (consumed, _) = Rates.Measure(setting.Rest, Connections, setting.Seconds,
            _ => Encoding.ASCII.GetBytes($"GET {page} HTTP/1.1\r\nHost: {setting.Rest}\r\n\r\n"));
        Figure.Print("v3 consume, Avro, 500 records per request: records/s", consumed * RecordsPerRequest);
    }
}
