namespace Platform.Compatibility;

/// <summary>Debian's prometheus on a free port, which scrapes one address each second.</summary>
internal sealed class PrometheusProcess : TestProcess
{
    private static readonly HttpClient Http = new();
    private readonly TemporaryDirectory _directory = new();
    private readonly int _port = Ports.Free();

    public static async Task<PrometheusProcess> StartAsync(Uri target)
    {
        var prometheus = new PrometheusProcess();
        prometheus._directory.Write("prometheus.yml", $$"""
            global: {scrape_interval: 1s}
            scrape_configs: [{job_name: platform, static_configs: [{targets: ["{{target.Authority}}"]}]}]
            """);
        prometheus.Launch(new TestCommand(
            "prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data",
            $"--web.listen-address=127.0.0.1:{prometheus._port}")
        {
            WorkingDirectory = prometheus._directory.Path,
        });
        await prometheus.UntilLineAsync("Server is ready");
        return prometheus;
    }

    /// <summary>True when an expression has a value now, which a graph could show.</summary>
    public async Task<bool> AnswersAsync(string expression)
    {
        var url = $"http://127.0.0.1:{_port}/api/v1/query?query={Uri.EscapeDataString(expression)}";
        using var answer = JsonDocument.Parse(await Http.GetStringAsync(url));
        return answer.RootElement.GetProperty("data").GetProperty("result").EnumerateArray()
            .Any(series => series.GetProperty("value")[1].GetString() is not ("NaN" or "+Inf" or "-Inf"));
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _directory.Dispose();
    }
}
