using System.Globalization;
using System.Text.RegularExpressions;
using Platform.Client.Producing;
using Platform.Demo;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Cli;

[Collection(nameof(CliCluster))]
public sealed partial class DemoTrafficTests(CliCluster cluster)
{
    private const int RecordBytes = 100;
    private const int Backlog = 500;

    [Fact]
    public async Task The_lagging_consumer_does_not_fetch_its_whole_backlog_at_once()
    {
        await SucceedAsync($"topics create {ShopClients.PageViews} -p 1");
        await using var producer = new KafkaProducer(new ProducerOptions { BootstrapServers = cluster.Servers, LingerMs = 0 });
        for (var i = 0; i < Backlog; i++)
            await producer.SendAsync(new ProducerRecord(ShopClients.PageViews, new byte[RecordBytes]));
        using var stopping = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        var consuming = new ShopClients(cluster.Servers, security: null, new Uri(cluster.Registry)).AnalyzeAsync(stopping.Token);

        var fetched = await FirstBytesOutAsync(stopping.Token);
        await stopping.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => consuming);
        Assert.InRange(fetched, 1, Backlog * RecordBytes / 2);
    }

    private async Task<long> FirstBytesOutAsync(CancellationToken cancellation)
    {
        using var http = new HttpClient { BaseAddress = new Uri(cluster.Registry) };
        while (true)
        {
            if (BytesOut().Match(await http.GetStringAsync("/metrics", cancellation)) is { Success: true } match)
                return long.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture);
            await Task.Delay(50, cancellation);
        }
    }

    [GeneratedRegex($$"""bytesout_total\{.*topic="{{ShopClients.PageViews}}".*\} ([1-9]\d*)""")]
    private static partial Regex BytesOut();
}
