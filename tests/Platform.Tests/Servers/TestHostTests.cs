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
    [InlineData("num.partitions", "many", "num.partitions=many")]
    [InlineData("num.partitions", null, "num.partitions is null")]
    [InlineData("num.partition", "3", "num.partition has no effect")]
    [InlineData("log.dirs", "elsewhere", "sets log.dirs itself")]
    [InlineData("log.dir", "elsewhere", "sets log.dir itself")]
    [InlineData("broker.id", "5", "sets broker.id itself")]
    [InlineData("cordoned.log.dirs", "*", "sets cordoned.log.dirs itself")]
    [InlineData("zookeeper.connect", "x", "Remove zookeeper.connect")]
    [InlineData("default.replication.factor", "3", "default.replication.factor=3: the test host has one broker")]
    [InlineData("offsets.topic.replication.factor", "3", "offsets.topic.replication.factor=3: the test host has one broker")]
    [InlineData("group.min.session.timeout.ms", "99999999", "greater than group.max.session.timeout.ms")]
    [InlineData("group.consumer.heartbeat.interval.ms", "100", "greater than group.consumer.heartbeat.interval.ms=100")]
    [InlineData("remote.log.storage.system.enable", "true", "remote.log.storage.manager.class.name")]
    [InlineData("authorizer.class.name", "foo", "must be empty or org.apache")]
    [InlineData("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS")]
    public async Task A_config_that_cannot_work_is_rejected_with_the_cause(string name, string? value, string cause)
    {
        var options = new PlatformTestHostOptions { BrokerConfigs = new Dictionary<string, string> { [name] = value! } };

        var error = await Assert.ThrowsAsync<ArgumentException>(() => PlatformTestHost.StartAsync(options));

        Assert.Contains(cause, error.Message);
    }

    [Fact]
    public Task Null_configs_are_rejected() =>
        Assert.ThrowsAsync<ArgumentNullException>(() => PlatformTestHost.StartAsync(new PlatformTestHostOptions { BrokerConfigs = null! }));

    [Fact]
    public async Task A_host_with_an_authorizer_starts_if_its_clients_are_allowed()
    {
        await using var host = await PlatformTestHost.StartAsync(new PlatformTestHostOptions
        {
            BrokerConfigs = new Dictionary<string, string>
            {
                ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                ["allow.everyone.if.no.acl.found"] = "true",
            },
        });
        using var http = new HttpClient();

        Assert.Equal("[]", await http.GetStringAsync(new Uri(host.SchemaRegistryUrl, "/subjects")));
    }
}
