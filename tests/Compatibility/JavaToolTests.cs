using System.Text.RegularExpressions;

namespace Platform.Compatibility;

/// <summary>Kafka's own command line tools against `platform dev`, each with the output that it has for Kafka.</summary>
[Trait("Suite", "Slow")]
public sealed class JavaToolTests(DevFixture fixture) : IClassFixture<DevFixture>
{
    private readonly string _bootstrap = fixture.BootstrapServers;

    [Fact, Requires(Need.ApacheKafka)]
    public async Task Topics_are_created_grown_described_and_deleted()
    {
        Assert.Equal(["Created topic java."],
            await RunAsync("TopicCommand", "--create --topic java --partitions 2 --replication-factor 1 --config retention.ms=100000"));
        Assert.Empty(await RunAsync("TopicCommand", "--alter --topic java --partitions 3"));

        var described = await RunAsync("TopicCommand", "--describe --topic java");

        Assert.Matches("^Topic: java\tTopicId: [A-Za-z0-9_-]{22}\tPartitionCount: 3\tReplicationFactor: 1\tConfigs: .*retention.ms=100000$", described[0]);
        Assert.Equal("Topic: java\tPartition: 2\tLeader: 1\tReplicas: 1\tIsr: 1\tElr:\tLastKnownElr:", Regex.Replace(described[3], " *\t", "\t"));
        Assert.Contains("java", await RunAsync("TopicCommand", "--list"));
        await RunAsync("TopicCommand", "--delete --topic java");
        Assert.DoesNotContain("java", await RunAsync("TopicCommand", "--list"));
    }

    [Fact, Requires(Need.ApacheKafka)]
    public async Task Settings_of_topics_and_quotas_of_users_are_changed_and_described()
    {
        await RunAsync("TopicCommand", "--create --topic java-settings");

        Assert.Equal(["Completed updating config for topic java-settings."], await RunAsync("ConfigCommand",
            "--alter --entity-type topics --entity-name java-settings --add-config cleanup.policy=[compact,delete],segment.ms=5000"));
        var settings = await RunAsync("ConfigCommand", "--describe --entity-type topics --entity-name java-settings");
        await RunAsync("ConfigCommand", "--alter --entity-type users --entity-name alice --add-config producer_byte_rate=1000");

        Assert.Equal(["Dynamic", "cleanup.policy=compact,delete", "segment.ms=5000"], settings.Select(line => line.Split(' ')[0]));
        Assert.Equal(["Quota configs for user-principal 'alice' are producer_byte_rate=1000.0"],
            await RunAsync("ConfigCommand", "--describe --entity-type users"));
    }

    [Fact, Requires(Need.ApacheKafka)]
    public async Task Settings_of_groups_and_subscriptions_to_client_metrics_are_changed_and_described()
    {
        Assert.Equal(["Completed updating config for group java-group."], await RunAsync("ConfigCommand",
            "--alter --entity-type groups --entity-name java-group --add-config consumer.session.timeout.ms=50000"));
        var group = await RunAsync("ConfigCommand", "--describe --entity-type groups --entity-name java-group");
        Assert.Equal(["Altered client metrics config for java."], await RunAsync("ClientMetricsCommand",
            "--alter --name java --metrics org.apache.kafka.producer. --interval 5000"));

        Assert.StartsWith("consumer.session.timeout.ms=50000", group[1]);
        Assert.Equal(["Client metrics configs for java are:", "interval.ms=5000", "match=", "metrics=org.apache.kafka.producer."],
            await RunAsync("ClientMetricsCommand", "--describe --name java"));
        Assert.Equal(["java"], await RunAsync("ClientMetricsCommand", "--list"));
    }

    [Fact, Requires(Need.ApacheKafka)]
    public async Task What_the_console_writes_is_read_committed_reset_and_deleted()
    {
        await RunAsync("TopicCommand", "--create --topic java-lines --partitions 1");
        await JavaTool.RunAsync("ConsoleProducer", "a:1\nb:2\nc:3\n", "--bootstrap-server", _bootstrap, "--topic", "java-lines",
            "--reader-property", "parse.key=true", "--reader-property", "key.separator=:");

        Assert.Equal(["Offset:0\ta\t1", "Offset:1\tb\t2"], await RunAsync("consumer.ConsoleConsumer", "--topic java-lines --from-beginning "
            + "--max-messages 2 --group java-readers --formatter-property print.key=true --formatter-property print.offset=true"));
        Assert.Equal(["java-lines:0:3"], await RunAsync("GetOffsetShell", "--topic java-lines"));
        Assert.Equal(["java-lines:0:0"], await RunAsync("GetOffsetShell", "--topic java-lines --time earliest"));
        Assert.Equal("java-readers java-lines 0 2 3 1 - - -", Words((await GroupAsync("--describe --group java-readers"))[^1]));
        Assert.Equal("java-readers java-lines 0 0", Words((await GroupAsync(
            "--reset-offsets --group java-readers --topic java-lines --to-earliest --execute"))[^1]));
        Assert.Equal("java-lines 0 Successful", Words((await GroupAsync("--delete-offsets --group java-readers --topic java-lines"))[^1]));
        Assert.Equal(["Deletion of requested consumer groups ('java-readers') was successful."], await GroupAsync("--delete --group java-readers"));
    }

    [Fact, Requires(Need.ApacheKafka, Need.Kcat)]
    public async Task A_share_group_reads_everything_and_its_offsets_are_described_reset_and_deleted()
    {
        await RunAsync("TopicCommand", "--create --topic java-jobs --partitions 1");
        await RunAsync("ConfigCommand", "--alter --entity-type groups --entity-name java-workers --add-config share.auto.offset.reset=earliest");
        await ClientScript.KcatAsync("a\nb\nc\n", "-P", "-b", _bootstrap, "-t", "java-jobs");

        Assert.Equal(["a", "b", "c"], await RunAsync("consumer.ConsoleShareConsumer", "--topic java-jobs --group java-workers --max-messages 3"));

        Assert.Equal("java-workers java-jobs 0 3 0", Words((await ShareGroupAsync("--describe --group java-workers"))[^1]));
        Assert.Equal("java-workers java-jobs 0 0", Words((await ShareGroupAsync(
            "--reset-offsets --group java-workers --topic java-jobs --to-earliest --execute"))[^1]));
        Assert.Equal("java-workers java-jobs 0 0 3", Words((await ShareGroupAsync("--describe --group java-workers"))[^1]));
        Assert.Equal("java-jobs Successful", Words((await ShareGroupAsync("--delete-offsets --group java-workers --topic java-jobs"))[^1]));
        Assert.Equal(["Deletion of requested share groups ('java-workers') was successful."], await ShareGroupAsync("--delete --group java-workers"));
    }

    [Fact, Requires(Need.ApacheKafka, Need.Kcat)]
    public async Task Two_instances_of_a_streams_application_share_its_tasks()
    {
        var states = Directory.CreateTempSubdirectory("platform-streams-").FullName;
        await RunAsync("TopicCommand", "--create --topic java-text --partitions 1");
        await ClientScript.KcatAsync("a b a\nc a b\n", "-P", "-b", _bootstrap, "-t", "java-text");

        var counted = await ClientScript.RunAsync("java", ["-Xmx256m", "-cp", JavaTool.ClassPath!,
            ClientScript.PathOf("java", "WordCount.java"), _bootstrap, states, "java-text", "6"], null);

        Assert.Equal("a 3\nb 2\nc 1\n", counted);
        Assert.Equal($"java-words {_bootstrap} (1) sticky Empty 0", Words((await StreamsGroupAsync("--describe --group java-words --state"))[^1]));
        Assert.Equal("java-words java-text 0 0", Words((await StreamsGroupAsync(
            "--reset-offsets --group java-words --input-topic java-text --to-earliest --execute"))[^1]));
        Assert.Equal(["Deletion of requested streams groups ('java-words') was successful."], await StreamsGroupAsync("--delete --group java-words"));
        Directory.Delete(states, recursive: true);
    }

    [Fact, Requires(Need.ApacheKafka, Need.Kcat)]
    public async Task Records_are_deleted_and_replicas_found_moved_and_elected()
    {
        await RunAsync("TopicCommand", "--create --topic java-moves --partitions 1");
        await ClientScript.KcatAsync("a\nb\n", "-P", "-b", _bootstrap, "-t", "java-moves");

        var deleted = await WithFileAsync("""{"version":1,"partitions":[{"topic":"java-moves","partition":0,"offset":1}]}""",
            file => RunAsync("DeleteRecordsCommand", "--offset-json-file " + file));
        var directories = await RunAsync("LogDirsCommand", "--describe --topic-list java-moves");
        var moved = await WithFileAsync("""{"version":1,"partitions":[{"topic":"java-moves","partition":0,"replicas":[1]}]}""", async file =>
        {
            await RunAsync("reassign.ReassignPartitionsCommand", $"--execute --reassignment-json-file {file}");
            return await RunAsync("reassign.ReassignPartitionsCommand", $"--verify --reassignment-json-file {file}");
        });

        Assert.Equal("partition: java-moves-0\tlow_watermark: 1", deleted[^1]);
        Assert.Contains("\"partition\":\"java-moves-0\"", directories[^1]);
        Assert.Contains("Reassignment of partition java-moves-0 is completed.", moved);
        Assert.Equal(["Valid replica already elected for partitions java-moves-0"],
            await RunAsync("LeaderElectionCommand", "--election-type preferred --topic java-moves --partition 0"));
    }

    [Fact, Requires(Need.ApacheKafka)]
    public async Task The_cluster_tells_its_quorum_levels_and_versions()
    {
        var quorum = await RunAsync("MetadataQuorumCommand", "describe --status");
        var features = await RunAsync("FeatureCommand", "describe");
        var versions = await RunAsync("BrokerApiVersionsCommand", "");

        Assert.Contains("LeaderId: 1", quorum.Select(Words));
        Assert.Contains(features, line => Regex.IsMatch(line, "Feature: metadata.version .*FinalizedVersionLevel: 4"));
        Assert.Contains(versions, line => line.StartsWith("Produce(0): 0 to 13 [usable: 13]", StringComparison.Ordinal));
        Assert.Matches("^Cluster ID: [A-Za-z0-9_-]{22}$",
            (await JavaTool.RunAsync("ClusterTool", null, "cluster-id", "--bootstrap-server", _bootstrap)).Single());
    }

    [Fact, Requires(Need.ApacheKafka)]
    public async Task Transactions_are_listed_and_none_hangs()
    {
        await RunAsync("TopicCommand", "--create --topic java-transactions");

        Assert.StartsWith("TransactionalId", (await RunAsync("TransactionsCommand", "list"))[0]);
        Assert.StartsWith("ProducerId", (await RunAsync("TransactionsCommand", "describe-producers --topic java-transactions --partition 0")).Single());
        Assert.StartsWith("Topic", (await RunAsync("TransactionsCommand", "find-hanging --broker-id 1")).Single());
    }

    [Fact, Requires(Need.ApacheKafka, Need.Python)]
    public async Task An_open_transaction_is_ended_by_force()
    {
        await using var open = ClientScript.Python("transactions.py", "hold", _bootstrap, "java-held", "java-held-id").Start();
        Assert.Equal("open", await open.ReadLineAsync());

        await RunAsync("TransactionsCommand", "forceTerminateTransaction --transactionalId java-held-id");
        var described = await RunAsync("TransactionsCommand", "describe --transactional-id java-held-id");
        await open.Input.WriteLineAsync();

        Assert.Equal("Empty", Words(described[^1]).Split(' ')[4]);
        Assert.Equal("""{"fenced": true, "values": []}""", await open.ReadLineAsync());
    }

    [Fact, Requires(Need.ApacheKafka)]
    public async Task The_verifiable_and_the_measuring_clients_get_every_record()
    {
        var written = await RunAsync("VerifiableProducer", "--topic java-verified --max-messages 50");
        var read = await RunAsync("VerifiableConsumer", "--topic java-verified --group-id java-verified --max-messages 50");
        var measured = await RunAsync("ProducerPerformance", "--topic java-perf --num-records 1000 --record-size 100 --throughput -1");
        var consumed = await RunAsync("ConsumerPerformance", "--topic java-perf --num-records 1000");

        Assert.Contains("\"sent\":50,\"acked\":50", written[^1]);
        Assert.Equal(50, read.Select(line => Regex.Match(line, "\"records_consumed\",\"count\":(\\d+)"))
            .Where(match => match.Success).Sum(match => int.Parse(match.Groups[1].Value)));
        Assert.StartsWith("1000 records sent", measured[^1]);
        Assert.Equal("1000", consumed[^1].Split(", ")[4]);
    }

    private static string Words(string line) => Regex.Replace(line, "\\s+", " ");

    private Task<string[]> GroupAsync(string arguments) => RunAsync("consumer.group.ConsumerGroupCommand", arguments);

    private Task<string[]> ShareGroupAsync(string arguments) => RunAsync("consumer.group.ShareGroupCommand", arguments);

    private Task<string[]> StreamsGroupAsync(string arguments) => RunAsync("streams.StreamsGroupCommand", arguments);

    private Task<string[]> RunAsync(string tool, string arguments) =>
        JavaTool.RunAsync(tool, null, ["--bootstrap-server", _bootstrap, .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

    private static async Task<string[]> WithFileAsync(string text, Func<string, Task<string[]>> run)
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, text);
            return await run(file);
        }
        finally
        {
            File.Delete(file);
        }
    }
}

/// <summary>Kafka's own tool for access rules, against a broker that checks them.</summary>
[Trait("Suite", "Slow")]
public sealed class JavaAclTests
{
    [Fact, Requires(Need.ApacheKafka)]
    public async Task Rules_are_added_listed_and_removed()
    {
        var directory = Directory.CreateTempSubdirectory("platform-java-");
        await using var broker = new BrokerProcess($"log.dirs={directory.FullName}", "allow.everyone.if.no.acl.found=true",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        await broker.StartAsync();
        string[] rule = ["--allow-principal", "User:alice", "--operation", "Read", "--topic", "orders"];
        Task<string[]> Acls(params string[] arguments) => JavaTool.RunAsync("AclCommand", null, ["--bootstrap-server", broker.BootstrapServers, .. arguments]);

        await Acls(["--add", .. rule]);
        var listed = await Acls("--list");
        await Acls(["--remove", "--force", .. rule]);

        Assert.Equal(["Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL)`:",
            "(principal=User:alice, host=*, operation=READ, permissionType=ALLOW)"], listed);
        Assert.Empty(await Acls("--list"));
    }
}
