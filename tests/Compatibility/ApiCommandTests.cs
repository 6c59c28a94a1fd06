using System.Net.Http.Headers;
using System.Net.Http.Json;

namespace Platform.Compatibility;

/// <summary>What an operator sets with the options of `platform api`.</summary>
public sealed class ApiCommandTests : IAsyncLifetime
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private readonly TemporaryDirectory _directory = new();
    private readonly HttpClient _http = new() { Timeout = Limit };
    private readonly BrokerProcess _broker;
    private TestProcess _api = null!;
    private string _registry = "";
    private string _rest = "";

    public ApiCommandTests() => _broker = new($"log.dirs={_directory.Path}/data");

    public async Task InitializeAsync()
    {
        await _broker.StartAsync();
        _api = TestCommand.Platform("api", "-b", _broker.BootstrapServers, "--registry-port", "0", "--rest-port", "0",
            "--incompatible-schema-error-code", "40901", "--consumer-instance-timeout-ms", "1000").Start();
        var ready = await _api.UntilReadyAsync();
        // "ready: registry http://127.0.0.1:8081/, rest http://127.0.0.1:8082/"
        var words = ready.Split(' ');
        (_registry, _rest) = (words[2].TrimEnd(',', '/'), words[4].TrimEnd('/'));
    }

    public async Task DisposeAsync()
    {
        _http.Dispose();
        await _api.DisposeAsync();
        await _broker.DisposeAsync();
        _directory.Dispose();
    }

    private async Task<JsonElement> PostAsync(string url, object body, string mediaType)
    {
        using var content = JsonContent.Create(body, new MediaTypeHeaderValue(mediaType));
        using var answer = await _http.PostAsync(url, content);
        return await answer.Content.ReadFromJsonAsync<JsonElement>();
    }

    [Fact]
    public async Task Incompatible_schemas_are_refused_with_the_code_that_is_set()
    {
        var versions = _registry + "/subjects/changed/versions";
        const string mediaType = "application/vnd.schemaregistry.v1+json";
        await PostAsync(versions, new { schema = "\"int\"" }, mediaType);

        var refused = await PostAsync(versions, new { schema = "\"string\"" }, mediaType);

        Assert.Equal(40901, refused.GetProperty("error_code").GetInt32());
    }

    [Fact]
    public async Task A_consumer_instance_expires_after_the_time_that_is_set()
    {
        async Task<bool> IsMadeAsync() => (await PostAsync(
            _rest + "/consumers/group", new { name = "forgotten" }, "application/vnd.kafka.v2+json")).TryGetProperty("base_uri", out _);
        Assert.True(await IsMadeAsync());

        await Eventually.TrueAsync(() => IsMadeAsync());
    }
}
