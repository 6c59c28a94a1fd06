using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Platform.Dashboard.Hosting;

namespace Platform.Dashboard.Tests.Hosting;

public sealed class DashboardHostTests : IAsyncLifetime
{
    private readonly FakeCluster _cluster = new FakeCluster().WithBrokers(1).WithTopic("orders", 3);
    private readonly HttpClient _http = new(new HttpClientHandler { AllowAutoRedirect = false });
    private WebApplication _app = null!;

    public async Task InitializeAsync() => await StartAsync();

    public async Task DisposeAsync()
    {
        _http.Dispose();
        await _app.DisposeAsync();
    }

    private async Task StartAsync()
    {
        var options = new DashboardOptions
        {
            DashboardPort = 0,
            ClusterName = "test",
            AllowedHosts = ["console.example"],
            BootstrapServers = "127.0.0.1:1",
            // A page that waited for a broker would never come.
            Patience = Timeout.InfiniteTimeSpan,
        };
        _app = DashboardHost.Build(options, _cluster);
        await _app.StartAsync();
        _http.BaseAddress = DashboardHost.AddressOf(_app);
        await DashboardHost.WhenReadyAsync(_app, CancellationToken.None);
    }

    [Fact]
    public async Task The_root_leads_to_the_only_cluster()
    {
        var response = await _http.GetAsync("/");

        Assert.Equal(HttpStatusCode.Redirect, response.StatusCode);
        Assert.Equal("/c/test", response.Headers.Location!.OriginalString);
    }

    [Theory]
    [InlineData("/c/test", "Overview")]
    [InlineData("/c/test/topics", "orders")]
    [InlineData("/c/test/topics/orders", "Partitions")]
    [InlineData("/c/test/topics/orders/settings", "Loading the configuration")]
    [InlineData("/c/test/topics/missing", "Topic missing does not exist")]
    [InlineData("/c/test/groups", "No consumer groups yet")]
    [InlineData("/c/test/reset?group=billing&topic=orders", "Calculating the new offsets")]
    [InlineData("/c/test/brokers", "broker-1")]
    [InlineData("/c/test/brokers/1", "broker-1")]
    public async Task Pages_show_the_cluster_before_any_script_has_run(string path, string text)
    {
        var page = await _http.GetStringAsync(path);

        Assert.Contains(text, page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/c/test")]
    [InlineData("/c/test/not-there")]
    public async Task Browsers_run_and_load_only_what_the_dashboard_serves(string path)
    {
        var response = await _http.GetAsync(path);
        var page = await response.Content.ReadAsStringAsync();

        Assert.Contains("default-src 'none'; script-src 'self';", response.Headers.GetValues("Content-Security-Policy").Single(), StringComparison.Ordinal);
        Assert.DoesNotMatch("<script(?![^>]* src=)", page);
        Assert.DoesNotMatch("src=\"(https?:)?//", page);
    }

    [Theory]
    [InlineData("/_framework/blazor.web.js", "text/javascript")]
    [InlineData("/_content/MudBlazor/MudBlazor.min.css", "text/css")]
    [InlineData("/_content/MudBlazor/MudBlazor.min.js", "text/javascript")]
    [InlineData("/js/live-chart.js", "text/javascript")]
    public async Task Assets_come_out_of_the_assembly(string path, string mediaType)
    {
        var response = await _http.GetAsync(path);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(mediaType, response.Content.Headers.ContentType!.MediaType);
        Assert.NotEmpty(await response.Content.ReadAsByteArrayAsync());
    }

    [Fact]
    public async Task Health_and_metrics_answer()
    {
        Assert.Equal("live\n", await _http.GetStringAsync("/health/live"));
        Assert.Equal("ready\n", await _http.GetStringAsync("/health/ready"));
        Assert.Equal(HttpStatusCode.OK, (await _http.GetAsync("/metrics")).StatusCode);
    }

    [Fact, Against(Attempt.PageOfAnotherSite)]
    public async Task A_web_socket_of_another_site_is_refused()
    {
        var request = new HttpRequestMessage(HttpMethod.Get, "/hubs/cluster");
        request.Headers.Add("Upgrade", "websocket");
        request.Headers.Add("Connection", "Upgrade");
        request.Headers.Add("Origin", "https://elsewhere.example");

        var response = await _http.SendAsync(request);

        Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
    }

    [Theory]
    [InlineData("localhost", HttpStatusCode.OK)]
    [InlineData("127.0.0.1:8080", HttpStatusCode.OK)]
    [InlineData("[::1]:8080", HttpStatusCode.OK)]
    [InlineData("console.localhost", HttpStatusCode.OK)]
    [InlineData("console.example", HttpStatusCode.OK)]
    [InlineData("elsewhere.example", HttpStatusCode.Forbidden)]
    [InlineData("127.0.0.1.elsewhere.example:8080", HttpStatusCode.Forbidden)]
    public async Task On_this_machine_only_its_own_names_and_those_of_its_proxy_are_answered(string host, HttpStatusCode expected)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, "/c/test/topics");
        request.Headers.Host = host;

        Assert.Equal(expected, (await _http.SendAsync(request)).StatusCode);
    }

    [Fact]
    public async Task A_name_that_is_refused_is_told_what_to_do()
    {
        var request = new HttpRequestMessage(HttpMethod.Get, "/");
        request.Headers.Host = "elsewhere.example";

        var text = await (await _http.SendAsync(request)).Content.ReadAsStringAsync();

        Assert.Contains($"Open http://localhost:{_http.BaseAddress!.Port} instead", text, StringComparison.Ordinal);
        Assert.Contains("--allow-host elsewhere.example", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dashboard_that_stops_by_itself_does_not_pretend_to_run()
    {
        using var broken = _app.Services.GetRequiredService<ClusterMonitor>()
            .OnRound(() => throw new InvalidOperationException("out of order"));

        var failure = await Assert.ThrowsAsync<IOException>(() => DashboardHost.UntilStoppedAsync(_app, CancellationToken.None));

        Assert.Contains("out of order", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stop_that_was_asked_for_is_no_failure()
    {
        using var stop = new CancellationTokenSource();
        var stopped = DashboardHost.UntilStoppedAsync(_app, stop.Token);

        await stop.CancelAsync();

        await stopped;
    }

    [Fact]
    public async Task A_dashboard_without_a_cluster_is_not_ready_and_says_why()
    {
        await _app.DisposeAsync();
        _cluster.Failure = new KafkaException(ErrorCode.NetworkException, "connection refused");
        using var http = new HttpClient();
        _app = DashboardHost.Build(new DashboardOptions { DashboardPort = 0, ClusterName = "test" }, _cluster);
        await _app.StartAsync();

        var response = await http.GetAsync(new Uri(DashboardHost.AddressOf(_app), "/health/ready"));

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.StartsWith("not ready", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public void An_address_that_is_none_is_refused_with_its_value()
    {
        var failure = Assert.Throws<FormatException>(() =>
            DashboardHost.Build(new DashboardOptions { Host = "my host" }));

        Assert.Contains("'my host'", failure.Message, StringComparison.Ordinal);
    }
}
