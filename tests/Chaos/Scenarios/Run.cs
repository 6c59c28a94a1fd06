using Platform.Chaos.Checks;
using Platform.Chaos.Faults;
using Platform.Chaos.Nodes;
using Platform.Chaos.Reporting;
using Platform.Chaos.Workloads;
using Platform.Client.Admin;
using Platform.Client.Consuming;

namespace Platform.Chaos.Scenarios;

/// <summary>One run of a scenario: a new cluster, load, faults, healing, final reads, checks.</summary>
public sealed class Run(Scenario scenario, TimeSpan duration, int seed, string folder)
{
    private const int MinAcknowledged = 20, WidePerSecond = 1_000;
    private static readonly TimeSpan AfterHealing = TimeSpan.FromSeconds(3), EndLimit = TimeSpan.FromSeconds(120);
    /// <summary>The group of <see cref="Scenario.UnrulyMembers"/>.</summary>
    public const string UnrulyGroup = "unruly";

    /// <summary>The streams group beside it.</summary>
    public const string Application = "application";

    private readonly Recorder _recorder = new();
    private readonly Random _random = new(seed);
    private bool _hasFinalRead;

    /// <summary>Runs; the result says what was found.</summary>
    public async Task<RunResult> ExecuteAsync()
    {
        Directory.CreateDirectory(folder);
        var began = Recorder.NowUs;
        var compared = 0;
        var recoverySeconds = 0.0;
        ChaosCluster? cluster = null;
        try
        {
            cluster = await ChaosCluster.StartAsync(scenario.Shape, folder, _recorder);
            await using var admin = cluster.Admin();
            await CreateTopicsAsync(admin);
            var idle = cluster.Nodes.Where(_ => scenario.ReturnsToIdle).Select(node => new IdleUsage(cluster, node)).ToList();
            recoverySeconds = await WorkAsync(cluster, admin);
            await FinalReader.ReadAsync(cluster, _recorder, AllTopics);
            _hasFinalRead = true;
            await Task.WhenAll(idle.Select(usage => usage.WhenBackAsync(_recorder)));
            await StopAsync(cluster, admin);
            compared = ReplicaComparison.Run(cluster, _recorder);
        }
        catch (Exception error) when (error is TimeoutException or Client.KafkaException or InvalidOperationException)
        {
            _recorder.Add(new Failure("the run", error.Message));
        }
        finally
        {
            if (cluster is not null)
                await EndAsync(cluster);
            _recorder.Save(Path.Combine(folder, "history.jsonl"));
        }
        return Result(began, compared, recoverySeconds);
    }

    private async Task EndAsync(ChaosCluster cluster)
    {
        foreach (var node in cluster.Nodes)
            foreach (var complaint in node.Complaints().Take(5))
                _recorder.Add(new Failure($"log of node {node.Id}", complaint));
        await cluster.DisposeAsync();
    }

    /// <summary>The rules that every scenario is held to.</summary>
    public static IReadOnlyList<ICheck> UsualChecks { get; } =
    [
        new NothingLost(), new NothingTwice(), new OffsetsKeepTheirRecord(), new OrderIsKept(), new ReadersGoForward(), new CommittedOffsetsStay(),
        new OneOwnerPerGeneration(), new GroupsReadEverything(), new EveryGroupReads("readers", "stepwise"),
        new TransactionsAreWhole(), new AbortedStaysHidden(),
        new CopiesAreExact(Topics.Source, Topics.Copy), new NothingGoesBack(), new OneLeaderPerEpoch(), new WorkGoesOn(MinAcknowledged),
        new UsageComesBack(), new NothingStrange(),
    ];

    private IReadOnlyList<string> AllTopics => scenario.WidePartitions > 0 ? [.. Topics.All, Topics.Wide] : Topics.All;

    private int PartitionsOf(string topic) => topic switch
    {
        Topics.Plain => scenario.PlainPartitions,
        Topics.Wide => scenario.WidePartitions,
        _ => Topics.Partitions,
    };

    private async Task CreateTopicsAsync(AdminClient admin)
    {
        var brokers = scenario.Shape.Brokers.Take(3).ToArray();
        Dictionary<int, IReadOnlyList<int>> Assignments(int partitions) => Enumerable.Range(0, partitions).ToDictionary(partition => partition,
            partition => (IReadOnlyList<int>)[.. brokers[(partition % 3)..], .. brokers[..(partition % 3)]]);
        // One by one: a request may create 10,000 partitions at most.
        foreach (var topic in AllTopics)
        {
            var created = await admin.CreateTopicsAsync([new NewTopic(topic)
            {
                ReplicaAssignments = Assignments(PartitionsOf(topic)),
                Configs = topic == Topics.Plain ? scenario.TopicSettings : new Dictionary<string, string?>(),
            }]);
            // On a busy machine the answer may come too late, and the client asks again.
            created.Where(result => result.Error != ErrorCode.TopicAlreadyExists).ToList().ThrowIfAnyFailed();
        }
    }

    private IEnumerable<Workload> Workloads(ChaosCluster cluster)
    {
        yield return new Writer("w1", cluster, _recorder, new WriterOptions(Topics.Plain, scenario.PlainPartitions, 200, scenario.Guarantee));
        yield return new Writer("source", cluster, _recorder, new WriterOptions(Topics.Source, Topics.Partitions, 50, Guarantee.ExactlyOnce));
        yield return new TransactionalWriter("tx1", cluster, _recorder, Topics.Transactional, Topics.Partitions, new Random(seed + 1));
        yield return new TransactionalWriter("tx2", cluster, _recorder, Topics.Transactional, Topics.Partitions, new Random(seed + 2));
        yield return new Copier("copier", cluster, _recorder, Topics.Source, Topics.Copy);
        yield return new TailReader("tail", cluster, _recorder, Topics.Plain, scenario.PlainPartitions, committed: false);
        yield return new TailReader("tail-committed", cluster, _recorder, Topics.Transactional, Topics.Partitions, committed: true);
        yield return new GroupReader("g1", cluster, _recorder, "readers", Topics.Plain, leaves: false, new Random(seed + 3));
        yield return new GroupReader("g2", cluster, _recorder, "readers", Topics.Plain, leaves: true, new Random(seed + 4));
        yield return new StepwiseReader("s1", cluster, _recorder, "stepwise", Topics.Plain, leaves: false, new Random(seed + 5));
        yield return new StepwiseReader("s2", cluster, _recorder, "stepwise", Topics.Plain, leaves: true, new Random(seed + 6));
        if (scenario.WidePartitions > 0)
        {
            yield return new Writer("wide", cluster, _recorder, new(Topics.Wide, scenario.WidePartitions, WidePerSecond, Guarantee.ExactlyOnce));
            yield return new TailReader("tail-wide", cluster, _recorder, Topics.Wide, scenario.WidePartitions, committed: false);
        }
        foreach (var member in Enumerable.Range(0, scenario.UnrulyMembers))
            yield return Unruly(cluster, member, new Random(seed + 100 + member));
        foreach (var member in Enumerable.Range(0, scenario.StreamsInstances))
            yield return new StreamsInstance($"i{member}", cluster, _recorder, Application, Topics.Plain, new Random(seed + 200 + member));
        yield return new UsageMeter("meter", cluster, _recorder);
        yield return new Watcher("watcher", cluster, _recorder, Topics.All, ["readers", "stepwise", "foreign-readers", "copier", Application]);
        if (!ForeignClient.IsInstalled || scenario.Guarantee != Guarantee.ExactlyOnce)
            yield break;
        yield return new ForeignClient("librdkafka-w", cluster, _recorder, "write", Topics.Plain, scenario.PlainPartitions, "100");
        yield return new ForeignClient("librdkafka-r", cluster, _recorder, "read", Topics.Transactional, Topics.Partitions, "foreign-readers");
    }

    private Workload Unruly(ChaosCluster cluster, int member, Random random) => (member % 3) switch
    {
        0 => new GroupReader($"u{member}", cluster, _recorder, UnrulyGroup, Topics.Plain, leaves: true, random) { IsUnruly = true },
        1 => new GroupReader($"u{member}", cluster, _recorder, UnrulyGroup, Topics.Plain, leaves: true, random)
        {
            IsUnruly = true,
            Protocol = GroupProtocol.Consumer,
        },
        _ => new StepwiseReader($"u{member}", cluster, _recorder, UnrulyGroup, Topics.Plain, leaves: true, random),
    };

    // Workloads end here whatever happens: the next cluster has the same addresses, and must not meet them.
    private async Task<double> WorkAsync(ChaosCluster cluster, AdminClient admin)
    {
        using var stop = new CancellationTokenSource();
        var workloads = Workloads(cluster).Select(workload => Task.Run(() => workload.RunAsync(stop.Token))).ToList();
        try
        {
            var recoverySeconds = await BreakAsync(cluster, admin);
            await Task.Delay(AfterHealing);
            return recoverySeconds;
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(workloads).WaitAsync(EndLimit);
        }
    }

    // Returns the seconds from healing until all replicas were in sync.
    private async Task<double> BreakAsync(ChaosCluster cluster, AdminClient admin)
    {
        var start = Recorder.NowUs;
        while (_recorder.WrittenSince(start) == 0 && Recorder.NowUs < start + 30_000_000)
            await Task.Delay(100);
        await Task.Delay(scenario.WarmUp);
        var nemesis = new Nemesis(cluster, _recorder, _random, admin, Recorder.NowUs + (long)duration.TotalMicroseconds);
        try
        {
            for (var rounds = 0; rounds < scenario.LeastRounds || !nemesis.IsOver; rounds++)
                await scenario.Script(nemesis);
        }
        finally
        {
            await cluster.HealAsync();
        }
        var healed = Recorder.NowUs;
        await nemesis.WhenInSyncAsync(scenario.RecoveryLimit);
        return (Recorder.NowUs - healed) / 1e6;
    }

    private async Task StopAsync(ChaosCluster cluster, AdminClient admin)
    {
        var nemesis = new Nemesis(cluster, _recorder, _random, admin, 0);
        await nemesis.WhenInSyncAsync(scenario.RecoveryLimit);
        // At once: replicas are compared as they are, not as controlled shutdowns leave them.
        await Task.WhenAll(cluster.Nodes.Where(node => node.IsRunning).Select(node => node.KillAsync()));
    }

    private RunResult Result(long beganUs, int compared, double recoverySeconds)
    {
        var evidence = new Evidence(_recorder.Snapshot());
        var checks = UsualChecks.Concat(scenario.Checks).ToList();
        if (scenario.MustBreach is { } type && checks.TrueForAll(check => check.GetType() != type))
            checks.Add((ICheck)Activator.CreateInstance(type)!);
        // A run without a final read has failed already, and says why; a control must not pass for records that were only not read.
        var verdicts = checks.Where(check => _hasFinalRead || !check.NeedsFinalRead)
            .Select(check => new Verdict(check, [.. check.Breaches(evidence)])).ToList();
        return new RunResult(scenario, seed, (Recorder.NowUs - beganUs) / 1e6, verdicts, Figures.Of(evidence, compared, recoverySeconds),
            _recorder.Errors, evidence.Faults);
    }
}
