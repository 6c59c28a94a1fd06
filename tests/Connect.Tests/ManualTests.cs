using Platform.Connect.Herding;
using Platform.Connect.Plugins;
using Platform.Connect.Rest;

namespace Platform.Connect.Tests;

/// <summary>The examples in the Connect pages of the manual.</summary>
public sealed class ManualTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    [Fact]
    public async Task The_plugin_guide_shows_the_samples_that_are_compiled_and_tested()
    {
        var samples = Path.Combine(Repository.Root, "tests", "Connect.Tests", "Samples");

        string[] files = [await File.ReadAllTextAsync(Path.Combine(samples, "InboxSource.cs")),
            await File.ReadAllTextAsync(Path.Combine(samples, "InboxSourceTests.cs"))];
        Assert.Equal(files, Manual.Blocks("connect-plugins.md", "csharp"));
    }

    [Fact]
    public async Task Each_connector_example_has_only_valid_configs_that_take_effect()
    {
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster(("connector.allowed.paths", kafka.PathOf(""))));
        var examples = from page in Manual.Find("connect-*.md").Select(path => Path.GetFileName(path))
                       from block in Manual.Blocks(page, "json").Concat(Manual.Blocks(page, "properties"))
                       where block.Contains("connector.class", StringComparison.Ordinal)
                       select new Config(ConnectorDefinition.FromFile(Encoding.UTF8.GetBytes(block)).Config).With([new("name", "example")]);

        // The connectors' own validation is left out, because it would contact the hosts in the examples.
        Assert.NotEmpty(examples);
        Assert.All(examples, example =>
        {
            var setup = new ConnectorSetup(worker.Server.Worker.Context, WorkItem.ConnectorOf("example"), example.Values);
            Assert.Empty(PluginValidation.CheckKeys(setup.Connector.ConfigKeys, setup.Config));
            Assert.Empty(new ConnectorValidator(setup).FindUnused());
        });
    }

    [Fact]
    public async Task The_worker_example_has_no_config_without_effect()
    {
        var example = new Config(PropertiesFile.Parse(Assert.Single(Manual.Blocks("connect.md", "properties"))));

        await using var worker = await TestWorker.StartAsync(
            example.With([new("bootstrap.servers", kafka.BootstrapServers), new("listeners", "http://localhost:0")]));

        Assert.Empty(worker.Server.Worker.Context.Config.Ignored);
    }
}
