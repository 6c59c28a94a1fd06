using System.Net.Http.Json;
using System.Text.Json;
using static Platform.Connect.Tests.Support.WorkerApi;

namespace Platform.Connect.Tests;

/// <summary>The parts of the REST API that the recording of Apache Kafka's worker does not cover.</summary>
public sealed class RestApiTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    private readonly string _name = kafka.NewName("orders");

    [Fact]
    public async Task Any_printable_name_works_in_the_location_of_a_new_connector()
    {
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());
        foreach (var name in (string[])["a/b", "50% off", "x%2Fy", "büro <b>?#", "task-1"])
        {
            using var created = await worker.Http.PostAsJsonAsync("/connectors", new { name, config = Counter(_name).Values });

            var location = created.Headers.Location!.AbsoluteUri;
            Assert.Equal(name, (string?)(await worker.GetAsync(location))["name"]);
            await worker.TasksAsync(Uri.EscapeDataString(name), "RUNNING");
        }
    }

    [Theory]
    [InlineData("PUT", "/connectors/a/config", """{"name":"a","config":{"topic":"t"}}""", "Remove the enclosing \"config\"")]
    [InlineData("POST", "/connectors", """{"name":"a","connector.class":"x"}""", "the connector's configs belong in config")]
    [InlineData("PUT", "/connectors/a/config", """{"topics":["a","b"]}""", "The value of topics must be a string")]
    [InlineData("PUT", "/connectors/a/config", """{"connector.class":"oracle.CounterSorce"}""", "Did you mean oracle.CounterSource?")]
    [InlineData("PUT", "/connectors/a/config", "{\n\"a\":1,}", "line 2")]
    [InlineData("PUT", "/connectors/a/config", "", "empty")]
    [InlineData("PATCH", "/connectors/a/offsets", """{"offsets":[{"partition":{},"ofset":{}}]}""", "with a partition and an offset")]
    [InlineData("POST", "/connectors/a/restart?onlyFailed=yes", null, "must be true or false")]
    [InlineData("PUT", "/connectors/a/fence", null, "Internal request")]
    public async Task A_mistake_gets_400_with_the_remedy(string method, string path, string? body, string remedy)
    {
        await using var worker = await TestWorker.StartAsync(kafka.NewStandalone(("offset.storage.file.filename", kafka.PathOf(_name))));

        var (status, error) = await worker.SendAsync(method, path, body);

        Assert.Equal((400, 400), (status, (int)error!["error_code"]!));
        Assert.Contains(remedy, (string?)error["message"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Validation_reports_each_wrong_config_under_its_key()
    {
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());
        var config = Counter("t", ("name", "a"), ("count", "-1"), ("tasks.max", "0"), ("producer.override.acks", "most"),
            ("value.converter", "JsonConverter"), ("value.converter.schemas.enable", "no"));

        var result = await worker.CallAsync("PUT", "/connector-plugins/CounterSource/config/validate", JsonSerializer.Serialize(config.Values));

        var wrong = result["configs"]!.AsArray().Select(entry => entry!["value"]!).Where(value => value["errors"]!.AsArray().Count > 0);
        Assert.Equal(["count", "producer.override.acks", "tasks.max", "value.converter.schemas.enable"], wrong.Select(value => (string)value["name"]!).Order());
    }

    [Fact]
    public async Task Saving_masked_configs_keeps_the_secrets()
    {
        var cluster = kafka.NewCluster();
        await using var plain = await TestWorker.StartAsync(cluster);
        await using var masking = await TestWorker.StartAsync(cluster.With([new("rest.mask.secrets", "true")]));
        var config = Counter(_name, ("name", _name), ("password", "open-sesame"), ("url", "postgres://app:open-sesame@db/shop"));
        await masking.PutAsync(_name, config);
        await masking.TasksAsync(_name, "RUNNING");
        foreach (var path in (string[])["/connectors?expand=info", $"/connectors/{_name}", $"/connectors/{_name}/tasks"])
            Assert.DoesNotContain("sesame", (await masking.GetAsync(path)).ToJsonString(), StringComparison.Ordinal);

        var shown = (await masking.GetAsync($"/connectors/{_name}/config")).ToJsonString();
        await masking.CallAsync("PUT", $"/connectors/{_name}/config", shown);
        await masking.CallAsync("PATCH", $"/connectors/{_name}/config", shown);
        var (status, _) = await masking.SendAsync("PUT", $"/connectors/{_name}/config", shown.Replace("@db", "@other", StringComparison.Ordinal));

        Assert.Equal(400, status);
        Assert.Equal(config.Values, (await plain.GetAsync($"/connectors/{_name}/config")).Deserialize<Dictionary<string, string>>());
    }

    [Fact]
    public async Task Admin_listeners_alone_serve_the_loggers()
    {
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster(("admin.listeners", "http://127.0.0.1:0")));
        var admin = worker.Server.Addresses[1];

        Assert.Equal(404, (await worker.SendAsync("GET", "/admin/loggers")).Status);
        Assert.Equal("INFO", (string?)(await worker.GetAsync($"{admin}admin/loggers/root"))["level"]);
        Assert.Equal(404, (await worker.SendAsync("GET", $"{admin}connectors")).Status);
    }

    [Fact]
    public async Task Browsers_get_the_configured_headers_origins_and_methods()
    {
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster(
            ("response.http.headers.config", "add X-Frame-Options: DENY, \"set Cache-Control: no-cache, no-store\""),
            ("access.control.allow.origin", "https://app.example"), ("access.control.allow.methods", "GET")));
        worker.Http.DefaultRequestHeaders.Add("Origin", "https://app.example");

        using var response = await worker.Http.GetAsync("/connectors");

        Assert.Equal(["DENY"], response.Headers.GetValues("X-Frame-Options"));
        Assert.True(response.Headers.CacheControl is { NoCache: true, NoStore: true });
        Assert.Equal(["https://app.example"], response.Headers.GetValues("Access-Control-Allow-Origin"));
        Assert.Equal(403, (await worker.SendAsync("DELETE", "/connectors/a")).Status);
    }

    [Fact]
    public async Task The_OpenAPI_document_describes_every_operation_and_its_path_parameters()
    {
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());

        var document = await worker.GetAsync("/openapi/connect.json");

        var operations = document["paths"]!.AsObject().SelectMany(path => path.Value!.AsObject(), (path, method) => (Path: path.Key, Operation: method.Value!));
        Assert.Equal(31, operations.Count());
        Assert.All(operations.Where(one => one.Path.Contains("{connector}", StringComparison.Ordinal)), one =>
            Assert.Contains(one.Operation["parameters"]!.AsArray(), parameter => (string?)parameter!["name"] == "connector"
                && (string?)parameter["schema"]!["type"] == "string"));
        Assert.NotNull(document["components"]!["schemas"]!["TaskState"]!["properties"]!["worker_id"]);
    }
}
