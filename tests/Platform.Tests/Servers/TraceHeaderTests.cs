using System.Net.Http.Json;
using System.Text.Json;
using Platform.Client.Admin;
using Platform.Testing.Host;

namespace Platform.Tests.Servers;

/// <summary>The trace context in the records of a REST proxy that does not trace.</summary>
[Trait("Suite", "Slow")]
public sealed class TraceHeaderTests : IAsyncLifetime
{
    private const string Value = """ "value":{"type":"STRING","data":"hello"} """;
    private const string Topic = "orders";

    private PlatformTestHost _host = null!;

    public async Task InitializeAsync()
    {
        _host = await PlatformTestHost.StartAsync();
        await Records.CreateTopicsAsync(_host.BootstrapServers, new NewTopic(Topic));
    }

    public async Task DisposeAsync() => await _host.DisposeAsync();

    [Theory]
    [InlineData("/topics/orders", Records.V2Body)]
    [InlineData("/topics/orders/partitions/0", Records.V2Body)]
    [InlineData("/v3/clusters/ID/topics/orders/records", "{" + Value + "}")]
    [InlineData("/v3/clusters/ID/topics/orders/records:batch", """{"entries":[{"id":"1",""" + Value + "}]}")]
    [InlineData("/v3/clusters/ID/transactions", """{"records":[{"topic_name":"orders",""" + Value + "}]}")]
    [InlineData("/v3/topics/orders/records", "{" + Value + "}")]
    public async Task Every_produce_route_copies_the_context_of_the_request(string path, string body)
    {
        using var http = new HttpClient();
        var clusters = await http.GetFromJsonAsync<JsonElement>(new Uri(_host.RestProxyUrl, "/v3/clusters"));
        var clusterId = clusters.GetProperty("data")[0].GetProperty("cluster_id").GetString();

        await Records.PostAsync(new Uri(_host.RestProxyUrl, path.Replace("ID", clusterId)), body, Records.TraceParent, "shop=7");

        Assert.Equal([$"traceparent={Records.TraceParent}", "tracestate=shop=7"], await Records.HeadersAsync(_host.BootstrapServers, Topic));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("not a trace context")]
    [InlineData("00-00000000000000000000000000000000-1122334455667788-01")]
    public async Task A_request_without_a_valid_context_adds_no_header(string? traceParent) =>
        Assert.Empty(await ProduceAsync(Records.V2Body, traceParent, "shop=7"));

    [Fact]
    public async Task A_record_keeps_its_own_context() => Assert.Equal(["traceparent=own"],
        await ProduceAsync("""{"records":[{"value":1,"headers":[{"key":"traceparent","value":"b3du"}]}]}""", Records.TraceParent, "shop=7"));

    [Fact]
    public async Task A_long_trace_state_is_left_out() => Assert.Equal([$"traceparent={Records.TraceParent}"],
        await ProduceAsync(Records.V2Body, Records.TraceParent, "shop=" + new string('7', 508)));

    private async Task<string[]> ProduceAsync(string body, string? traceParent, string traceState)
    {
        await Records.PostAsync(new Uri(_host.RestProxyUrl, $"/topics/{Topic}"), body, traceParent, traceState);
        return await Records.HeadersAsync(_host.BootstrapServers, Topic);
    }
}
