namespace Platform.Compatibility;

/// <summary>What `platform groups describe` says of a group that reads, and of one that does not.</summary>
[Trait("Suite", "Slow"), Requires(Need.Bash, Need.Kcat)]
public sealed class GroupCommandTests(DevFixture fixture) : IClassFixture<DevFixture>
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private string Servers => fixture.BootstrapServers;

    [Fact]
    public async Task Of_each_reader_it_tells_when_it_was_heard_of_and_when_it_committed()
    {
        await ClientScript.KcatAsync("first\n", "-P", "-b", Servers, "-t", "orders");
        await using var reader = ClientScript.StartInterruptible("consume", "orders", "--group", "billing", "--from-beginning", "-b", Servers);
        await reader.ReadLineAsync();

        var partition = await WhenCommittedAsync();
        Assert.InRange(partition.GetProperty("heartbeatAgoMs").GetDouble(), 0, Limit.TotalMilliseconds);
        Assert.InRange(partition.GetProperty("commitAgoMs").GetDouble(), 0, Limit.TotalMilliseconds);
        Assert.Matches("HOST +HEARTBEAT +COMMIT +RECORDS/S", await DescribeAsync());

        reader.Send(Signal.Interrupt);
        await reader.UntilExitAsync();
        Assert.Matches("HOST *\n", await DescribeAsync());
    }

    [Fact]
    public async Task A_member_without_partitions_is_counted_and_listed_with_the_epoch_of_its_group()
    {
        await ClientScript.KcatAsync("first\n", "-P", "-b", Servers, "-t", "narrow");
        string[] consume = ["consume", "narrow", "--group", "crowded", "--group-protocol", "consumer", "--from-beginning", "-b", Servers];
        await using var reader = ClientScript.StartInterruptible(consume);
        await reader.ReadLineAsync();
        await using var idle = ClientScript.StartInterruptible(consume);
        var members = await Eventually.MatchAsync(() => RowsAsync("crowded", "--members"), rows => rows.Length == 2);

        Assert.Equal(["{\"narrow\":[0]}", "{}"], members.Select(static row => row.GetProperty("assignment").GetRawText()).Order(StringComparer.Ordinal));
        Assert.All(members, static row => Assert.True(row.GetProperty("epoch").GetInt32() > 0));
        Assert.Matches(@"2 members  uniform  epoch \d+\n(.*\n)+members without partitions: 1;", await DescribeGroupAsync("crowded"));
        Assert.Matches(@"EPOCH +ASSIGNMENT(.*\n)+.* narrow:0", await DescribeGroupAsync("crowded", "--members"));
    }

    // A record is committed after it was printed.
    private async Task<JsonElement> WhenCommittedAsync()
    {
        static bool IsCommitted(JsonElement row) => row.GetProperty("commitAgoMs").ValueKind == JsonValueKind.Number;
        return (await Eventually.MatchAsync(() => RowsAsync("billing"), rows => rows.Any(IsCommitted))).First(IsCommitted);
    }

    private async Task<JsonElement[]> RowsAsync(string group, params string[] options) =>
        [.. JsonElement.Parse(await DescribeGroupAsync(group, [.. options, "--json"])).EnumerateArray()];

    private Task<string> DescribeAsync(params string[] options) => DescribeGroupAsync("billing", options);

    private Task<string> DescribeGroupAsync(string group, params string[] options) =>
        TestCommand.Platform(["groups", "describe", group, "-b", Servers, .. options]).SucceedAsync();
}
