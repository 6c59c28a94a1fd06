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
    public async Task The_worker_example_has_no_config_without_effect()
    {
        var example = new Config(PropertiesFile.Parse(Assert.Single(Manual.Blocks("connect.md", "properties"))));

        await using var worker = await TestWorker.StartAsync(
            example.With([new("bootstrap.servers", kafka.BootstrapServers), new("listeners", "http://localhost:0")]));

        Assert.Empty(worker.Server.Worker.Context.Config.Ignored);
    }
}
