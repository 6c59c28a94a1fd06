using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Tests.Backups;
using Platform.Tests.Cli;
using static Platform.Tests.Backups.BackupCluster;

namespace Platform.Tests.Links;

/// <summary>A first copy takes several fetches, and can take longer than delete.retention.ms.</summary>
[Trait("Suite", "Slow")]
public sealed class FirstCopyTests(CliFolder cli, ClusterPair clusters) : LinkTestBase(cli, clusters)
{
    private const int ValueBytes = 100_000;

    private static readonly string[] Eager =
        ["cleanup.policy=compact", "segment.ms=1", "min.cleanable.dirty.ratio=0", "delete.retention.ms=1"];

    [Theory]
    [InlineData(1)]
    [InlineData(11)]
    public async Task A_backlog_of_many_fetches_is_copied_exactly_and_new_records_follow(int partitions)
    {
        await Source.CreateTopicAsync(Name, partitions);
        await Source.SendAsync([.. Enumerable.Range(0, 250).Select(key => Large(key % partitions, $"{key}"))]);

        await using var link = StartLink();

        await UntilEqualAsync();
        await SendAsync("later");
        await UntilEqualAsync();
    }

    [Fact]
    public async Task An_idle_topic_that_was_compacted_before_the_link_is_copied()
    {
        const int Partitions = 2;
        await Source.CreateTopicAsync(Name, Partitions, Eager);
        for (var partition = 0; partition < Partitions; partition++)
        {
            for (var key = 0; key < 45; key++)
                await Source.SendAsync(Large(partition, $"{key}"), Record(Name, partition, "old", "replaced"));
            await Source.SendAsync(Record(Name, partition, null, "replaced"));
            await CompactAsync(partition, "replaced");
        }

        await using var link = StartLink();

        await Eventually.TrueAsync(() => Target.HasTopicAsync(Name));
        var ends = await Source.OffsetsAsync(Name, OffsetSpec.Latest);
        await Eventually.AssertAsync(
            async () => Assert.Equal(ends, await Target.OffsetsAsync(Name, OffsetSpec.Latest)));
        Assert.Equal(await LargeRecordsAsync(Source), await LargeRecordsAsync(Target));
    }

    [Theory]
    [InlineData("new")]
    [InlineData(null)]
    public async Task An_interrupted_first_copy_fails_only_if_it_has_missed_a_tombstone(string? update)
    {
        await Source.CreateTopicAsync(Name, 1, Eager);
        await Source.SendAsync(Record(Name, 0, "old", "changed"));
        // The open transaction keeps the first copy from finishing.
        await using var producer = Source.Producer(transactionalId: Name);
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(Record(Name, 0, update, "changed"));
        await using (StartLink())
        {
            await Eventually.TrueAsync(() => Target.HasTopicAsync(Name));
            await Eventually.EqualAsync("0:old", () => Target.ValuesAsync(Name));
        }
        await producer.CommitTransactionAsync();
        await CompactAsync(0, "changed", remaining: update);

        await using var link = StartLink();

        if (update is null)
        {
            await UntilDescribedAsync("may therefore have keys that are deleted in the source");
            // A mirror that had reached the end could have been promoted.
            Assert.NotEqual(
                await Source.OffsetsAsync(Name, OffsetSpec.Latest), await Target.OffsetsAsync(Name, OffsetSpec.Latest));
        }
        else
        {
            await Eventually.AssertAsync(async () => Assert.Contains("1:new", await Target.ValuesAsync(Name)));
        }
    }

    private ProducerRecord Large(int partition, string key) => Record(Name, partition, new('x', ValueBytes), key);

    private async Task<List<StoredRecord>> LargeRecordsAsync(BackupCluster cluster) =>
        (await cluster.ReadAsync(Name)).FindAll(record => record.Value?.Length == ValueBytes);

    private Task CompactAsync(int partition, string key, string? remaining = null) => Eventually.TrueAsync(async () =>
    {
        await Source.SendAsync(Record(Name, partition, "value", "other"));
        var records = await Source.ReadAsync(Name, IsolationLevel.ReadCommitted);
        return records.TrueForAll(record => record.Key != key || (remaining is not null && record.Value == remaining));
    });
}
