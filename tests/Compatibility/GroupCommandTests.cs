namespace Platform.Compatibility;

/// <summary>What `platform groups describe` says of a group that reads, and of one that does not.</summary>
[Trait("Suite", "Slow")]
public sealed class GroupCommandTests(PlatformFixture fixture) : IClassFixture<PlatformFixture>
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private string Servers => fixture.Platform.BootstrapServers;

    [Fact]
    public async Task Of_each_reader_it_tells_when_it_was_heard_of_and_when_it_committed()
    {
        await ClientScript.KcatAsync("first\n", "-P", "-b", Servers, "-t", "orders");
        using var reader = ClientScript.StartPlatform("consume", "orders", "--group", "billing", "--from-beginning", "-b", Servers);
        await reader.StandardOutput.ReadLineAsync().WaitAsync(Limit);

        var partition = await WhenCommittedAsync();
        Assert.InRange(partition.GetProperty("heartbeatAgoMs").GetDouble(), 0, Limit.TotalMilliseconds);
        Assert.InRange(partition.GetProperty("commitAgoMs").GetDouble(), 0, Limit.TotalMilliseconds);
        Assert.Matches("HOST +HEARTBEAT +COMMIT +RECORDS/S", await DescribeAsync());

        using var interrupt = Process.Start("kill", ["-INT", $"{reader.Id}"]);
        await reader.WaitForExitAsync().WaitAsync(Limit);
        Assert.Matches("HOST *\n", await DescribeAsync());
    }

    [Fact]
    public async Task A_member_without_partitions_is_counted_and_listed_with_the_epoch_of_its_group()
    {
        await ClientScript.KcatAsync("first\n", "-P", "-b", Servers, "-t", "narrow");
        string[] consume = ["consume", "narrow", "--group", "crowded", "--group-protocol", "consumer", "--from-beginning", "-b", Servers];
        using var reader = ClientScript.StartPlatform(consume);
        await reader.StandardOutput.ReadLineAsync().WaitAsync(Limit);
        using var idle = ClientScript.StartPlatform(consume);
        try
        {
            var members = await WhenMembersAsync("crowded", 2);

            Assert.Equal(["{\"narrow\":[0]}", "{}"], members.Select(static row => row.GetProperty("assignment").GetRawText()).Order(StringComparer.Ordinal));
            Assert.All(members, static row => Assert.True(row.GetProperty("epoch").GetInt32() > 0));
            Assert.Matches(@"2 members  uniform  epoch \d+\n(.*\n)+members without partitions: 1;", await DescribeGroupAsync("crowded"));
            Assert.Matches(@"EPOCH +ASSIGNMENT(.*\n)+.* narrow:0", await DescribeGroupAsync("crowded", "--members"));
        }
        finally
        {
            reader.Kill();
            idle.Kill();
        }
    }

    private async Task<List<JsonElement>> WhenMembersAsync(string group, int count)
    {
        using var limit = new CancellationTokenSource(Limit);
        while (true)
        {
            if (JsonElement.Parse(await DescribeGroupAsync(group, "--members", "--json")) is var rows && rows.GetArrayLength() == count)
                return [.. rows.EnumerateArray()];
            limit.Token.ThrowIfCancellationRequested();
        }
    }

    // A record is committed after it was printed.
    private async Task<JsonElement> WhenCommittedAsync()
    {
        using var limit = new CancellationTokenSource(Limit);
        while (true)
        {
            var rows = JsonElement.Parse(await DescribeAsync("--json")).EnumerateArray();
            if (rows.FirstOrDefault(static row => row.GetProperty("commitAgoMs").ValueKind == JsonValueKind.Number) is { ValueKind: JsonValueKind.Object } row)
                return row;
            limit.Token.ThrowIfCancellationRequested();
        }
    }

    private Task<string> DescribeAsync(params string[] options) => DescribeGroupAsync("billing", options);

    private async Task<string> DescribeGroupAsync(string group, params string[] options)
    {
        var (exitCode, output, errors) = await ClientScript.PlatformAsync(["groups", "describe", group, "-b", Servers, .. options]);
        Assert.True(exitCode == 0, errors);
        return output;
    }
}
