using System.Diagnostics;
using Microsoft.Playwright;

namespace Platform.Load.Dashboard;

/// <summary>The startup time and the chart response times of a dashboard with seven days of history.</summary>
internal sealed class HistoryMeasures(Arguments options)
{
    private const string Group = "/c/local/groups/group-00001";
    private const string Ready = "ready: dashboard ";

    // Startup ends with the first point of any chart. A page is open when all of its charts have their points.
    private const string HasPoints = """
        least => {
          const complete = [...document.querySelectorAll("live-chart")]
            .map(chart => chart.stream?.points.times.length >= least);
          return least === 1 ? complete.includes(true) : complete.length > 0 && !complete.includes(false);
        }
        """;

    private readonly string _binary = options.Text("binary", "");
    private readonly string _servers = options.Text("servers", "");
    private readonly int _pageLoads = options.Number("page-loads", 5);

    public async Task RunAsync()
    {
        await using var browser = await Browser.StartAsync(new Uri("http://127.0.0.1"));
        var startups = new List<(double Empty, double Full)>();
        for (var round = 0; round < _pageLoads; round++)
            startups.Add((await StartupMsAsync(browser, "_empty"), await StartupMsAsync(browser, "_full")));
        Figure.Print("Startup to the first live chart without history, ms", Median(startups.Select(ms => ms.Empty)));
        Figure.Print("Startup to the first live chart with full history, ms", Median(startups.Select(ms => ms.Full)));

        await WithDashboardAsync("_full", async url =>
        {
            foreach (var (name, path) in new[] { ("a group's charts", Group), ("the overview's charts", "/c/local") })
            {
                var times = new List<(double Minutes, double Days)>();
                for (var round = 0; round < _pageLoads; round++)
                {
                    times.Add((await OpenMsAsync(browser, url + path, leastPoints: 2),
                        await OpenMsAsync(browser, $"{url}{path}?range=7d", leastPoints: 300)));
                }
                Figure.Print($"Opening {name} of five minutes, ms", Median(times.Select(ms => ms.Minutes)));
                Figure.Print($"Opening {name} of seven days, ms", Median(times.Select(ms => ms.Days)));
            }
        });
    }

    private static double Median(IEnumerable<double> all) => all.Order().ElementAt(all.Count() / 2);

    private static async Task<double> OpenMsAsync(Browser browser, string url, int leastPoints)
    {
        var page = await browser.OpenAsync(new Uri(new Uri(url), "/c/local/audit").AbsoluteUri);
        var watch = Stopwatch.StartNew();
        await WaitForChartsAsync(page, url, leastPoints);
        var ms = watch.Elapsed.TotalMilliseconds;
        await Browser.CloseAsync(page);
        return ms;
    }

    private static async Task WaitForChartsAsync(IPage page, string url, int leastPoints)
    {
        await page.GotoAsync(url);
        await page.WaitForFunctionAsync(HasPoints, leastPoints);
    }

    private async Task<double> StartupMsAsync(Browser browser, string consoleTopic)
    {
        var page = await browser.NewPageAsync();
        var watch = Stopwatch.StartNew();
        await WithDashboardAsync(consoleTopic, async url =>
        {
            await WaitForChartsAsync(page, url, leastPoints: 1);
            watch.Stop();
            await Browser.CloseAsync(page);
        });
        return watch.Elapsed.TotalMilliseconds;
    }

    private async Task WithDashboardAsync(string consoleTopic, Func<string, Task> use)
    {
        string[] arguments =
            ["dashboard", "--bootstrap-server", _servers, "--dashboard-port", "0", "--console-topic", consoleTopic];
        var command = new ProcessStartInfo(_binary, arguments) { RedirectStandardOutput = true };
        using var dashboard = Process.Start(command)!;
        try
        {
            var line = "";
            while (!line.StartsWith(Ready, StringComparison.Ordinal))
                line = await dashboard.StandardOutput.ReadLineAsync() ?? throw new IOException("the dashboard exited");
            await use(line[Ready.Length..].TrimEnd('/'));
        }
        finally
        {
            dashboard.Kill();
        }
    }
}
