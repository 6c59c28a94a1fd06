using Platform.Protocol.Messages;
using Platform.Tests.Cli;
using Platform.Tests.Links;
using static Platform.Tests.Backups.BackupCluster;

namespace Platform.Tests.Backups;

/// <summary>Each request costs a round trip, so their number must not follow the number of partitions.</summary>
[Trait("Suite", "Slow")]
public sealed class DistanceTests(CliFolder cli, ClusterPair clusters) : BackupTestBase(cli, clusters)
{
    private const int Partitions = 40;

    [Fact]
    public async Task Small_and_unchanged_partitions_share_their_fetches()
    {
        await Source.CreateTopicAsync(Topic, Partitions);
        await Source.SendAsync([.. Enumerable.Range(0, Partitions).Select(index => Record(Topic, index, "first"))]);
        Assert.Equal(1, await FetchesOfBackupAsync());

        await Source.SendAsync(Record(Topic, 1, "small"), Record(Topic, 2, "small"));
        await Source.SendAsync(Record(Topic, 3, new string('x', 100_000)), Record(Topic, 3, "after a large one"));

        // The changed partitions, the unchanged ones, and the large one.
        Assert.Equal(3, await FetchesOfBackupAsync());
        await RestoreAsync();
        Assert.Equal(await Source.ReadAsync(Topic), await Target.ReadAsync(Topic));
    }

    [Fact]
    public async Task Small_partitions_that_exceed_one_response_share_the_next()
    {
        await Source.CreateTopicAsync(Topic, Partitions);
        var value = new string('x', 40_000);
        await Source.SendAsync([.. Enumerable.Range(0, Partitions).Select(index => Record(Topic, index, value))]);

        // The first response can end within a batch, whose partition then needs a fetch of its own.
        Assert.InRange(await FetchesOfBackupAsync(), 2, 3);
        await RestoreAsync();
        Assert.Equal(await Source.ReadAsync(Topic), await Target.ReadAsync(Topic));
    }

    private async Task<int> FetchesOfBackupAsync()
    {
        await using var proxy = new OldBrokerProxy(Source.Servers);
        await CliCluster.SucceedAsync($"backup create {Folder} --topic {Topic} -b {proxy.Servers}");
        return proxy.Forwarded.Count(key => key == ApiKey.Fetch);
    }
}
