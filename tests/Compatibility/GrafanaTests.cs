using System.Text;
using System.Text.RegularExpressions;

namespace Platform.Compatibility;

/// <summary>The boards of deploy/grafana have something to show: a real Prometheus answers what their panels ask.</summary>
public sealed partial class GrafanaTests(DevFixture fixture) : IClassFixture<DevFixture>
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
    private static readonly HttpClient Http = new();
    private static readonly string Deploy = Repository.PathOf("deploy");
    private readonly PlatformProcess _platform = fixture.Process;

    [Fact, Requires(Need.Prometheus, Need.Kcat)]
    public async Task Every_panel_of_every_board_shows_something()
    {
        await using var prometheus = await PrometheusProcess.StartAsync(_platform.Dashboard);
        var empty = Expressions().ToList();
        Assert.NotEmpty(empty);
        await ProduceAsync();
        await ClientScript.KcatAsync(null, "-G", "readers", "orders", "-b", _platform.BootstrapServers, "-q", "-c", "1", "-X", "auto.offset.reset=earliest");

        // Rates need traffic between two scrapes.
        using var limit = new CancellationTokenSource(Limit);
        while (empty.Count > 0 && !limit.IsCancellationRequested)
        {
            await ProduceAsync();
            await CallAsync();
            var answers = await Task.WhenAll(empty.Select(asked => prometheus.AnswersAsync(asked.Expression)));
            empty = [.. empty.Where((_, i) => !answers[i])];
        }

        Assert.Empty(empty);
    }

    [Fact, Requires(Need.Prometheus)]
    public async Task Prometheus_takes_the_alerts() => Assert.Contains(
        "SUCCESS", await ClientScript.RunAsync("promtool", ["check", "rules", Path.Combine(Deploy, "alerts.yml")], input: null));

    [Fact]
    public void Boards_ask_the_data_source_that_their_reader_chooses() => Assert.All(
        Boards(), board => Assert.All(DataSource().Matches(board.Text), source => Assert.Equal("${datasource}", source.Groups[1].Value)));

    private Task<string> ProduceAsync() => ClientScript.KcatAsync("a\nb\nc\n", "-P", "-b", _platform.BootstrapServers, "-t", "orders");

    private async Task CallAsync()
    {
        foreach (var address in (Uri[])[new(_platform.Registry, "/subjects"), new(_platform.Rest, "/topics"), new(_platform.Rest, "/topics/none")])
            using (await Http.GetAsync(address))
            {
            }
    }

    private static IEnumerable<(string Name, string Text)> Boards() => Directory.EnumerateFiles(Path.Combine(Deploy, "grafana"), "*.json")
        .Select(file => (Path.GetFileName(file), File.ReadAllText(file, Encoding.UTF8)));

    private static IEnumerable<(string Panel, string Expression)> Expressions() =>
        from board in Boards()
        from panel in JsonSerializer.Deserialize<JsonElement>(board.Text).GetProperty("panels").EnumerateArray()
        where panel.TryGetProperty("targets", out _)
        from target in panel.GetProperty("targets").EnumerateArray()
        select ($"{board.Name}: {panel.GetProperty("title")}", Filled(target.GetProperty("expr").GetString()!));

    // As Grafana does when everything is chosen.
    private static string Filled(string expression) =>
        Variable().Replace(expression.Replace("$__rate_interval", "30s", StringComparison.Ordinal), ".*");

    [GeneratedRegex(@"\$\w+")]
    private static partial Regex Variable();

    [GeneratedRegex("\"type\": \"prometheus\", \"uid\": \"([^\"]+)\"")]
    private static partial Regex DataSource();
}
