using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Operations.Services;
using Platform.Protocol;
using Platform.Tests.Backups;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

[Trait("Suite", "Slow")]
public sealed class StandbyTrimTests(CliFolder cli, ClusterPair clusters) : LinkTestBase(cli, clusters)
{
    [Fact]
    public async Task The_copy_of_the_queues_follows_a_deletion_that_comes_after_the_last_record()
    {
        var standby = new StandbyTopic(TopicKinds.Queues, Name, TopicKinds.Queues.DefaultName);
        var queues = standby.SourceTopic;
        await Source.CreateTopicAsync(Name);
        await new StateTopic(TopicKinds.Queues, Source.Admin).OpenAsync(default);
        await using var link = StartLink("services=queues");
        var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await Source.SendAsync(
            BackupCluster.Record(queues, 0, "command", "1", nowMs - 1),
            BackupCluster.Record(queues, 0, "snapshot", "2", nowMs));
        await Eventually.TrueAsync(() => Target.HasTopicAsync(standby.Name));
        await Eventually.EqualAsync("0:command 1:snapshot", () => Target.ValuesAsync(standby.Name));

        await Source.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new(queues, 0)] = 1 });

        await Eventually.EqualAsync(1, async () => (await Target.OffsetsAsync(standby.Name, OffsetSpec.Earliest))[0]);
    }
}
