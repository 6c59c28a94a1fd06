using System.Net;
using System.Net.Http.Headers;
using System.Text;

namespace Platform.Compatibility;

/// <summary>`platform dev --secure`: one command, and nobody gets in who does not belong.</summary>
[Trait("Suite", "Slow")]
public sealed class SecureDevTests
{
    [Fact, Requires(Need.Kcat)]
    public async Task One_user_opens_Kafka_and_the_HTTP_APIs_and_others_open_nothing()
    {
        await using var platform = await PlatformProcess.StartAsync(brokers: 3, "--secure");
        var (java, librdkafka) = (Path.Combine(platform.DataDir, "client.properties"), Path.Combine(platform.DataDir, "librdkafka.properties"));

        await ClientScript.KcatAsync("hello\n", "-F", librdkafka, "-b", platform.BootstrapServers, "-P", "-t", "greetings");
        var (_, topics, errors) = await ClientScript.PlatformAsync("topics", "list", "-b", platform.BootstrapServers, "--command-config", java);

        Assert.True(topics.Contains("greetings", StringComparison.Ordinal), errors);
        var password = File.ReadLines(librdkafka).Last(line => line.StartsWith("sasl.password=", StringComparison.Ordinal))["sasl.password=".Length..];
        Assert.Equal(HttpStatusCode.OK, await AskAsync(new Uri(platform.Rest, "/topics"), password));
        Assert.Equal(HttpStatusCode.OK, await AskAsync(new Uri(platform.Registry, "/subjects"), password));
        Assert.Equal(HttpStatusCode.Unauthorized, await AskAsync(new Uri(platform.Rest, "/topics"), "a guess"));
        Assert.Equal(HttpStatusCode.OK, await AskAsync(new Uri(platform.Dashboard, "/metrics"), password));
        Assert.NotEqual(HttpStatusCode.OK, await AskAsync(new Uri(platform.Dashboard, "/metrics"), "a guess"));
    }

    private static async Task<HttpStatusCode> AskAsync(Uri address, string password)
    {
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"admin:{password}")));
        using var response = await http.GetAsync(address);
        return response.StatusCode;
    }
}
