namespace Platform.Cluster.Tests.Configuration;

public sealed class BrokerConfigTests
{
    [Fact]
    public void Settings_are_read_with_their_types()
    {
        var config = BrokerConfig.Parse(NodeProperties.Combined + "num.partitions=6\nlog.cleaner.min.cleanable.ratio=0.25");

        Assert.Equal(6, config[BrokerConfigs.NumPartitions]);
        Assert.Equal(0.25, config[BrokerConfigs.LogCleanerMinCleanableRatio]);
        Assert.Equal(["broker", "controller"], config[BrokerConfigs.ProcessRoles]);
        Assert.True(config[BrokerConfigs.AutoCreateTopicsEnable]);
        Assert.Null(config.Get(BrokerConfigs.BrokerRack));
    }

    [Fact]
    public void The_command_line_wins_over_the_environment_which_wins_over_the_file()
    {
        var config = BrokerConfig.Parse(NodeProperties.Combined + "num.partitions=1\nnum.io.threads=1\nmessage.max.bytes=1",
            overrides: [new("num.partitions", "3")],
            environment: [new("KAFKA_NUM_PARTITIONS", "2"), new("KAFKA_MESSAGE_MAX_BYTES", "2")]);

        Assert.Equal(3, config[BrokerConfigs.NumPartitions]);
        Assert.Equal(2, config[BrokerConfigs.MessageMaxBytes]);
    }

    [Theory]
    [InlineData("", 7 * 24 * 3600_000L)]
    [InlineData("log.retention.hours=2", 2 * 3600_000L)]
    [InlineData("log.retention.hours=2\nlog.retention.minutes=3", 3 * 60_000L)]
    [InlineData("log.retention.hours=2\nlog.retention.minutes=3\nlog.retention.ms=4", 4L)]
    [InlineData("log.retention.hours=-1", -1L)]
    public void Retention_comes_from_milliseconds_then_minutes_then_hours(string properties, long expectedMs)
    {
        var config = BrokerConfig.Parse(NodeProperties.Combined + properties);

        Assert.Equal(expectedMs, config[BrokerConfigs.LogRetentionMs]);
        Assert.Equal(expectedMs, config.TopicDefaults[TopicConfigs.RetentionMs]);
    }

    [Fact]
    public void A_topic_inherits_what_it_does_not_set()
    {
        var config = BrokerConfig.Parse(NodeProperties.Combined + "min.insync.replicas=2\nlog.roll.hours=1")
            .WithDynamic(ConfigOverrides.From([new("log.segment.bytes", "2097152")]), ConfigOverrides.Empty);

        var topic = new TopicConfig(ConfigOverrides.From([new("retention.ms", "1000")]), config);

        Assert.Equal(1000, topic[TopicConfigs.RetentionMs]);
        Assert.Equal(2, topic[TopicConfigs.MinInSyncReplicas]);
        Assert.Equal(3600_000, topic[TopicConfigs.SegmentMs]);
        Assert.Equal(2097152, topic[TopicConfigs.SegmentBytes]);
    }

    [Fact]
    public void Entries_of_a_topic_setting_come_from_the_nearest_place_first()
    {
        var config = BrokerConfig.Parse(NodeProperties.Combined + "log.retention.hours=2").WithDynamic(
            ConfigOverrides.From([new("log.retention.ms", "30")]),
            ConfigOverrides.From([new("log.retention.ms", "20")]));
        var topic = new TopicConfig(ConfigOverrides.From([new("retention.ms", "10")]), config);

        var entries = topic.EntriesFor(TopicConfigs.RetentionMs).Select(entry =>
            $"{entry.Source} {entry.Key}={entry.Value}");

        Assert.Equal(
            ["DynamicTopic retention.ms=10", "DynamicBroker log.retention.ms=20",
            "DynamicDefaultBroker log.retention.ms=30",
             "StaticBroker log.retention.hours=2", "Default log.retention.hours=168"], entries);
    }

    [Fact]
    public void A_stored_value_that_is_not_allowed_is_passed_over()
    {
        var config = BrokerConfig.Parse(NodeProperties.Combined + "message.max.bytes=5")
            .WithDynamic(ConfigOverrides.From([new("message.max.bytes", "many")]), ConfigOverrides.Empty);

        Assert.Equal(5, config[BrokerConfigs.MessageMaxBytes]);
    }

    [Fact]
    public void All_problems_are_told_at_once_with_key_value_and_what_is_allowed()
    {
        var text = NodeProperties.Combined
            + "log.segment.bytes=10\nauto.create.topics.enable=yes\nlog.retention.hours=0\nplatform.colour=red";

        var error = Assert.Throws<ConfigException>(() => BrokerConfig.Parse(text));

        Assert.Equal(
            """
            auto.create.topics.enable=yes: must be true or false
            log.retention.hours=0: must be a number of at least 1, or -1 for no limit
            log.segment.bytes=10: must be a number of at least 1048576
            platform.colour=red: is not a broker config; docs/reference/configuration.md lists them all
            """, error.Message);
    }

    [Fact]
    public void Settings_that_nobody_knows_are_kept_for_plug_ins_and_reported()
    {
        var warnings = new List<string>();

        var config = BrokerConfig.Parse(NodeProperties.Combined + "num.partitons=3\nretention.ms=5\nmy.plugin.secret=hush", warnings: warnings);

        Assert.Equal("hush", config.Properties["my.plugin.secret"]);
        Assert.Equal(
            ["my.plugin.secret has no effect: it is not a broker config; docs/reference/configuration.md lists them all",
             "num.partitons has no effect: it is not a broker config; did you mean num.partitions?",
             "retention.ms has no effect: it is a topic config; to set the broker's default for all topics, use log.retention.ms"],
            warnings);
    }

    [Fact]
    public void Settings_of_Kafka_without_effect_are_kept_and_reported()
    {
        var warnings = new List<string>();

        var config = BrokerConfig.Parse(NodeProperties.Combined + """
            num.network.threads=8
            background.threads=10
            group.share.max.size=200
            zookeeper.connect=zk:2181
            ssl.keymanager.algorithm=Own
            ssl.keystore.location=/k
            listener.name.plaintext.ssl.keystore.location=/k
            listener.name.plaintext.ssl.keymanager.algorithm=Own
            """, warnings: warnings);

        Assert.Equal("zk:2181", config.Properties["zookeeper.connect"]);
        Assert.Equal(
            ["listener.name.plaintext.ssl.keymanager.algorithm has no effect: not supported by this broker",
             "num.network.threads has no effect: connections share one thread per CPU core",
             "ssl.keymanager.algorithm has no effect: not supported by this broker",
             "zookeeper.connect has no effect: metadata is stored in the controller quorum; set process.roles and controller.quorum.voters",
             "these configs have no effect on this broker and can be removed: background.threads"], warnings);
    }

    [Fact]
    public void The_environment_of_the_usual_compose_files_works_unchanged()
    {
        var config = BrokerConfig.Parse(environment:
        [
            new("CLUSTER_ID", "4L6g3nShT-eMCtK--X86sw"), new("PATH", "/bin"), new("KAFKA_HEAP_OPTS", "-Xmx1g"),
            new("KAFKA_NODE_ID", "2"), new("KAFKA_PROCESS_ROLES", "broker,controller"),
            new("KAFKA_CONTROLLER_QUORUM_VOTERS", "1@kafka1:29093,2@kafka2:29093"),
            new("KAFKA_LISTENERS", "PLAINTEXT://kafka2:29092,CONTROLLER://kafka2:29093,PLAINTEXT_HOST://0.0.0.0:9092"),
            new("KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://kafka2:29092,PLAINTEXT_HOST://localhost:9092"),
            new("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT"),
            new("KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER"), new("KAFKA_INTER_BROKER_LISTENER_NAME", "PLAINTEXT"),
            new("KAFKA_AUTO_CREATE_TOPICS_ENABLE", "false"), new("KAFKA_LOG4J_ROOT_LOGLEVEL", "INFO"),
        ]);

        Assert.Equal(2, config.Node.Id);
        Assert.Equal("4L6g3nShT-eMCtK--X86sw", config.Node.ClusterId);
        Assert.Equal(["1@kafka1:29093", "2@kafka2:29093"], config.Node.Voters.Select(voter => voter.ToString()));
        Assert.Equal("PLAINTEXT_HOST://localhost:9092", config.Node.Listeners.Advertised[2].ToString());
        Assert.False(config[BrokerConfigs.AutoCreateTopicsEnable]);
    }

    [Theory]
    [InlineData("", "process.roles: must be set to broker, controller or broker,controller")]
    [InlineData("process.roles=broker", "node.id: must be set to the id of this node, at least 0")]
    public void A_node_needs_roles_and_a_number(string properties, string expected)
    {
        var error = Assert.Throws<ConfigException>(() => BrokerConfig.Parse(properties));

        Assert.Contains(expected, error.Message);
    }
}
