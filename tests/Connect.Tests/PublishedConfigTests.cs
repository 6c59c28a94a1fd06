using System.Text.Json;
using Platform.Connect.Rest;
using Platform.Connectors.Tests;

namespace Platform.Connect.Tests;

/// <summary>Connector configs from public repositories. Their systems are unreachable here, so a task may retry but must not fail.</summary>
public sealed class PublishedConfigTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    private static readonly string[] BuiltIn = ["file-", "datagen-", "debezium-", "jdbc-", "mirror-"];

    [ContractFact]
    public async Task Each_config_starts_unless_it_names_a_Java_class_that_is_not_built_in()
    {
        var directory = Directory.CreateDirectory(kafka.PathOf("files")).FullName;
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster(("connector.allowed.paths", directory)));
        var problems = new List<string>();
        var started = new List<string>();

        foreach (var row in File.ReadLines(ConnectContract.PathOf("configs/index.tsv")).Select(line => line.Split('\t')))
        {
            var name = row[0];
            if (!BuiltIn.Any(family => name.StartsWith(family, StringComparison.Ordinal)))
                continue;
            var (status, response) = await worker.SendAsync("PUT", $"/connectors/{name}/config", JsonSerializer.Serialize(Localize(name)));
            var javaClass = row[^1].Split(' ')[0];
            if (javaClass.Length == 0 && status == 201)
                started.Add(name);
            else if (javaClass.Length == 0 || !$"{response!["message"]}".Contains(javaClass, StringComparison.Ordinal))
                problems.Add($"{name}: {status} {response!["message"]}");
        }

        foreach (var name in started)
        {
            await Eventually.AssertAsync(async () =>
                Assert.DoesNotContain("UNASSIGNED", (await worker.GetAsync($"/connectors/{name}/status")).ToJsonString(), StringComparison.Ordinal));
            if ((await worker.GetAsync($"/connectors/{name}/status")).ToJsonString() is var status && status.Contains("FAILED", StringComparison.Ordinal))
                problems.Add(status);
        }
        Assert.True(problems.Count == 0, string.Join('\n', problems));
        Assert.NotEmpty(started);
    }

    // No server listens on that loopback address.
    private static Dictionary<string, string> Localize(string file)
    {
        var published = ConnectorDefinition.FromFile(File.ReadAllBytes(ConnectContract.PathOf($"configs/{file}"))).Config;
        var config = published.ToDictionary(entry => entry.Key, entry => entry.Value.Replace("127.0.0.1", "127.77.0.1", StringComparison.Ordinal));
        config["name"] = file;
        if (config.ContainsKey("file"))
            config["file"] = file;
        return config;
    }
}
