using Platform.Client;
using Platform.Client.Admin;
using Platform.Protocol;
using Platform.Serialization.Registry;
using Platform.Tests.Backups;
using Platform.Tests.Cli;
using static Platform.Tests.Backups.BackupCluster;

namespace Platform.Tests.Links;

/// <summary>What a link copies.</summary>
[Trait("Suite", "Slow")]
public sealed class MirrorTests(CliFolder cli, ClusterPair clusters) : LinkTestBase(cli, clusters)
{
    [Fact]
    public async Task Committed_records_keep_their_offsets_across_aborts_and_a_restart()
    {
        await Source.CreateTopicAsync(Name, 2);
        await using var producer = Source.Producer(transactionalId: Name);
        await producer.InitTransactionsAsync();
        foreach (var values in new[] { "first aborted second aborted", "third aborted" })
        {
            await using var link = StartLink();
            foreach (var value in values.Split(' '))
            {
                producer.BeginTransaction();
                await producer.SendAsync(Record(Name, 0, value, key: "key", timestamp: 1234));
                await producer.SendAsync(Record(Name, 1, value));
                await (value == "aborted" ? producer.AbortTransactionAsync() : producer.CommitTransactionAsync());
            }
            await UntilEqualAsync();
        }

        Assert.Equal("0:first 4:second 8:third 0:first 4:second 8:third", await Target.ValuesAsync(Name));
    }

    [Fact]
    public async Task New_topics_partitions_configs_and_the_log_start_offset_follow()
    {
        await Source.CreateTopicAsync(Name, 1, "retention.ms=999999999", "segment.ms=888888");
        await SendAsync("expired", "old", "kept");
        await Source.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [Partition] = 1 });
        await using var link = StartLink();
        await Eventually.TrueAsync(
            async () => await Target.HasTopicAsync(Name) && await Target.ValuesAsync(Name) == "1:old 2:kept");

        await Source.Admin.CreatePartitionsAsync([new NewPartitions(Name, 2)]).ThrowIfAnyFailed();
        await Source.SendAsync(Record(Name, 1, "added"));
        await Source.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [Partition] = 2 });
        await CliCluster.SucceedAsync(
            $"configs alter --topic {Name} --set retention.ms=777777777 --delete segment.ms -b {Source.Servers}");
        await Source.CreateTopicAsync(Name + "new");

        await Eventually.EqualAsync("2:kept 0:added", () => Target.ValuesAsync(Name));
        await UntilEqualAsync(Name + "new");
        await Eventually.AssertAsync(
            async () => Assert.EndsWith(" retention.ms=777777777", await Target.OwnConfigsAsync(Name)));
    }

    [Fact]
    public async Task Records_that_are_deleted_only_in_the_mirror_are_reported_and_can_be_copied_again()
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("a", "b");
        await using var link = StartLink();
        await UntilEqualAsync();

        await Target.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [Partition] = 1 });

        await UntilDescribedAsync($"To copy them again, delete the mirror topic: {Name}");
        await Target.Admin.DeleteTopicsAsync([Name]).ThrowIfAnyFailed();
        await Eventually.TrueAsync(
            async () => await Target.HasTopicAsync(Name) && await Target.ValuesAsync(Name) == "0:a 1:b");
    }

    [Fact]
    public async Task A_compacted_topic_is_copied_with_its_gaps()
    {
        await Source.CreateTopicAsync(Name, 1, "cleanup.policy=compact", "segment.ms=1", "min.cleanable.dirty.ratio=0");
        await Eventually.TrueAsync(async () =>
        {
            await Source.SendAsync(Record(Name, 0, "value", key: "same"));
            return (await Source.ReadAsync(Name))[0].Offset > 0;
        });
        await using var link = StartLink();

        await Eventually.TrueAsync(async () => await Target.HasTopicAsync(Name)
            && (await Target.ReadAsync(Name)).LastOrDefault() == (await Source.ReadAsync(Name))[^1]);
        Assert.Contains("cleanup.policy=compact", await Target.OwnConfigsAsync(Name));
    }

    [Fact]
    public async Task A_mirror_rejects_producers_and_their_aborted_transaction_takes_no_offset()
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("a");
        await using var link = StartLink();
        await UntilEqualAsync();
        await using var producer = Target.Producer(transactionalId: Name);
        await producer.InitTransactionsAsync();

        producer.BeginTransaction();
        var error = await Assert.ThrowsAsync<KafkaException>(
            async () => await producer.SendAsync(Record(Name, 0, "stray")));
        await producer.AbortTransactionAsync();
        await SendAsync("b");

        Assert.Equal(ErrorCode.PolicyViolation, error.Code);
        Assert.Contains($"platform links promote {Name}", error.Message);
        await UntilEqualAsync();
    }

    [Fact]
    public async Task Group_offsets_follow_in_both_directions_until_the_group_commits_in_the_target()
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("a", "b", "c", "d");
        await using var link = StartLink();
        foreach (var offset in new long[] { 3, 1 })
        {
            await CommitAsync(Source, Name, offset);
            await Eventually.EqualAsync(offset, () => CommittedAsync(Name));
        }
        Assert.Equal(new OffsetAndMetadata(1, -1, "note"), (await Target.Admin.ListGroupOffsetsAsync(Name))[Partition]);

        await CommitAsync(Target, Name, 4);
        await CommitAsync(Source, Name, 2);
        await CommitAsync(Source, Name + "beyond", 99);

        await Eventually.EqualAsync(4, () => CommittedAsync(Name + "beyond"));
        Assert.Equal(4, await CommittedAsync(Name));
    }

    [Fact]
    public async Task A_restarted_link_revokes_the_acls_and_quotas_that_it_has_copied_and_no_others()
    {
        await Source.CreateTopicAsync(Name);
        var copied = new AclBinding(
            AclResourceType.Topic, Name, AclPatternType.Literal, "User:a", "*", AclOperation.Read, AclPermission.Allow);
        var own = copied with { Principal = "User:b" };
        var entity = new Dictionary<string, string?> { ["user"] = Name };
        await Source.Admin.CreateAclsAsync([copied]);
        await Target.Admin.CreateAclsAsync([own]);
        await Source.Admin.AlterClientQuotasAsync(
            entity, new Dictionary<string, double?> { ["producer_byte_rate"] = 1000 });
        await using (StartLink())
        {
            await Eventually.TrueAsync(async () => (await AclsAsync()).Contains(copied));
            await Eventually.EqualAsync(1000, QuotaAsync);
        }

        await Source.Admin.DeleteAclsAsync([new AclBindingFilter(ResourceName: Name)]);
        await Source.Admin.AlterClientQuotasAsync(
            entity, new Dictionary<string, double?> { ["producer_byte_rate"] = 2000 });
        await using var link = StartLink();

        await Eventually.AssertAsync(async () => Assert.Equal([own], await AclsAsync()));
        await Eventually.EqualAsync(2000, QuotaAsync);

        Task<IReadOnlyList<AclBinding>> AclsAsync() =>
            Target.Admin.DescribeAclsAsync(new AclBindingFilter(ResourceName: Name));

        async Task<double?> QuotaAsync() => (await Target.Admin.DescribeClientQuotasAsync())
            .FirstOrDefault(quota => quota.Entity["user"] == Name)?.Values["producer_byte_rate"];
    }

    [Fact]
    public async Task Schemas_keep_their_ids_and_an_id_of_the_target_is_never_overwritten()
    {
        using var from = await Source.StartRegistryAsync();
        using var to = await Target.StartRegistryAsync();
        await Source.CreateTopicAsync(Name);
        await to.RegisterAsync("own", Avro("string"));
        await from.RegisterAsync("taken", Avro("boolean"));
        var deleted = await from.RegisterAsync("orders", Avro("int"));
        var latest = await from.RegisterAsync("orders", Avro("long"));
        await from.DeleteVersionAsync("orders", 1);

        await using var link = StartLink(
            $"source.schema.registry.url={Source.RegistryUrl}", $"target.schema.registry.url={Target.RegistryUrl}",
            "schema.id.gap=0");

        await UntilDescribedAsync("The subject taken is not copied");
        Assert.Equal([2], await to.ListVersionsAsync("orders"));
        Assert.Equal(deleted, (await to.GetSchemaAsync("orders", 1, includeDeleted: true)).Id);
        Assert.Equal(latest, (await to.GetSchemaAsync("orders")).Id);
        Assert.Equal("\"string\"", (await to.GetSchemaAsync("own")).Schema);
        Assert.True(await to.RegisterAsync("orders", Avro("double")) > latest);
        Assert.Contains("The subject taken is not copied", (await RunAsync("promote", "--timeout 10")).Errors);

        static SchemaDraft Avro(string type) => new($"\"{type}\"", "AVRO", []);
    }
}
