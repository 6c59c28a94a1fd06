using Platform.Client.Producing;
using Platform.Storage;
using Platform.Storage.Directories;

namespace Platform.Broker.Tests.Replication;

/// <summary>Goal: a log directory that is not there never makes records vanish. Method: a broker with two of them starts without one,
/// because its disk is not mounted or log.dirs lacks it, and then with both.</summary>
[Trait("Suite", "Slow")]
public sealed class MissingDirectoryTests
{
    private const int Partitions = 4;
    private const int Broker = 2;
    private const string Both = "/first,/second";

    private readonly Dictionary<int, MemoryFileSystem> _disks =
        Enumerable.Range(1, 3).ToDictionary(id => id, _ => new MemoryFileSystem());

    [Theory]
    [InlineData("/first")]
    [InlineData("/second")]
    public async Task A_broker_does_not_start_on_the_place_of_a_disk_that_is_not_mounted(string missing)
    {
        await using var cluster = await StartAsync(Both);
        var topic = await CreateAsync(cluster, replicas: 1);
        await cluster.StopAsync(Broker);
        _disks[Broker].Move(missing, "/unmounted");
        _disks[Broker].CreateDirectory(missing);

        var refusal = await Assert.ThrowsAsync<LogDirectoryException>(() => cluster.StartAsync(Broker));
        Assert.Contains($"{missing} is not formatted", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("--give-up-missing", refusal.Message, StringComparison.Ordinal);

        _disks[Broker].DeleteDirectory(missing);
        _disks[Broker].Move("/unmounted", missing);
        await cluster.StartAsync(Broker);
        await AllIsThereAsync(topic);
    }

    [Fact]
    public async Task Disks_that_have_changed_places_are_what_they_were()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"],
            new() { ["log.dirs"] = Both }, files: id => _disks[id]);
        var topic = await ReplicatedTopic.CreateAsync(cluster, "orders", Partitions, replicas: 1);
        await using (var producer = cluster.Producer())
            for (var partition = 0; partition < Partitions; partition++)
                await topic.SendAsync(producer, 0, 10, partition);
        await cluster.StopAsync(1);
        _disks[1].Move("/first", "/other");
        _disks[1].Move("/second", "/first");
        _disks[1].Move("/other", "/second");
        await cluster.StartAsync(1);

        await AllIsThereAsync(topic);
    }

    [Fact]
    public async Task A_controller_does_not_found_another_cluster_while_the_disk_of_its_metadata_is_not_mounted()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"],
            new() { ["log.dirs"] = "/records", ["metadata.log.dir"] = "/metadata" }, files: id => _disks[id]);
        await cluster.StopAsync(1);
        _disks[1].DeleteDirectory("/metadata");

        var refusal = await Assert.ThrowsAsync<LogDirectoryException>(() => cluster.StartAsync(1));

        Assert.Contains("metadata log directory /metadata is not formatted", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_only_controller_does_not_start_without_the_directory_of_its_metadata()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"], new() { ["log.dirs"] = Both }, files: id => _disks[id]);
        var topic = await ReplicatedTopic.CreateAsync(cluster, "orders", Partitions, replicas: 1);
        await using (var producer = cluster.Producer())
            for (var partition = 0; partition < Partitions; partition++)
                await topic.SendAsync(producer, 0, 10, partition);
        await cluster.StopAsync(1);
        cluster.Set(1, "log.dirs", "/second");

        var refusal = await Assert.ThrowsAsync<LogDirectoryException>(() => cluster.StartAsync(1));

        Assert.Contains("/second contains partitions, but none of this node's directories contains the metadata", refusal.Message, StringComparison.Ordinal);
        cluster.Set(1, "log.dirs", Both);
        await cluster.StartAsync(1);
        await AllIsThereAsync(topic);
    }

    [Fact]
    public async Task A_directory_that_lost_its_identity_but_not_its_partitions_gets_no_new_one_by_itself()
    {
        await using var cluster = await StartAsync(Both);
        await CreateAsync(cluster, replicas: 1);
        await cluster.StopAsync(Broker);
        _disks[Broker].DeleteFile("/first/meta.properties");

        var refusal = await Assert.ThrowsAsync<LogDirectoryException>(() => cluster.StartAsync(Broker));

        Assert.Contains("/first contains partitions, but no meta.properties", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_lies_in_a_directory_that_log_dirs_lacks_has_no_leader_until_it_is_back()
    {
        await using var cluster = await StartAsync(Both);
        var topic = await CreateAsync(cluster, replicas: 1);
        var inFirst = PartitionsIn(cluster, "/first");
        await RestartAsync(cluster, "/second");

        foreach (var partition in inFirst)
            await topic.WhenAsync(p => p.LeaderId < 0, partition);
        await WhenToldAsync(cluster, "is stored in a log directory that is missing: /first");
        Assert.Empty(PartitionsIn(cluster, "/first"));
        await RestartAsync(cluster, Both);

        Assert.NotEmpty(inFirst);
        await AllIsThereAsync(topic);
    }

    [Fact]
    public async Task What_others_have_is_copied_again_and_the_copy_holds_when_the_directory_is_back()
    {
        await using var cluster = await StartAsync(Both);
        var topic = await CreateAsync(cluster, replicas: 2);
        var inFirst = PartitionsIn(cluster, "/first");
        await RestartAsync(cluster, "/second");
        for (var partition = 0; partition < Partitions; partition++)
            await topic.WhenAllInSyncAsync(partition);
        await RestartAsync(cluster, Both);

        for (var partition = 0; partition < Partitions; partition++)
            await topic.WhenAllInSyncAsync(partition);
        Assert.NotEmpty(inFirst);
        Assert.Empty(PartitionsIn(cluster, "/first"));
        Assert.Equal(inFirst.Count, _disks[Broker].List("/first").Count(entry => entry.Name.EndsWith("-stray", StringComparison.Ordinal)
            && entry.Name.StartsWith("orders-", StringComparison.Ordinal)));
        await AllIsThereAsync(topic);
    }

    [Fact]
    public async Task A_partition_whose_directory_is_given_up_begins_empty()
    {
        await using var cluster = await StartAsync(Both);
        var topic = await CreateAsync(cluster, replicas: 1);
        var inFirst = PartitionsIn(cluster, "/first");
        await cluster.StopAsync(Broker);
        cluster.Set(Broker, "log.dirs", "/second");
        Assert.Single(cluster.GiveUpMissing(Broker));
        await cluster.StartAsync(Broker);

        foreach (var partition in inFirst)
            await topic.WhenAsync(p => p.LeaderId == Broker, partition);
        await using var producer = cluster.Producer();
        await topic.SendAsync(producer, 0, 1, inFirst[0]);
        Assert.Single(await topic.ReadAsync(1, inFirst[0]));
    }

    [Fact]
    public async Task A_directory_that_the_broker_never_had_is_taken_without_a_word()
    {
        await using var cluster = await StartAsync("/first");
        var topic = await CreateAsync(cluster, replicas: 1);

        await RestartAsync(cluster, Both);

        Assert.Equal(["/first", "/second", "/metadata"], cluster.Running[Broker].Logs.Directories.Select(directory => directory.Path));
        // Nothing was made in it, and nothing is missing without it.
        var second = cluster.Running[Broker].Logs.Directories.Single(directory => directory.Path == "/second").Id;
        await RestartAsync(cluster, "/first");
        Assert.Null(new KnownDirectories(_disks[Broker], "/metadata").PathOf(second));
        await AllIsThereAsync(topic);
    }

    private static async Task RestartAsync(TestCluster cluster, string directories)
    {
        await cluster.StopAsync(Broker);
        cluster.Set(Broker, "log.dirs", directories);
        await cluster.StartAsync(Broker);
    }

    // With one replica all partitions are the broker's: the other one comes later.
    private Task<TestCluster> StartAsync(string directories) => TestCluster.StartAsync(["controller", "broker", "broker"],
        new() { ["log.dirs"] = directories, ["metadata.log.dir"] = "/metadata" }, files: id => _disks[id]);

    private static async Task<ReplicatedTopic> CreateAsync(TestCluster cluster, short replicas)
    {
        if (replicas == 1)
            await cluster.StopAsync(3);
        var topic = await ReplicatedTopic.CreateAsync(cluster, "orders", Partitions, replicas);
        for (var partition = 0; partition < Partitions; partition++)
            await topic.WhenAllInSyncAsync(partition);
        await using var producer = cluster.Producer();
        for (var partition = 0; partition < Partitions; partition++)
            await topic.SendAsync(producer, 0, 10, partition);
        return topic;
    }

    private static List<int> PartitionsIn(TestCluster cluster, string directory) =>
        [.. cluster.Running[Broker].Logs.Logs.Where(log => log.LogDirectory.Path == directory && log.TopicPartition.Topic == "orders")
            .Select(log => log.TopicPartition.Partition).Order()];

    private static async Task AllIsThereAsync(ReplicatedTopic topic)
    {
        for (var partition = 0; partition < Partitions; partition++)
            Assert.Equal(Enumerable.Range(0, 10), (await topic.ReadAsync(10, partition)).Select(record => record.Value));
    }

    private static Task WhenToldAsync(TestCluster cluster, string text) =>
        Eventually.TrueAsync(() =>
            cluster.Events.After(0).Any(told => told.Event.Text.Contains(text, StringComparison.Ordinal)));
}
