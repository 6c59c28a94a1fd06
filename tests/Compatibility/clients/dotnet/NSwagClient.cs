using Newtonsoft.Json;
using NSwagV1;
using Typed = NSwagTopics;

namespace GeneratedClients;

internal sealed class NSwagClient(string restUrl, string registryUrl) : IClient
{
    private readonly Client _rest = new(new HttpClient()) { BaseUrl = restUrl };
    private readonly Client _registry = new(new HttpClient()) { BaseUrl = registryUrl };
    private readonly Typed.Client _topics = new(new HttpClient()) { BaseUrl = restUrl };

    public async Task CreateTopicAsync(string topic) => await _rest.CreateKafkaTopicAsync(await ClusterIdAsync(), null, new() { Topic_name = topic });

    public async Task<(int Id, string Text)> RegisterAsync(string subject, string schema)
    {
        var id = (await _registry.RegisterAsync(subject, null, null, null, null, null, new() { Schema = schema })).Id;
        using var response = await _registry.GetSchemaTextByIdAsync(id, null, null);
        using var text = new StreamReader(response.Stream);
        return (id, await text.ReadToEndAsync());
    }

    public async Task<(string Key, string Value)> RoundTripV3Async(string topic, string type, int? schemaId, string data)
    {
        var clusterId = await ClusterIdAsync();
        var part = new ProduceData { Type = type, Schema_id = schemaId, Data = JsonConvert.DeserializeObject(data) };
        await _rest.ProduceRecordAsync(clusterId, topic, null, new() { Key = part, Value = part });
        var record = (await _rest.ConsumeRecordsAsync(
            clusterId, topic, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null)).Data.Single();
        return (JsonConvert.SerializeObject(record.Key.Data), JsonConvert.SerializeObject(record.Value.Data));
    }

    public async Task<string> RoundTripV2Async(string topic, string format, int? schemaId, string data)
    {
        await _rest.ProduceToTopicV2Async(
            topic, format, null, new() { Value_schema_id = schemaId, Records = [new() { Value = JsonConvert.DeserializeObject(data) }] });
        await _rest.CreateConsumerV2Async(topic, null, new() { Name = "i", Format = format, AutoOffsetReset = "earliest" });
        await _rest.SubscribeV2Async(topic, "i", null, new() { Topics = [topic] });
        return JsonConvert.SerializeObject((await _rest.ConsumeRecordsV2Async(topic, "i", 30_000, null, null)).Single().Value);
    }

    public async Task<(int? Partition, int? ErrorCode)> ProduceOrderAsync(string key, Order order)
    {
        var data = new Typed.OrdersValueOrder
        {
            Id = order.Id,
            Amount = order.Amount,
            At = order.At,
            Day = order.Day.ToDateTime(TimeOnly.MinValue),
            Payload = Convert.FromBase64String(order.Payload),
            Lines = [new() { Sku = order.Sku }],
            Note = order.Note,
        };
        try
        {
            var batch = new Typed.OrdersBatch { Records = [new() { Key = new() { Data = key }, Value = new() { Data = data } }] };
            return ((await _topics.BatchProduceOrdersAsync(idempotency_Key: key, batch)).Data.Single().Partition_id, null);
        }
        catch (Typed.ApiException<Typed.ErrorResponse> error)
        {
            return (null, error.Result.Error_code);
        }
    }

    public async Task<Order> ConsumeOrderAsync(string key)
    {
        var data = (await _topics.ConsumeOrdersAsync(null, null, null, null, null, null, null, key, null)).Data.Single().Value.Data;
        var line = data.Lines.Single();
        return new Order(data.Id, data.Amount, data.At, DateOnly.FromDateTime(data.Day.DateTime), Convert.ToBase64String(data.Payload), line.Sku,
            line.Quantity, data.Note, data.Discount, data.Gift is not null);
    }

    public async Task CopySamplesAsync()
    {
        await _topics.ProduceAvroAsync(null, new() { Value = (await _topics.PollAvroAsync(new() { Group = "avro" })).Data.First().Value });
        await _topics.ProduceProtobufAsync(null, new() { Value = (await _topics.PollProtobufAsync(new() { Group = "protobuf" })).Data.First().Value });
        await _topics.ProduceJsonAsync(null, new() { Value = (await _topics.PollJsonAsync(new() { Group = "json" })).Data.First().Value });
    }

    private async Task<string> ClusterIdAsync() => (await _rest.ListKafkaClustersAsync(null, null)).Data.First().Cluster_id;
}
