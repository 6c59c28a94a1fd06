namespace Platform.Compatibility;

[Trait("Suite", "Slow")]
public sealed class FeaturesCommandTests
{
    [Fact]
    public async Task Upgrading_to_a_release_raises_every_feature_to_its_version_in_that_release()
    {
        using var data = new TemporaryDirectory();
        await ClientScript.RunAsync("dotnet",
        [
            Artifacts.Binary, "storage", "format", "-t", "5L6g3nShT-eMCtK--X86sw", "--release-version", "3.8",
            "--override", $"log.dirs={data.Path}", "--override", "node.id=1", "--override", "process.roles=controller",
            "--override", "listeners=CONTROLLER://:9093", "--override", "controller.listener.names=CONTROLLER",
            "--override", "controller.quorum.voters=1@127.0.0.1:9093",
        ], input: null);
        await using var broker = new BrokerProcess($"log.dirs={data.Path}");
        await broker.StartAsync();

        await FeaturesAsync(broker, "upgrade", "--release-version", "4.0", "--feature", "kraft.version=0");
        var at40 = await VersionsAsync(broker);
        await FeaturesAsync(broker, "upgrade", "--release-version", "4.4", "--feature", "kraft.version=0");
        var at44 = await VersionsAsync(broker);

        Assert.Equal("eligible.leader.replicas=0 group=1 kraft=0 metadata=25 share=0 streams=0 transaction=2", at40);
        Assert.Equal("eligible.leader.replicas=1 group=1 kraft=0 metadata=33 share=2 streams=1 transaction=2", at44);
    }

    private static async Task<string> VersionsAsync(BrokerProcess broker)
    {
        var features = JsonDocument.Parse(await FeaturesAsync(broker, "describe", "--json")).RootElement.EnumerateArray();
        return string.Join(' ', features.Select(feature =>
            $"{feature.GetProperty("name").GetString()!.Replace(".version", "")}={feature.GetProperty("finalizedLevel")}"));
    }

    private static Task<string> FeaturesAsync(BrokerProcess broker, params string[] arguments) =>
        ClientScript.RunAsync(Tools.Dotnet, [Artifacts.Binary, "features", .. arguments, "-b", broker.BootstrapServers], input: null);
}
