using Platform.Broker.Quorum;
using Platform.Cluster.Controller;
using Platform.Cluster.Metadata;
using Platform.Cluster.Raft;
using Platform.Cluster.Security;
using Platform.Storage;

namespace Platform.Broker.Tests.Quorum;

/// <summary>What <c>storage format</c> was told is what the cluster begins with.</summary>
public sealed class BootstrapFileTests
{
    private const string Directory = QuorumNode.Directory;
    private readonly MemoryFileSystem _disk = new();

    public BootstrapFileTests() => _disk.CreateDirectory(Directory);

    [Fact]
    public async Task The_first_controller_takes_levels_and_users_from_the_formatted_disk()
    {
        BootstrapFile.Write(_disk, Directory,
        [
            .. InitialFeatures.Records(new Dictionary<string, short> { [MetadataVersion.FeatureName] = 29 }),
            ScramArgument.Parse("SCRAM-SHA-512=[name=alice,password=secret]", static bytes => new byte[bytes]),
        ]);

        var node = new QuorumNode(1, _disk, VoterSet.Parse(["1@localhost:9093"]));
        var image = await node.WhenImage(image => image.Features.Levels.Any());
        node.Kill();

        Assert.Equal(29, image.Features.MetadataVersion);
        Assert.Equal([ScramMechanism.Sha512], image.Scram.Of("alice").Keys);
    }

    [Fact]
    public void A_disk_that_was_formatted_without_wishes_has_none() => Assert.Empty(BootstrapFile.Read(_disk, Directory));

    [Fact]
    public void Features_of_kafka_that_have_no_level_here_are_passed_over()
    {
        BootstrapFile.Write(_disk, Directory,
        [
            new FeatureLevelRecord { Name = MetadataVersion.FeatureName, FeatureLevel = 30 },
            new FeatureLevelRecord { Name = "group.version", FeatureLevel = 1 },
            new FeatureLevelRecord { Name = "of.a.later.kafka", FeatureLevel = 1 },
        ]);

        var read = BootstrapFile.Read(_disk, Directory).Cast<FeatureLevelRecord>();

        Assert.Equal([MetadataVersion.FeatureName, "group.version"], read.Select(feature => feature.Name));
    }

    [Fact]
    public void Kafka_has_them_in_the_snapshot_that_names_the_first_voters()
    {
        var log = Path.Combine(Directory, $"{MetadataPartition.TopicPartition}");
        BootstrapFile.Write(_disk, Directory, [new FeatureLevelRecord { Name = MetadataVersion.FeatureName, FeatureLevel = 33 }]);
        _disk.CreateDirectory(log);
        _disk.Move(Path.Combine(Directory, "bootstrap.checkpoint"), Path.Combine(log, "00000000000000000000-0000000000.checkpoint"));

        var level = Assert.IsType<FeatureLevelRecord>(Assert.Single(BootstrapFile.Read(_disk, Directory)));

        Assert.Equal(33, level.FeatureLevel);
    }

    [Fact]
    public void A_level_that_is_too_new_is_refused_with_the_file_that_wants_it()
    {
        BootstrapFile.Write(_disk, Directory, [new FeatureLevelRecord { Name = MetadataVersion.FeatureName, FeatureLevel = 99 }]);

        var refused = Assert.Throws<LogDirectoryException>(() => BootstrapFile.Read(_disk, Directory));

        Assert.Contains("/data/bootstrap.checkpoint: version 99 of metadata.version is not supported",
            refused.Message.WithSlashes());
    }
}
