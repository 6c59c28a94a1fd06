namespace Platform.Compatibility;

/// <summary>What the commands say and do while partitions have no leader: their only replica is on a broker that is down.</summary>
[Requires(Need.Kcat)]
public sealed class OfflinePartitionTests(PartlyOfflineTopic topic) : IClassFixture<PartlyOfflineTopic>
{
    [Fact]
    public async Task Offsets_are_not_reset_at_all_while_a_partition_has_no_leader()
    {
        var refused = await topic.RunAsync("groups", "reset-offsets", "billing", "--to", "earliest");

        Assert.Equal(1, refused.ExitCode);
        Assert.All(topic.Offline, partition => Assert.Contains(partition, refused.Errors));
        Assert.All(topic.Online, partition => Assert.DoesNotContain(partition, refused.Errors));
        Assert.All(await PartitionsAsync(), partition => Assert.Equal(1, partition.GetProperty("offset").GetInt64()));
    }

    [Fact]
    public async Task The_lag_of_a_partition_without_a_leader_is_unknown()
    {
        var online = (await PartitionsAsync()).ToLookup(partition => topic.Online.Contains(NameOf(partition)));

        Assert.All(online[true], partition => Assert.Equal(0, partition.GetProperty("lag").GetInt64()));
        Assert.All(online[false], partition => Assert.Equal(JsonValueKind.Null, partition.GetProperty("lag").ValueKind));
        Assert.All(online[false], partition => Assert.Equal(JsonValueKind.Null, partition.GetProperty("endOffset").ValueKind));
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task Hanging_transactions_of_a_partition_without_a_leader_cannot_be_ruled_out()
    {
        var (exitCode, _, errors) = await topic.RunAsync("transactions", "find-hanging", "--topic", PartlyOfflineTopic.Name);

        Assert.Equal(1, exitCode);
        Assert.All(topic.Offline, partition => Assert.Contains(partition, errors));
    }

    private async Task<IReadOnlyList<JsonElement>> PartitionsAsync()
    {
        var (exitCode, output, errors) = await topic.RunAsync("groups", "describe", "billing", "--json");
        Assert.True(exitCode == 0, errors);
        return [.. JsonSerializer.Deserialize<JsonElement>(output).EnumerateArray()];
    }

    private static string NameOf(JsonElement partition) =>
        $"{partition.GetProperty("topic").GetString()}-{partition.GetProperty("partition").GetInt32()}";
}

/// <summary>A topic with a partition on each of three brokers and a record in each, which the group billing has read; one broker is down
/// since.</summary>
public sealed class PartlyOfflineTopic : IAsyncLifetime
{
    public const string Name = "scattered";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);
    private readonly TemporaryDirectory _data = new();
    private BrokerProcess[] _nodes = [];

    /// <summary>The partitions without a leader.</summary>
    public IReadOnlyList<string> Offline { get; private set; } = [];

    /// <summary>The others.</summary>
    public IReadOnlyList<string> Online { get; private set; } = [];

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        var controllerPorts = Ports.Free(3);
        var voters = string.Join(',', controllerPorts.Select((port, index) => $"{index + 1}@127.0.0.1:{port}"));
        _nodes = [.. controllerPorts.Select((port, index) => new BrokerProcess(
            $"node.id={index + 1}", $"log.dirs={_data.Path}/{index + 1}", $"controller.quorum.voters={voters}",
            $"listeners=PLAINTEXT://127.0.0.1:{Ports.Free()},CONTROLLER://127.0.0.1:{port}"))];
        await Task.WhenAll(_nodes.Select(node => node.StartAsync()));
        await MustAsync("topics", "create", Name, "--partitions", "3", "--replication-factor", "1");
        foreach (var partition in (string[])["0", "1", "2"])
            await ClientScript.KcatAsync("paid\n", "-P", "-b", _nodes[0].BootstrapServers, "-t", Name, "-p", partition);
        await MustAsync("groups", "reset-offsets", "billing", "--topic", Name, "--to", "latest");
        await _nodes[^1].KillAsync();
        await UntilOfflineAsync();
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        foreach (var node in _nodes)
            await node.DisposeAsync();
        _data.Dispose();
    }

    /// <summary>Runs a client verb to its end.</summary>
    public Task<CommandResult> RunAsync(params string[] arguments) =>
        ClientScript.PlatformAsync([.. arguments, "-b", _nodes[0].BootstrapServers]);

    private async Task<string> MustAsync(params string[] arguments)
    {
        var (exitCode, output, errors) = await RunAsync(arguments);
        Assert.True(exitCode == 0, errors);
        return output;
    }

    // The controller gives a broker that does not come back some seconds.
    private async Task UntilOfflineAsync()
    {
        using var limit = new CancellationTokenSource(Limit);
        while (Offline.Count == 0)
        {
            limit.Token.ThrowIfCancellationRequested();
            var hasLeader = JsonSerializer.Deserialize<JsonElement>(await MustAsync("topics", "describe", Name, "--json")).EnumerateArray()
                .ToLookup(one => one.GetProperty("leader").GetInt32() >= 0, one => $"{Name}-{one.GetProperty("partition").GetInt32()}");
            (Offline, Online) = ([.. hasLeader[false]], [.. hasLeader[true]]);
        }
    }
}
