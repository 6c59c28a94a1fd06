using System.Text;
using Platform.Client.Network;

namespace Platform.Broker.Tests.Hosting;

/// <summary>docs/reference/apis.md says what a node says of itself; run with REWRITE=1 to write it anew.</summary>
public sealed class ServedApisPageTests
{
    [Fact]
    public async Task The_page_lists_what_brokers_and_controllers_serve()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"]);
        var controller = cluster.Controllers.Find(1)!.Value;

        var page = Page(await ServedAsync(BrokerEndpoint.Parse(cluster.BootstrapServers)), await ServedAsync(new(controller.Host, controller.Port)));

        Manual.AssertPage("apis.md", page);
    }

    private static async Task<Dictionary<short, string>> ServedAsync(BrokerEndpoint endpoint)
    {
        using var connection = await BrokerConnection.ConnectAsync(endpoint, new ClientOptions());
        var answer = await connection.SendAsync(new ApiVersionsRequest { ClientSoftwareName = BrokerConnection.SoftwareName, ClientSoftwareVersion = "1" });
        return answer.ApiKeys.ToDictionary(api => api.ApiKey, api => $"{api.MinVersion} to {api.MaxVersion}");
    }

    private static string Page(Dictionary<short, string> onBroker, Dictionary<short, string> onController)
    {
        var page = new StringBuilder("""
            # Served APIs

            *Generated from a node's ApiVersions response by `ServedApisPageTests`. Run it with `REWRITE=1` after a change.*

            The table lists the API versions that a node advertises on its broker and controller listeners. Clients negotiate versions
            automatically. [protocol.md](../internals/protocol.md) describes each API.

            | key | API | broker | controller |
            |--:|--|--|--|

            """.ReplaceLineEndings("\n"));
        foreach (var key in onBroker.Keys.Union(onController.Keys).Order())
            page.Append($"| {key} | {(ApiKey)key} | {onBroker.GetValueOrDefault(key)} | {onController.GetValueOrDefault(key)} |\n");
        // Whatever Kafka's brokers and controllers serve is served here.
        Assert.DoesNotContain(ApiKeys.All, api => !onBroker.ContainsKey((short)api.Key) && !onController.ContainsKey((short)api.Key));
        return page.ToString();
    }
}
