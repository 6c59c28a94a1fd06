using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Platform.Dashboard.Tests.Features.Connectors;

/// <summary>Responds as Apache Kafka's worker does: without Platform's extra fields, and with secrets in configs, traces and errors.</summary>
internal sealed class JavaWorkerStub : IAsyncDisposable
{
    /// <summary>The value of a config that only its definition marks as a password.</summary>
    public const string Secret = "correct-horse";

    private const string Sink = "com.example.ArchiveSinkConnector";

    private const string Trace = $"""
        org.apache.kafka.connect.errors.ConnectException: Exiting WorkerSinkTask due to unrecoverable exception.
            at org.apache.kafka.connect.runtime.WorkerSinkTask.deliverMessages(WorkerSinkTask.java:636)
        Caused by: java.io.IOException: The archive rejected {Secret}
            ... 11 more
        """;

    private static readonly object Passphrase = new { name = "passphrase", type = "PASSWORD", required = true, importance = "HIGH" };

    private readonly WebApplication _app;

    private JavaWorkerStub(WebApplication app) => _app = app;

    /// <summary>The stored configs of the connector "archive".</summary>
    public Dictionary<string, string> Config { get; private set; } = new()
    {
        ["name"] = "archive",
        ["connector.class"] = Sink,
        ["topics"] = "orders",
        ["passphrase"] = Secret,
    };

    public bool RejectsConfigs { get; set; }

    public Dictionary<string, string> ClientProperties => new() { ["connect.url"] = _app.Urls.First() };

    public static async Task<JavaWorkerStub> StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var stub = new JavaWorkerStub(builder.Build());
        stub.Map(stub._app);
        await stub._app.StartAsync();
        return stub;
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private static object Expanded(string name, string type, Dictionary<string, string> config, string? trace) => new
    {
        info = new { name, config, type },
        status = new
        {
            name,
            type,
            connector = new { state = "RUNNING", worker_id = "worker:8083" },
            tasks = new[] { new { id = 0, state = trace is null ? "RUNNING" : "FAILED", worker_id = "worker:8083", trace } },
        },
    };

    private void Map(WebApplication app)
    {
        app.Urls.Add("http://127.0.0.1:0");
        app.MapGet("/", () => new { version = "4.1.0", kafka_cluster_id = "another" });
        app.MapGet("/connectors", () => new Dictionary<string, object>
        {
            ["archive"] = Expanded("archive", "sink", Config, Trace),
            [".."] = Expanded("..", "sink", Config, Trace),
            ["counter"] = Expanded("counter", "source", new() { ["connector.class"] = "Broken", ["pin"] = "1234" }, trace: null),
        });
        app.MapGet("/connectors/archive", () => new { name = "archive", config = Config, type = "sink" });
        app.MapGet("/connectors/archive/offsets", () => new { offsets = Array.Empty<object>() });
        app.MapGet("/connectors/counter/topics", () => new { counter = new { topics = (string[])["payments"] } });
        app.MapPut("/connectors/archive/config", (Dictionary<string, string> config) => RejectsConfigs
            ? Results.BadRequest(new { message = $"Invalid value {config["passphrase"]}" })
            : Results.Ok(new { name = "archive", config = Config = config }));
        app.MapGet("/connector-plugins", () => new[] { new { @class = Sink, type = "sink" } });
        app.MapGet("/connector-plugins/Broken/config", () => Results.InternalServerError());
        app.MapGet($"/connector-plugins/{Sink}/config", () => new[] { Passphrase });
        app.MapPut($"/connector-plugins/{Sink}/config/validate", (Dictionary<string, string> config) =>
        {
            string[] errors = RejectsConfigs ? [$"Invalid value {config["passphrase"]}"] : [];
            var value = new { name = "passphrase", errors, recommended_values = Array.Empty<string>() };
            return new { configs = new object[] { new { definition = Passphrase, value }, new { definition = Passphrase } } };
        });
    }
}
