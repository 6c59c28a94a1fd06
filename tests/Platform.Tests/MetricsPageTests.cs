using System.Text;
using Platform.Api;
using Platform.Api.Hosting;
using Platform.Broker.Hosting;
using Platform.Client.Observability;
using Platform.Cluster.Configuration;
using Platform.Connect.Configuration;
using Platform.Connect.Workers;
using Platform.Dashboard;
using Platform.Dashboard.Hosting;
using Platform.Protocol;
using Platform.Sql.Engine;

namespace Platform.Tests;

/// <summary>docs/reference/metrics.md is made from the instruments of a running platform; run with REWRITE=1 to write it anew.</summary>
public sealed class MetricsPageTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("platform-metrics");
    private readonly PrometheusExporter _exporter = new();

    private static Dictionary<string, string> StandaloneWorker => new()
    {
        ["bootstrap.servers"] = "localhost:9092",
        ["key.converter"] = "StringConverter",
        ["value.converter"] = "StringConverter",
        ["offset.storage.file.filename"] = "offsets",
    };

    public void Dispose()
    {
        _exporter.Dispose();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task The_page_says_what_is_served()
    {
        var page = Page(await MetricsAsync());

        Manual.AssertPage("metrics.md", page);
    }

    // With remote storage, which has metrics of its own.
    private BrokerConfig Config() => BrokerConfig.Parse(overrides: new Dictionary<string, string>
    {
        ["process.roles"] = "broker,controller",
        ["node.id"] = "1",
        ["log.dirs"] = Path.Combine(_directory.FullName, "logs"),
        ["listeners"] = "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
        ["controller.listener.names"] = "CONTROLLER",
        ["controller.quorum.voters"] = "1@127.0.0.1:9093",
        ["platform.cluster.id"] = Uuid.Random().ToString(),
        ["remote.log.storage.system.enable"] = "true",
        ["remote.log.storage.manager.class.name"] = "directory",
        ["rsm.config.directory.path"] = Path.Combine(_directory.FullName, "remote"),
    });

    private async Task<IReadOnlyList<MetricDescription>> MetricsAsync()
    {
        await using var broker = await BrokerHost.StartAsync(Config(), new BrokerHostOptions { Metrics = _exporter });
        await using var api = ApiHost.Build(new ApiOptions
        {
            BootstrapServers = broker.BootstrapServers,
            RegistryPort = 0,
            RestPort = 0,
            Metrics = _exporter,
            Admission = HttpAdmission.Limit,
        });
        await api.StartAsync();
        await using var dashboard = DashboardHost.Build(new DashboardOptions { BootstrapServers = broker.BootstrapServers, Metrics = _exporter });
        await using var worker = new Worker(new WorkerOptions(new WorkerConfig(StandaloneWorker), () => []));
        using var workerMetrics = new WorkerMetrics(worker);
        using var linkMetrics = new Connectors.Links.LinkMetrics("link", task: 0, TimeProvider.System);
        using var queryMetrics = new QueryMetrics(() => []);
        return _exporter.Describe();
    }

    private static string Page(IReadOnlyList<MetricDescription> metrics)
    {
        var page = new StringBuilder("""
            # Metrics

            *Generated from the instruments in the `*Metrics` classes by `MetricsPageTests`. Run it with `REWRITE=1` after a change.*

            `/metrics` serves these metrics in the Prometheus text format, on the ports listed in
            [Operations](../operations/operations.md#monitoring). Metrics that
            also exist in Kafka have the names from its JMX exporter, so existing dashboards and alerts keep working. A histogram has `_bucket`, `_sum`
            and `_count` series, and a summary has one series per quantile and a `_count`. `platform dev` exports all metrics on every port.

            `/metrics?name[]=NAME` returns only the series of that name. A metric with more than 20,000 series is exported only in this way. The
            [Grafana dashboards](../operations/operations.md#grafana-dashboards) and [alert rules](../operations/operations.md#alerts) use these metrics.

            """.ReplaceLineEndings("\n"));
        Section(page, "Nodes", metrics.Where(IsOfNode));
        Section(page, "HTTP APIs", metrics.Where(metric => IsOfApi(metric) && !IsOfNode(metric)));
        Section(page, "Kafka Connect", metrics.Where(IsOfConnect));
        Section(page, "SQL", metrics.Where(IsOfSql));
        Section(page, "Dashboard", metrics.Where(metric => !IsOfApi(metric) && !IsOfNode(metric) && !IsOfConnect(metric) && !IsOfSql(metric)));
        return page.ToString();
    }

    private static bool IsOfNode(MetricDescription metric) => metric.Labels.Contains("broker");

    private static bool IsOfConnect(MetricDescription metric) => metric.Name.StartsWith("kafka_connect_", StringComparison.Ordinal);

    private static bool IsOfSql(MetricDescription metric) => metric.Name.StartsWith("platform_sql_", StringComparison.Ordinal);

    private static bool IsOfApi(MetricDescription metric) => metric.Name.StartsWith("platform_api_", StringComparison.Ordinal)
        || metric.Name.StartsWith("platform_http_", StringComparison.Ordinal);

    private static void Section(StringBuilder page, string title, IEnumerable<MetricDescription> metrics)
    {
        page.Append($"\n## {title}\n\n| metric | type | labels | |\n|--|--|--|--|\n");
        foreach (var metric in metrics)
            page.Append($"| `{metric.Name}` | {metric.Type} | {string.Join(", ", metric.Labels.Select(label => $"`{label}`"))} | {metric.Help} |\n");
    }
}
