using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Platform.Commands;
using Platform.Hosting;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Cli;

/// <summary>How a command combines its options, its --command-config file and the profile.</summary>
[Collection(nameof(CliCluster))]
public sealed class ConnectionTests(CliCluster cluster)
{
    private const string Sasl = "sasl.mechanism=SCRAM-SHA-512\nsasl.username=ann\nsasl.password=example\n";

    private readonly string _other = $"127.0.0.1:{Ports.Free()}";
    private string? _authorization;

    [Fact]
    public async Task A_file_for_another_cluster_never_acts_on_the_current_profile()
    {
        var topic = await cluster.TopicAsync();
        var file = cluster.Write($"bootstrap.servers={_other}\ndefault.api.timeout.ms=300");

        var result = await RunAsync($"topics delete {topic} --command-config", file);

        Assert.Contains($"(bootstrap server {_other})", result.Errors);
        Assert.Contains(topic, await SucceedAsync("topics list"));
    }

    [Theory]
    [InlineData("schemas list", "schema.registry.url")]
    [InlineData("connectors list", "connect.url")]
    [InlineData("queues list", "rest.proxy.url")]
    [InlineData("sql -e SHOW", "sql.url")]
    public async Task A_file_for_another_cluster_gets_no_url_from_elsewhere(string command, string property)
    {
        var result = await RunAsync($"{command} --command-config", cluster.Write($"bootstrap.servers={_other}"));

        Assert.Equal(2, result.ExitCode);
        Assert.Contains($"the {property} of this cluster is unknown", result.Errors);
    }

    [Fact]
    public async Task A_file_that_names_no_other_cluster_gets_the_addresses_of_the_current_profile()
    {
        await SucceedAsync("topics list --command-config", cluster.Write("client.id=any"));
        await SucceedAsync("schemas list --command-config", cluster.Write("client.id=any"));
        await SucceedAsync("schemas list --command-config", cluster.Write($"bootstrap.servers={cluster.Servers}"));
    }

    [Theory]
    [InlineData("bootstrap.servers=", "--profile test", "Specify either --command-config or --profile")]
    [InlineData("schema.registry.url=http://", "", "Add bootstrap.servers to the file")]
    public async Task Sources_that_contradict_each_other_stop_the_command(string address, string more, string advice)
    {
        var result = await RunAsync($"topics list {more} --command-config", cluster.Write(address + _other));

        Assert.Equal(2, result.ExitCode);
        Assert.Contains($"and profile test have different values of {address.Split('=')[0]}. {advice}", result.Errors);
    }

    [Fact]
    public async Task Brokers_on_the_command_line_win_and_get_no_url_of_another_cluster()
    {
        var file = cluster.Write($"bootstrap.servers={_other}\nschema.registry.url={cluster.Registry}");

        var listed = await RunAsync($"topics list -b {cluster.Servers} --command-config", file);
        var decoded = await RunAsync($"consume any --decode -b {cluster.Servers} --command-config", file);

        Assert.Equal(0, listed.ExitCode);
        Assert.Contains($"bootstrap.servers={_other} has no effect", listed.Errors);
        Assert.Contains("Specify --schema-registry", decoded.Errors);
    }

    [Fact]
    public async Task Another_address_of_the_same_cluster_is_accepted()
    {
        var alias = $"[::ffff:127.0.0.1]:{cluster.Servers.Split(':')[^1]}";
        var file = cluster.Write($"bootstrap.servers={alias}\nschema.registry.url={cluster.Registry}");

        await SucceedAsync("topics list --profile test --command-config", file);
        await SucceedAsync($"consume {await cluster.TopicAsync()} --decode --to-end -b {cluster.Servers} --command-config", file);
    }

    [Fact]
    public void The_file_is_read_once_because_it_can_be_a_pipe()
    {
        var file = cluster.Write($"bootstrap.servers={_other}\nconnect.url=http://{_other}");
        var parsed = CommandLine.Parse(CommandLine.Create(), ["doctor", "--command-config", file], cluster.Folder);
        Assert.Equal(_other, new Connection(parsed).ClientOptions().BootstrapServers);

        File.Delete(file);

        using var connect = new Connection(parsed).OpenConnect();
        Assert.Equal($"http://{_other}", connect.Url);
    }

    [Theory]
    [InlineData("https://a", "https://a", "", "ann:example")]
    [InlineData("http://localhost:1", "http://localhost:1", "", "ann:example")]
    [InlineData("http://a", "http://a", "", null)]
    [InlineData("https://a,http://b", "https://a,http://b", "", null)]
    [InlineData("https://a", "https://b", "", null)]
    [InlineData("", "https://a", "", null)]
    [InlineData("https://bob:own@a", "https://bob:own@a", "", null)]
    [InlineData("https://a", "https://a", "basic.auth.user.info=bob:own", null)]
    [InlineData("https://a", "https://a", "bearer.auth.token=own", null)]
    [InlineData("https://a", "https://a", "schema.registry.ssl.keystore.location=own.pem", null)]
    [InlineData("https://a", "https://a", "schema.registry.basic.auth.user.info=", "")]
    [InlineData("https://a", "https://a", "sasl.password=${env:UNDECLARED}", null)]
    public void The_sasl_password_goes_only_to_a_protected_url_of_the_same_file(
        string saved, string used, string more, string? expected)
    {
        var file = ClientProperties.Open(cluster.Write($"{Sasl}schema.registry.url={saved}\n{more}"));

        var properties = file.ForService(ClientProperties.RegistryPrefix, used);

        Assert.Equal(expected, properties.GetValueOrDefault("schema.registry.basic.auth.user.info"));
    }

    [Fact]
    public async Task A_service_uses_the_ca_and_the_password_of_the_brokers()
    {
        var authority = new TestAuthority();
        await using var server = await StartRegistryAsync(authority);
        var url = $"https://localhost:{new Uri(server.Urls.First()).Port}";
        var brokers = $"{Sasl}{Truststore(authority)}\n";

        await SucceedAsync("schemas list --command-config", cluster.Write($"{brokers}schema.registry.url={url}"));
        var foreign = await RunAsync($"schemas list --schema-registry {url} --command-config", cluster.Write(brokers));
        var overridden = await RunAsync("schemas list --command-config",
            cluster.Write($"{brokers}schema.registry.url={url}\nschema.registry.{Truststore(new TestAuthority())}"));
        var untrusted = await RunAsync("schemas list --command-config",
            cluster.Write($"{Truststore(new TestAuthority())}\nschema.registry.url={url}"));

        Assert.Equal($"Basic {Convert.ToBase64String("ann:example"u8)}", _authorization);
        Assert.All([foreign, overridden, untrusted], one => Assert.Contains("the TLS handshake failed", one.Errors));
    }

    private async Task<WebApplication> StartRegistryAsync(TestAuthority authority)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0,
            listener => listener.UseHttps(TestAuthority.ForTls(authority.Issue("CN=registry")))));
        var server = builder.Build();
        server.Run(context =>
        {
            _authorization = context.Request.Headers.Authorization;
            return context.Response.WriteAsync("[]");
        });
        await server.StartAsync();
        return server;
    }

    private string Truststore(TestAuthority authority) =>
        "ssl.truststore.location=" + cluster.Write(authority.Certificate.ExportCertificatePem()).Replace('\\', '/');
}
