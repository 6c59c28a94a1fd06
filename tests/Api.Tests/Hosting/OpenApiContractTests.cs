using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Platform.Api.Hosting;
using Platform.Api.Http;
using Platform.Api.SchemaRegistry.Leadership;
using Platform.Api.Tests.SchemaRegistry.Storage;
using Xunit.Sdk;

namespace Platform.Api.Tests.Hosting;

/// <summary>The check that every other test relies on must find each kind of difference.</summary>
public sealed class OpenApiContractTests
{
    [Theory]
    [InlineData(200, MediaTypes.KafkaV2, """{"topics":["a"]}""", null)]
    [InlineData(200, MediaTypes.KafkaV2, "{}", "topics")]
    [InlineData(200, MediaTypes.KafkaV2, """{"topics":[1]}""", "/topics/0")]
    [InlineData(200, MediaTypes.KafkaV2, """{"topics":[],"more":1}""", "/more")]
    [InlineData(202, MediaTypes.KafkaV2, """{"topics":[]}""", "status is not documented")]
    [InlineData(200, "text/plain", "a", "media type is not documented")]
    [InlineData(404, MediaTypes.KafkaV2, """{"error_code":404}""", "message")]
    public async Task A_response_that_differs_from_the_document_is_reported(int status, string mediaType, string body, string? expected)
    {
        var violations = (await OpenApiContract.Served).Check(new RecordedResponse("getSubscriptionV2", "/", status, mediaType, body));

        if (expected is null)
            Assert.Empty(violations);
        else
            Assert.Contains(expected, Assert.Single(violations), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_API_that_sent_such_a_response_fails_its_test()
    {
        var app = CheckedApi.Build(
            new ApiOptions { BootstrapServers = "127.0.0.1:1", RegistryPort = 0, RestPort = 0, ConsumerInstancesTopic = null },
            services => services.AddSingleton<ISchemaLog>(new MemorySchemaLog.Factory().Create));
        app.MapGet("/undocumented", () => "text");
        await app.StartAsync();
        using var client = new HttpClient { BaseAddress = app.Addresses().Rest };
        await client.GetStringAsync("/undocumented");

        var error = await Assert.ThrowsAsync<TrueException>(async () => await app.DisposeAsync());

        Assert.Contains("/undocumented 200", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_test_builds_the_API_with_the_check()
    {
        var files = Directory.EnumerateFiles(Repository.PathOf("tests/Api.Tests"), "*.cs", SearchOption.AllDirectories);

        var direct = files.Where(file => File.ReadAllText(file).Contains("ApiHost" + ".Build(", StringComparison.Ordinal));

        Assert.Equal(["ApiFixture.cs", "CheckedApi.cs"], direct.Select(Path.GetFileName).Order());
    }
}
