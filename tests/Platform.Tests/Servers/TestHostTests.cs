using System.Net.Sockets;
using Platform.Client.Admin;
using Platform.Testing.Host;

namespace Platform.Tests.Servers;

/// <summary>The test host's options and lifetime. tests/Install uses it from its package.</summary>
public sealed class TestHostTests
{
    [Fact]
    public async Task Two_hosts_are_separate_clusters_and_disposing_one_closes_its_ports()
    {
        await using var first = await PlatformTestHost.StartAsync();
        await using var second = await PlatformTestHost.StartAsync();
        await Records.CreateTopicsAsync(first.BootstrapServers, new NewTopic("orders"));
        using var http = new HttpClient();
        Assert.Contains("orders", await http.GetStringAsync(new Uri(first.RestProxyUrl, "/topics")));

        await first.DisposeAsync();

        Assert.DoesNotContain("orders", await http.GetStringAsync(new Uri(second.RestProxyUrl, "/topics")));
        var error = await Assert.ThrowsAsync<HttpRequestException>(() => http.GetStringAsync(first.SchemaRegistryUrl));
        Assert.IsType<SocketException>(error.InnerException);
    }

    [Theory]
    [InlineData("num.partitions", "many")]
    [InlineData("num.partition", "3")]
    [InlineData("log.dirs", "elsewhere")]
    public async Task An_invalid_unknown_or_reserved_config_is_rejected_by_name(string name, string value)
    {
        var options = new PlatformTestHostOptions { BrokerConfigs = new Dictionary<string, string> { [name] = value } };

        var error = await Assert.ThrowsAsync<ArgumentException>(() => PlatformTestHost.StartAsync(options));

        Assert.Contains(name, error.Message);
    }
}
