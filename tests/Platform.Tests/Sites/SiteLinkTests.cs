using System.Net.Http.Json;
using Platform.Connect;
using Platform.Connectors.Links;
using Platform.Serialization.Registry;

namespace Platform.Tests.Sites;

/// <summary>A link reaches the registries of secured sites without configs for them.</summary>
public sealed class SiteLinkTests
{
    [Fact]
    [Trait("Suite", "Slow"), Requires(Need.Linux)]
    public async Task A_link_copies_schemas_into_and_out_of_a_secured_site_with_the_commands_of_the_guide()
    {
        await using var site = new TestSite();
        await site.InitAsync(1);
        var server = site.Start(1);
        await using var source = await PlatformProcess.StartAsync(1);
        using var http = site.Http("admin");
        using var anonymous = new HttpClient();
        using var registered = await anonymous.PostAsJsonAsync(
            new Uri(source.Registry, "subjects/orders-value/versions"), new { schema = "\"string\"" });
        registered.EnsureSuccessStatusCode();
        await server.UntilReadyAsync();
        var create = $"links create move --source {source.BootstrapServers} --source-schema-registry {source.Registry}";

        Assert.DoesNotContain("cannot be reached", await site.AdminAsync($"{create} --dry-run"));
        await site.AdminAsync(create);

        await Eventually.AssertAsync(async () =>
            Assert.Contains("orders-value", await http.GetStringAsync($"https://{site.Host(1)}:8081/subjects")));

        await site.AdminAsync("links delete move");
        using var added = await http.PostAsJsonAsync(
            $"https://{site.Host(1)}:8081/subjects/refunds-value/versions", new { schema = "\"long\"" });
        added.EnsureSuccessStatusCode();
        var back = await TestSite.RunAsync("links", "create", "back", "--source", $"{site.Host(1)}:9092",
            "--source-config", site.AdminProperties, "-b", source.BootstrapServers, "--connect", $"{source.Connect}",
            "--schema-registry", $"{source.Registry}");
        Assert.True(back.ExitCode == 0, back.Errors);
        await Eventually.AssertAsync(async () =>
            Assert.Contains("refunds-value", await anonymous.GetStringAsync(new Uri(source.Registry, "subjects"))));
    }

    [Theory]
    [InlineData("http://second:8081,http://other", null, "worker:secret", "http://first:8081/,http://second:8081/")]
    [InlineData("http://other", null, null, "http://other/")]
    [InlineData("http://second:8081", "link:own", "link:own", "http://second:8081/")]
    public void The_credentials_of_the_worker_go_only_to_its_own_URLs(
        string url, string? ownLogin, string? expectedLogin, string expectedUrls)
    {
        var config = new Config(("source.cluster.bootstrap.servers", "source:9092"),
            ("source.schema.registry.url", "http://source"), ("target.schema.registry.url", url));
        if (ownLogin is not null)
            config = config.With([new("target.basic.auth.user.info", ownLogin)]);
        var ofWorker = new SchemaRegistryOptions("http://first:8081,http://second:8081")
        {
            BasicAuthUserInfo = "worker:secret",
        };

        var settings = new LinkSettings(new PluginContext(config) { ReadRegistry = () => ofWorker });

        var target = settings.Registries!.Value.Target;
        Assert.Equal((expectedLogin, expectedUrls), (target.BasicAuthUserInfo, string.Join(',', target.Urls)));
    }
}
