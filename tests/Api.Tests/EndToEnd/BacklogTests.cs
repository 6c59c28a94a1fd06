using System.Diagnostics.Metrics;
using Platform.Client.Admin;
using Platform.Client.Producing;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>Pages of a topic whose partitions all have a backlog.</summary>
public sealed class BacklogTests(TwoProxiesFixture cluster) : IClassFixture<TwoProxiesFixture>
{
    private const int Partitions = 4;
    private const int PerPartition = 200;
    private const int RecordBytes = 1_000;

    private readonly string _name = $"backlog-{Guid.NewGuid():N}";

    public enum Reading
    {
        Pages,
        PollsWithPosition,
        PollsWithoutPosition,
    }

    [Theory]
    [InlineData(Reading.Pages, 1)]
    [InlineData(Reading.Pages, 25)]
    [InlineData(Reading.PollsWithPosition, 25)]
    [InlineData(Reading.PollsWithoutPosition, 25)]
    public async Task Partitions_take_turns_also_when_each_request_goes_to_another_proxy(Reading reading, int batchRecords)
    {
        await FillAsync(batchRecords);

        var records = await ReadAsync(reading, [cluster.Rest, cluster.Other], count: Partitions * PerPartition);

        Assert.Equal(Partitions, records.Take(Partitions * 30).DistinctBy(record => record.Partition).Count());
        Assert.All(records.GroupBy(record => record.Partition, record => record.Offset),
            offsets => Assert.Equal(Enumerable.Range(0, PerPartition), offsets));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(PerPartition)]
    public async Task The_broker_sends_about_what_the_pages_return(int batchRecords)
    {
        await FillAsync(batchRecords);

        var records = await ReadAsync(Reading.PollsWithPosition, [cluster.Rest], count: 2 * PerPartition);

        Assert.InRange(BytesOut(), records.Count * RecordBytes, 1.5 * records.Count * RecordBytes);
    }

    [Fact]
    public async Task Each_of_many_concurrent_readers_gets_a_full_page()
    {
        await FillAsync(batchRecords: PerPartition);

        var pages = await Task.WhenAll(Enumerable.Range(0, 100).Select(
            _ => cluster.Rest.CallAsync(HttpMethod.Get, $"/v3/topics/{_name}/records?max_records=10")));

        Assert.All(pages, page => Assert.Equal(10, page.Body.GetProperty("data").GetArrayLength()));
    }

    [Fact]
    public async Task A_commit_renews_the_offset_of_a_quiet_partition()
    {
        await cluster.CreateTopicAsync(_name, partitions: 1);
        await cluster.ProduceAsync(_name, [0]);
        await using var admin = cluster.Nodes.Admin();
        await admin.CommitOffsetsAsync(_name, null, new Dictionary<Protocol.TopicPartition, OffsetAndMetadata>
        {
            [new(_name, 0)] = new(1, Metadata: "the first commit"),
        }, default);

        await cluster.PostAsync($"/v3/topics/{_name}/records:commit", $$"""{"group":"{{_name}}","position":"0:1"}""");

        Assert.Equal(new OffsetAndMetadata(1), Assert.Single(await admin.ListGroupOffsetsAsync(_name)).Value);
    }

    private long BytesOut()
    {
        var bytes = 0L;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "kafka_server_brokertopicmetrics_bytesout_total")
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) => bytes += tags.ToArray().Any(tag => _name.Equals(tag.Value)) ? value : 0);
        listener.Start();
        listener.RecordObservableInstruments();
        return bytes;
    }

    private async Task FillAsync(int batchRecords)
    {
        await cluster.CreateTopicAsync(_name, Partitions);
        await using var producer = new KafkaProducer(
            new ProducerOptions { BootstrapServers = cluster.BootstrapServers, LingerMs = 10_000, BatchSize = 1 << 20 });
        foreach (var batch in Enumerable.Range(0, PerPartition).Chunk(batchRecords))
        {
            var sent = new List<Task>();
            for (var index = 0; index < batch.Length * Partitions; index++)
                sent.Add(producer.SendAsync(new ProducerRecord(_name, new byte[RecordBytes]) { Partition = index % Partitions }).AsTask());
            await producer.FlushAsync();
            await Task.WhenAll(sent);
        }
    }

    private async Task<List<(int Partition, int Offset)>> ReadAsync(Reading reading, HttpClient[] proxies, int count)
    {
        var records = new List<(int, int)>();
        var path = $"/v3/topics/{_name}/records";
        var position = "";
        for (var request = 0; records.Count < count; request++)
        {
            var proxy = proxies[request % proxies.Length];
            var poll = new { group = _name, max_records = 10, position = reading == Reading.PollsWithPosition ? position : null };
            var page = reading == Reading.Pages
                ? await proxy.CallAsync(HttpMethod.Get, $"{path}?max_records=10&position={position}")
                : await proxy.CallAsync(HttpMethod.Post, $"{path}:poll", JsonSerializer.Serialize(poll), "application/json");
            position = page.Body.GetProperty("position").GetString()!;
            records.AddRange(page.Body.GetProperty("data").EnumerateArray()
                .Select(record => (record.GetProperty("partition_id").GetInt32(), record.GetProperty("offset").GetInt32())));
            if (reading == Reading.PollsWithoutPosition)
                await proxy.CallAsync(HttpMethod.Post, $"{path}:commit", JsonSerializer.Serialize(new { group = _name, position }), "application/json");
        }
        return records;
    }
}
