using Xunit.Abstractions;

namespace Platform.Compatibility.Differential;

/// <summary>Runs the seeded scenarios of <c>clients/java/groups</c> against Apache Kafka and Platform, and compares the outcomes.</summary>
public sealed class GroupDifferentialTests(ITestOutputHelper output)
{
    private const string CrashRequest = "CRASH";
    private const string Failed = "FAILED";
    private const string Scenarios = "groups";
    private const string RecordedSeed = "1";

    // docs/reference/compatibility.md explains each of these.
    private static readonly Dictionary<string, (string Kafka, string Platform)> IntendedDifferences = new()
    {
        ["share-poison-record-limit-2"] = ("0 accepted, 40 archived", "39 accepted, 1 archived"),
    };

    private static readonly string[] Configs =
    [
        "auto.create.topics.enable=false",
        "offsets.retention.check.interval.ms=1000",
        "group.consumer.min.heartbeat.interval.ms=500",
        "group.consumer.heartbeat.interval.ms=500",
        "group.share.min.heartbeat.interval.ms=500",
        "group.share.heartbeat.interval.ms=500",
        "group.share.record.lock.duration.ms=60000",
        "group.streams.min.heartbeat.interval.ms=500",
        "group.streams.heartbeat.interval.ms=500",
        "group.streams.initial.rebalance.delay.ms=0",
        "log.cleaner.backoff.ms=500",
        "log.initial.task.delay.ms=500",
        "log.retention.check.interval.ms=500",
        "remote.log.storage.system.enable=true",
        "remote.log.manager.task.interval.ms=500",
        "rlmm.config.remote.log.metadata.topic.replication.factor=1",
        "rlmm.config.remote.log.metadata.topic.num.partitions=1",
    ];

    // Kafka loads the test's storage plugin, and its log cleaner must fit in the small heap.
    private static readonly string[] KafkaConfigs =
    [
        "remote.log.storage.manager.class.name=DirectoryStorage",
        "remote.log.metadata.manager.listener.name=PLAINTEXT",
        "rlmm.config.remote.log.metadata.topic.min.isr=1",
        "log.cleaner.dedupe.buffer.size=8388608",
    ];

    [Fact, Requires(Need.ApacheKafka), Trait("Suite", "Slow")]
    public async Task Share_consumer_and_streams_groups_have_the_recorded_outcomes_of_Apache_Kafka()
    {
        using var program = await JavaProgram.CompileAsync(Scenarios);
        await using var platform = new KafkaProcess(Implementation.Platform);
        await StartPlatformAsync(platform);

        var outcomes = await RunAsync(program, RecordedSeed, ".*", platform);

        foreach (var (scenario, outcome) in RecordedOutcomes.Read(Scenarios))
            outcomes.Add((Implementation.ApacheKafka, scenario), outcome);
        AssertSameOutcomes(outcomes, RecordedSeed);
    }

    [Fact, Requires(Need.ApacheKafka), Trait("Suite", "Long")]
    public async Task Share_consumer_and_streams_groups_have_the_outcomes_that_they_have_on_Apache_Kafka()
    {
        var seed = Environment.GetEnvironmentVariable("SEED") ?? RecordedSeed;
        using var program = await JavaProgram.CompileAsync(Scenarios);
        await using var kafka = new KafkaProcess(Implementation.ApacheKafka) { JavaOptions = program.ClassPathOption };
        await using var platform = new KafkaProcess(Implementation.Platform);
        await Task.WhenAll(StartKafkaAsync(kafka), StartPlatformAsync(platform));

        var outcomes = await RunAsync(program, seed, ".*", kafka, platform);
        await RepeatKafkasFailuresAsync(program, seed, outcomes);

        AssertSameOutcomes(outcomes, seed);
        if (seed != RecordedSeed)
            return;
        RecordedOutcomes.AssertCurrent(Scenarios, outcomes
            .Where(outcome => outcome.Key.Implementation == Implementation.ApacheKafka)
            .ToDictionary(outcome => outcome.Key.Scenario, outcome => outcome.Value));
    }

    private static void AssertSameOutcomes(
        Dictionary<(Implementation Implementation, string Scenario), string> outcomes, string seed)
    {
        var scenarios = outcomes.Keys.Select(static key => key.Scenario).Distinct().Order().ToList();
        Assert.Subset(scenarios.ToHashSet(), IntendedDifferences.Keys.ToHashSet());
        Assert.All(scenarios, scenario =>
        {
            Assert.True(outcomes.ContainsKey((Implementation.ApacheKafka, scenario)),
                $"{scenario} has no outcome of Apache Kafka. {RecordedOutcomes.HowToRecord}");
            var actual = (Kafka: outcomes[(Implementation.ApacheKafka, scenario)], Platform: outcomes[(Implementation.Platform, scenario)]);
            var expected = IntendedDifferences.GetValueOrDefault(scenario, (actual.Kafka, actual.Kafka));
            Assert.True(actual == expected && !actual.Kafka.StartsWith(Failed, StringComparison.Ordinal),
                $"{scenario} with SEED={seed}\n  Apache Kafka: {actual.Kafka}\n  Platform:     {actual.Platform}");
        });
    }

    private static Task StartPlatformAsync(KafkaProcess platform) => platform.StartAsync(
    [
        .. Configs, "remote.log.storage.manager.class.name=directory",
        $"rsm.config.directory.path={platform.Folder.Path}/remote",
    ]);

    private static Task StartKafkaAsync(KafkaProcess kafka) =>
        kafka.StartAsync([.. Configs, .. KafkaConfigs, $"rsm.config.directory.path={kafka.Folder.Path}/remote"]);

    // On a busy machine, Apache Kafka sometimes times out or loses a delivery count, and yields no outcome to compare
    // with. Platform gets no second attempt.
    private async Task RepeatKafkasFailuresAsync(
        JavaProgram program, string seed, Dictionary<(Implementation Implementation, string Scenario), string> outcomes)
    {
        var failed = outcomes
            .Where(static outcome => outcome.Key.Implementation == Implementation.ApacheKafka && outcome.Value.StartsWith(Failed, StringComparison.Ordinal))
            .Select(static outcome => outcome.Key.Scenario).ToList();
        if (failed.Count == 0)
            return;
        await using var kafka = new KafkaProcess(Implementation.ApacheKafka) { JavaOptions = program.ClassPathOption };
        await StartKafkaAsync(kafka);
        foreach (var (key, outcome) in await RunAsync(program, seed, string.Join('|', failed), kafka))
            outcomes[key] = outcome;
    }

    private async Task<Dictionary<(Implementation Implementation, string Scenario), string>> RunAsync(
        JavaProgram program, string seed, string scenarioPattern, params KafkaProcess[] nodes)
    {
        var brokers = nodes.Select(static node => $"{node.Implementation}={node.BootstrapServers}");
        await using var java = program.Start("GroupScenarios", [seed, nodes[0].Folder.PathOf("streams"), scenarioPattern, .. brokers]);
        var outcomes = new Dictionary<(Implementation, string), string>();
        while (await java.ReadLineAsync() is { } line)
        {
            output.WriteLine(line);
            if (line == CrashRequest)
            {
                await Task.WhenAll(nodes.Select(node => node.CrashAndRestartAsync()));
                await java.Input.WriteLineAsync();
            }
            else if (line.Split('\t') is [var implementation, var scenario, var outcome])
            {
                outcomes.Add((Enum.Parse<Implementation>(implementation), scenario), outcome);
            }
        }
        Assert.True(await java.ExitCodeAsync() == 0, $"The scenarios exited with code {java.ExitCode}:\n{java.Errors.Text}");
        return outcomes;
    }
}
