using Platform.Client.Admin;
using Platform.Protocol.Messages;
using Platform.Tests.Backups;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

/// <summary>A source that offers only the API versions of Kafka 2.8.</summary>
[Collection(nameof(CliCluster))]
[Trait("Suite", "Slow")]
public sealed class OldSourceTests(CliCluster cli, ClusterPair clusters) : LinkTestBase(cli, clusters)
{
    [Fact]
    public async Task The_check_the_copy_and_the_promotion_work()
    {
        await using var old = new OldBrokerProxy(Source.Servers);
        await Source.CreateTopicAsync(Name, 1, "retention.ms=86400000");
        await SendAsync("first", "second");
        await CommitAsync(Source, Name, 1);
        var check = await CliCluster.SucceedAsync(
            $"links create {Name} --source {old.Servers} --topic {Name} --dry-run");
        Assert.Contains("would copy 1 topic", check);

        await using var link = new RunningLink(Name, old.Servers, Target.Client, $"topics={Name}");
        await UntilEqualAsync();
        await SendAsync("third");
        var promotion = await RunAsync("promote", "--timeout 60");

        Assert.True(promotion.ExitCode == 0, promotion.Errors);
        Assert.DoesNotContain("warning", promotion.Errors, StringComparison.OrdinalIgnoreCase);
        await UntilEqualAsync();
        Assert.Equal(1, await CommittedAsync(Name));
        Assert.Contains("retention.ms=86400000", await Target.OwnConfigsAsync(Name));
        Assert.Equal(12, old.Versions[(short)ApiKey.Fetch]);
        Assert.Empty(old.Unsupported);
    }

    [Fact]
    public async Task A_new_topic_without_an_id_is_recognized_by_its_records_and_changes_nothing_in_the_mirror()
    {
        await using var old = new OldBrokerProxy(Source.Servers, hasTopicIds: false);
        await Source.CreateTopicAsync(Name);
        var check = await CliCluster.SucceedAsync(
            $"links create {Name} --source {old.Servers} --topic {Name} --dry-run");
        Assert.Contains("These topics have no ids", check);
        foreach (var value in new[] { "first", "second" })
        {
            await SendInTransactionAsync(value);
            await using (new RunningLink(Name, old.Servers, Target.Client, $"topics={Name}"))
                await UntilEqualAsync();
        }

        await Source.Admin.DeleteTopicsAsync([Name]).ThrowIfAnyFailed();
        await Source.CreateTopicAsync(Name, 1, "retention.ms=86400000");
        foreach (var value in new[] { "first", "other", "later" })
            await SendInTransactionAsync(value);
        await using var link = new RunningLink(Name, old.Servers, Target.Client, $"topics={Name}");

        await UntilDescribedAsync("its records differ from offset 2 on");
        Assert.Equal("0:first 2:second", await Target.ValuesAsync(Name));
        Assert.DoesNotContain("86400000", await Target.OwnConfigsAsync(Name));
    }
}
