namespace Platform.Compatibility;

/// <summary>`platform groups reset-offsets` moves what was meant, and says so when there is nothing of that kind.</summary>
public sealed class GroupsCommandTests(DevFixture fixture) : IClassFixture<DevFixture>
{
    [Fact]
    public async Task A_group_that_does_not_exist_is_named_with_the_command_that_shows_others()
    {
        var (exitCode, _, errors) = await RunAsync("groups", "reset-offsets", "biling", "--to", "earliest");

        Assert.Equal(1, exitCode);
        Assert.Contains("biling", errors);
        Assert.Contains("platform groups list", errors);
    }

    [Fact]
    public async Task All_partitions_of_a_topic_are_set_also_those_that_the_group_never_read()
    {
        await RunAsync("topics", "create", "grown", "--partitions", "1");
        var begun = await RunAsync("groups", "reset-offsets", "reports", "--topic", "grown", "--to", "latest");
        await RunAsync("topics", "alter", "grown", "--partitions", "3");

        var reset = await RunAsync("groups", "reset-offsets", "reports", "--topic", "grown", "--to", "earliest", "--json");

        Assert.Equal((0, 0), (begun.ExitCode, reset.ExitCode));
        Assert.Equal(3, reset.Output.Split("\"partition\":").Length - 1);
    }

    [Fact]
    public async Task A_share_group_is_told_where_to_begin_before_anybody_joins_it()
    {
        await RunAsync("topics", "create", "jobs", "--partitions", "1");

        var reset = await RunAsync("share-groups", "reset-offsets", "workers", "--topic", "jobs", "--to", "earliest");
        var listed = await RunAsync("share-groups", "list");

        Assert.Equal((0, ""), (reset.ExitCode, reset.Errors));
        Assert.Contains("workers", listed.Output);
    }

    private Task<CommandResult> RunAsync(params string[] arguments) =>
        ClientScript.PlatformAsync([.. arguments, "-b", fixture.BootstrapServers]);
}
