using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Protocol;
using Platform.Tests.Backups;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

/// <summary>Gives each test a link of its own, which copies the topics that start with the link's name.</summary>
public abstract class LinkTestBase(CliFolder cli, ClusterPair clusters)
    : IClassFixture<CliFolder>, IClassFixture<ClusterPair>
{
    protected CliFolder Cli { get; } = cli;

    protected BackupCluster Source => clusters.Source;

    protected BackupCluster Target => clusters.Target;

    /// <summary>The name of the link, and of its first topic.</summary>
    protected string Name { get; } = cli.NewName() + "-";

    protected TopicPartition Partition => new(Name, 0);

    private protected RunningLink StartLink(params string[] configs) =>
        new(Name, Source.Servers, Target.Client, [$"topics={Name}*", .. configs]);

    protected Task<CommandResult> RunAsync(string verb, string options = "") =>
        CliCluster.RunAsync($"links {verb} {Name} -b {Target.Servers} {options}");

    protected Task SendAsync(params string[] values) =>
        Source.SendAsync([.. values.Select(value => BackupCluster.Record(Name, 0, value))]);

    protected async Task SendInTransactionAsync(string value)
    {
        await using var producer = Source.Producer(transactionalId: Name);
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(BackupCluster.Record(Name, 0, value));
        await producer.CommitTransactionAsync();
    }

    protected Task UntilDescribedAsync(string text) =>
        Eventually.AssertAsync(async () => Assert.Contains(text, (await RunAsync("describe")).Output));

    /// <summary>Waits until the mirror has the source's end offsets, and then compares all records.</summary>
    protected async Task UntilEqualAsync(string? topic = null)
    {
        topic ??= Name;
        await Eventually.TrueAsync(() => Target.HasTopicAsync(topic));
        await Eventually.AssertAsync(async () => Assert.Equal(
            await Source.OffsetsAsync(topic, OffsetSpec.Latest), await Target.OffsetsAsync(topic, OffsetSpec.Latest)));
        Assert.Equal(await Source.ReadAsync(topic, IsolationLevel.ReadCommitted), await Target.ReadAsync(topic));
    }

    protected Task CommitAsync(BackupCluster cluster, string group, long offset) => cluster.Admin
        .AlterGroupOffsetsAsync(
            group, new Dictionary<TopicPartition, OffsetAndMetadata> { [Partition] = new(offset, 0, "note") })
        .ThrowIfAnyFailed();

    protected async Task<long?> CommittedAsync(string group) =>
        (await Target.Admin.ListGroupOffsetsAsync(group)).TryGetValue(Partition, out var found) ? found.Offset : null;
}
