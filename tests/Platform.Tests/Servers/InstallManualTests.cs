using Platform.Cluster.Configuration;

namespace Platform.Tests.Servers;

public sealed class InstallManualTests
{
    [Fact]
    public void The_production_config_is_valid_and_has_no_unknown_key()
    {
        var warnings = new List<string>();

        var config = BrokerConfig.Parse(Manual.Blocks("install.md", "properties").Single(), warnings: warnings);

        Assert.Empty(warnings);
        Assert.Equal(3, config[BrokerConfigs.DefaultReplicationFactor]);
    }
}
