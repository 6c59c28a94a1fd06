using System.Text;

namespace Platform.Compatibility;

/// <summary>Request bodies of 30 MB in a REST proxy whose heap is limited to 512 MB.</summary>
[Trait("Suite", "Slow")]
public sealed class LargeBodyTests
{
    private const int BodyBytes = 30_000_000;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_large_body_is_written_or_rejected_with_the_memory_limit()
    {
        using var directory = new TemporaryDirectory();
        await using var broker = new BrokerProcess($"log.dirs={directory.Path}", "message.max.bytes=40000000");
        await broker.StartAsync();
        var command = TestCommand.Platform("api", "-b", broker.BootstrapServers,
            "--registry-port", "0", "--rest-port", "0", "--max-body-bytes", "40000000");
        await using var api = await (command with { Variables = ["DOTNET_GCHeapHardLimit=0x20000000"] }).StartServerAsync();
        using var http = new HttpClient { BaseAddress = new Uri(api.AddressOf("ready")), Timeout = Limit };
        var text = $"\"{new string('a', BodyBytes)}\"";
        // Each two bytes of this array take twelve bytes when they are parsed.
        var numbers = new StringBuilder("0]").Insert(0, "0,", BodyBytes / 2).Insert(0, '[').ToString();

        var dense = await PostAsync(http, "/topics/large", $$"""{"records":[{"value":{{numbers}}}]}""");
        var v2 = await PostAsync(http, "/topics/large", $$"""{"records":[{"value":{{text}}}]}""");
        var v3 = await PostAsync(http, "/v3/topics/large/records", $$"""{"value":{"type":"STRING","data":{{text}} } }""");

        Assert.Matches(@"^200 .*""offset"":0|^413 .*memory limit of 512 MB", dense);
        Assert.All([v2, v3], response => Assert.Matches(@"^200 .*""offset"":\d", response));
    }

    private static async Task<string> PostAsync(HttpClient http, string path, string body)
    {
        using var content = new StringContent(body, Encoding.UTF8, "application/json");
        using var response = await http.PostAsync(path, content);
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
    }
}
