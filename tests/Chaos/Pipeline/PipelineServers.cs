namespace Platform.Chaos.Pipeline;

internal enum Role { Broker, Connect, Sql }

/// <summary>A broker whose offsets expire after a minute, a Connect worker and a SQL server.</summary>
internal sealed class PipelineServers(string folder, TestCommand binary) : IAsyncDisposable
{
    private readonly Dictionary<Role, int> _ports =
        Enum.GetValues<Role>().ToDictionary(role => role, _ => Ports.Free());
    private readonly Dictionary<Role, TestProcess> _processes = [];

    /// <summary>The release that the next start uses.</summary>
    public TestCommand Binary { get; set; } = binary;

    /// <summary>The brokers that Connect and SQL use instead of <see cref="Role.Broker"/>.</summary>
    public string? OtherBrokers { get; init; }

    public string StateDirectory => Path.Combine(folder, "sql-state");

    public string AddressOf(Role role) => $"127.0.0.1:{_ports[role]}";

    private string Brokers => OtherBrokers ?? AddressOf(Role.Broker);

    public async Task StartAllAsync()
    {
        await File.WriteAllLinesAsync(Path.Combine(folder, "broker.properties"),
        [
            .. NodeProperties.Single(_ports[Role.Broker], Ports.Free()), "log.dirs=data",
            "offsets.topic.replication.factor=1", "offsets.topic.num.partitions=2",
            "transaction.state.log.replication.factor=1", "transaction.state.log.min.isr=1",
            "transaction.state.log.num.partitions=2", "offsets.retention.minutes=1",
            "offsets.retention.check.interval.ms=1000",
        ]);
        await File.WriteAllLinesAsync(Path.Combine(folder, "connect.properties"),
        [
            $"bootstrap.servers={Brokers}", $"listeners=http://{AddressOf(Role.Connect)}",
            "group.id=connect", "config.storage.topic=configs", "offset.storage.topic=offsets",
            "status.storage.topic=statuses", "exactly.once.source.support=enabled", "offset.flush.interval.ms=1000",
            "key.converter=JsonConverter", "key.converter.schemas.enable=false", "value.converter=JsonConverter",
            "value.converter.schemas.enable=false", "consumer.isolation.level=read_committed",
        ]);
        foreach (var role in Enum.GetValues<Role>().Where(role => role != Role.Broker || OtherBrokers is null))
            await StartAsync(role);
    }

    public async Task StartAsync(Role role)
    {
        string[] arguments = role switch
        {
            Role.Broker => ["broker", "broker.properties"],
            Role.Connect => ["connect", "connect.properties"],
            _ =>
            [
                "sql-server", "-b", Brokers, "--sql-port", $"{_ports[role]}",
                "--sql-state-dir", StateDirectory,
            ],
        };
        var command = Binary with
        {
            Arguments = [.. Binary.Arguments, .. arguments],
            WorkingDirectory = folder,
            Variables = [$"CLUSTER_ID={NodeProperties.ClusterId}", $"DOTNET_GCHeapHardLimit={384 << 20:x}"],
        };
        _processes[role] = command.Start();
        await _processes[role].UntilListeningAsync(_ports[role]);
    }

    public async Task StopAsync(Role role, bool isClean)
    {
        if (!_processes.Remove(role, out var process))
            return;
        await (isClean ? process.TerminateAsync() : process.KillAsync());
        await File.AppendAllTextAsync(Path.Combine(folder, $"{role}.log"), process.Log);
        await process.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var role in Enum.GetValues<Role>())
            await StopAsync(role, isClean: false);
    }
}
