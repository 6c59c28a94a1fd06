using System.Text;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Protocol;

namespace Platform.Tests.Servers;

/// <summary>Creates topics, produces over HTTP and consumes.</summary>
internal static class Records
{
    public const string TraceId = "0123456789abcdef0123456789abcdef";
    public const string CallerSpanId = "1122334455667788";
    public const string TraceParent = $"00-{TraceId}-{CallerSpanId}-01";
    public const string V2Body = """{"records":[{"value":"hello"}]}""";

    public static async Task CreateTopicsAsync(string servers, params NewTopic[] topics)
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = servers });
        await admin.CreateTopicsAsync(topics);
    }

    public static async Task PostAsync(Uri url, string body, string? traceParent, string? traceState = null)
    {
        using var http = new HttpClient();
        if (traceParent is not null)
            http.DefaultRequestHeaders.TryAddWithoutValidation("traceparent", traceParent);
        if (traceState is not null)
            http.DefaultRequestHeaders.TryAddWithoutValidation("tracestate", traceState);
        using var response = await http.PostAsync(url, new StringContent(body, Encoding.UTF8, "application/json"));
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Passes the first record of a topic to <paramref name="read"/>.</summary>
    public static async Task<T> ReadFirstAsync<T>(string servers, string topic, Func<KafkaConsumer, ConsumeResult, T> read)
    {
        await using var consumer = new KafkaConsumer(new ConsumerOptions { BootstrapServers = servers, AutoOffsetReset = AutoOffsetReset.Earliest });
        consumer.Assign([new TopicPartition(topic, 0)]);
        using var limit = new CancellationTokenSource(Eventually.Timeout);
        while (true)
        {
            if (await consumer.PollAsync(TimeSpan.FromSeconds(1), limit.Token) is [var first, ..])
                return read(consumer, first);
        }
    }

    /// <summary>The headers of a topic's first record, as NAME=VALUE.</summary>
    public static Task<string[]> HeadersAsync(string servers, string topic) => ReadFirstAsync(servers, topic,
        (_, record) => Array.ConvertAll(record.Headers.ToArray(), header => $"{header.Key}={Encoding.UTF8.GetString(header.Value!.Value.Span)}"));
}
