namespace Platform.Cluster.Tests.Controller;

/// <summary>Levels that a new cluster begins at.</summary>
public sealed class InitialFeaturesTests
{
    [Theory]
    [InlineData("",
        "metadata.version=33 eligible.leader.replicas.version=1 transaction.version=2 group.version=1 share.version=2 streams.version=1")]
    [InlineData("metadata.version=29",
        "metadata.version=29 eligible.leader.replicas.version=1 transaction.version=2 group.version=1 share.version=1 streams.version=1")]
    [InlineData("metadata.version=25", "metadata.version=25 transaction.version=2 group.version=1")]
    [InlineData("metadata.version=21", "metadata.version=21")]
    [InlineData("transaction.version=0 metadata.version=25 eligible.leader.replicas.version=1",
        "metadata.version=25 eligible.leader.replicas.version=1 group.version=1")]
    public void What_is_not_named_is_what_kafka_has_at_that_metadata_version(string wanted, string expected) =>
        Assert.Equal(expected, string.Join(' ', InitialFeatures.Records(Levels(wanted)).Cast<FeatureLevelRecord>()
            .Select(feature => $"{feature.Name}={feature.FeatureLevel}")));

    [Theory]
    [InlineData("no.such.feature=1", "feature no.such.feature is unknown; the known features are eligible")]
    [InlineData("metadata.version=99", "version 99 of metadata.version is not supported; the supported versions are 7 to 33")]
    [InlineData("metadata.version=21 eligible.leader.replicas.version=1", "needs metadata.version 23 or later, not 21")]
    public void What_cannot_be_is_refused_with_the_reason(string wanted, string reason) =>
        Assert.Contains(reason, Assert.Throws<FormatException>(() => InitialFeatures.Records(Levels(wanted))).Message);

    [Theory]
    [InlineData(30, 1)]
    [InlineData(25, 0)]
    public void Min_insync_replicas_is_stored_for_the_cluster_when_it_has_eligible_leaders(short version, int expected)
    {
        var formatted = InitialFeatures.Records(new Dictionary<string, short> { ["metadata.version"] = version });

        Assert.Equal(expected, BootstrapMetadata.Records(2, formatted).OfType<ConfigRecord>().Count(record => record.Value == "2"));
    }

    private static Dictionary<string, short> Levels(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(level => level.Split('=')).ToDictionary(level => level[0], level => short.Parse(level[1]));
}
