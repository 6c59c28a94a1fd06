using Platform.Client.Consuming;
using Platform.Client.Producing;

namespace Platform.Broker.Tests.Auditing;

public sealed class AuditedRequestTests : AuditedCluster
{
    private static readonly TopicPartition Orders0 = new("orders", 0);

    [Fact]
    public async Task An_entry_names_the_principal_the_client_and_the_requested_values()
    {
        var entry = Assert.Single((await ReadAsync()).Entries);

        Assert.Equal(("User:ANONYMOUS", "127.0.0.1", "tool"), (entry.Principal, entry.ClientHost, entry.ClientId));
        Assert.Equal(("create the topic", "orders", "partitions=2, replicas=1"),
            (entry.Operation, entry.Resource, entry.Details));
    }

    [Fact]
    public async Task The_life_of_a_topic_is_recorded_by_its_name_also_where_requests_use_its_id()
    {
        var created = await SendAsync(new CreateTopicsRequest
        {
            Topics = [new() { Name = "logs", NumPartitions = 1, ReplicationFactor = -1 }],
        });
        var id = created.Topics[0].TopicId;
        await SendAsync(
            new CreatePartitionsRequest { Topics = [new() { Name = "logs", Count = 3, Assignments = null }] });
        await SendAsync(new DeleteTopicsRequest { Topics = [new() { TopicId = id }], TimeoutMs = 30_000 });
        await Admin.UndeleteTopicAsync(id, "old");
        await Admin.DeleteTopicsAsync(["old"]).ThrowIfAnyFailed();
        var purged = Assert.Single((await Admin.ListDeletedTopicsAsync()).Topics).Id;
        await Admin.PurgeDeletedTopicAsync(purged);

        Assert.Equal(
        [
            "create the topic | logs | partitions=1, replicas=default | None",
            "add partitions | logs | 3 partitions in total | None",
            "delete the topic | logs |  | None",
            $"undelete the topic | logs | topic id {id} as old | None",
            "delete the topic | old |  | None",
            $"purge the deleted topic | old | topic id {purged} | None",
        ], await SuccessesAsync());
    }

    [Fact]
    public async Task Validation_reads_and_ordinary_traffic_are_not_recorded()
    {
        await Admin.CreateTopicsAsync([new NewTopic("logs", 1, 1)], validateOnly: true).ThrowIfAnyFailed();
        await Admin.DescribeConfigsAsync([ConfigResource.Topic("orders")]);
        await using var producer = Nodes.Producer();
        await producer.SendAsync(new ProducerRecord("orders", new byte[1]) { Partition = 0 });
        await using var consumer = new KafkaConsumer(new ConsumerOptions
        {
            BootstrapServers = Nodes.BootstrapServers,
            GroupId = "billing",
            AutoOffsetReset = AutoOffsetReset.Earliest,
        });
        consumer.Assign([Orders0]);
        await Eventually.TrueAsync(async () => (await consumer.PollAsync(TimeSpan.FromMilliseconds(100))).Count > 0);
        await consumer.CommitAsync();

        Assert.Single(await Admin.ListGroupOffsetsAsync("billing"));
        Assert.Empty(await EntriesAsync());
    }

    [Fact]
    public async Task A_topic_that_a_producer_creates_automatically_is_recorded()
    {
        await SendAsync(new MetadataRequest { Topics = [new() { Name = "typo" }], AllowAutoTopicCreation = true });

        Assert.Equal(["create the topic | typo | created automatically | None"], await EntriesAsync());
    }

    [Fact]
    public async Task Partitions_of_one_topic_share_an_entry_unless_their_outcomes_differ()
    {
        await Admin.DeleteRecordsAsync(
            new Dictionary<TopicPartition, long> { [Orders0] = 0, [new("orders", 1)] = 0 });
        await Admin.DeleteRecordsAsync(
            new Dictionary<TopicPartition, long> { [Orders0] = 0, [new("orders", 1)] = 99 });

        Assert.Equal(
        [
            "delete the records | orders | partition 0 before offset 0; partition 1 before offset 0 | None",
            "delete the records | orders | partition 0 before offset 0 | None",
            "delete the records | orders | partition 1 before offset 99 | OffsetOutOfRange",
        ], (await EntriesAsync()).Where(entry => !entry.EndsWith("NotLeaderOrFollower", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Every_reset_by_a_tool_is_recorded_and_so_is_the_deletion_of_offsets_and_groups()
    {
        await Admin.DescribeGroupAsync("billing");
        await ResetAsync(5);
        await ResetAsync(7);
        await Admin.DeleteGroupOffsetsAsync("billing", [new("orders", 1)]);
        await Admin.DeleteGroupsAsync(["billing"]);

        Assert.Equal(
        [
            "reset the offsets | billing | orders-0 to 5 | None",
            "reset the offsets | billing | orders-0 to 7 | None",
            "delete the offsets | billing | orders-1 | None",
            "delete the group | billing |  | None",
        ], await SuccessesAsync());
    }

    [Fact]
    public async Task A_client_that_keeps_committing_without_a_member_id_is_recorded_once()
    {
        for (var offset = 1; offset <= 3; offset++)
            await ResetAsync(offset);

        Assert.Equal(["reset the offsets | billing | orders-0 to 1 | None"], await SuccessesAsync());
    }

    [Fact]
    public async Task The_markers_of_a_transaction_coordinator_are_not_recorded_but_those_of_a_tool_are()
    {
        var abort = new WriteTxnMarkersRequest
        {
            Markers = [new() { ProducerId = 7, Topics = [new() { Name = "orders", PartitionIndexes = [0] }] }],
        };
        await using var coordinator = new Client.Network.KafkaCluster(
            new ClientOptions { BootstrapServers = Nodes.BootstrapServers, ClientId = "broker-2-transactions" });

        await coordinator.SendAsync(abort, Client.Network.Destination.Node(Broker), default, default);
        await SendAsync(abort);

        var entry = Assert.Single(await EntriesAsync());
        Assert.StartsWith("abort the transaction | orders | partition 0, producer id 7, epoch 0", entry);
    }

    [Fact]
    public async Task The_start_of_a_producer_is_not_recorded_but_its_fencing_by_a_tool_is()
    {
        await using var producer = new Client.Producing.KafkaProducer(
            new() { BootstrapServers = Nodes.BootstrapServers, TransactionalId = "payments" });
        await producer.InitTransactionsAsync();

        await Operations.Admin.TransactionRepair.AbortAsync(Admin, "payments", default);

        Assert.Single(await EntriesAsync(), "fence the producer | payments |  | None");
    }

    [Fact]
    public async Task Acls_and_quotas_are_recorded_with_their_values()
    {
        await Admin.CreateAclsAsync([Allow("User:bob", AclOperation.Read, AclResourceType.Topic, "logs")]);
        await Admin.DeleteAclsAsync([new AclBindingFilter(Principal: "User:bob")]);
        await Admin.AlterClientQuotasAsync(
            new Dictionary<string, string?> { ["user"] = "bob", ["client-id"] = null },
            new Dictionary<string, double?> { ["producer_byte_rate"] = 1024 });

        var entries = await EntriesAsync();

        Assert.Equal("add ACLs | logs | User:bob may Read Topic logs from * | None", entries[0]);
        Assert.EndsWith("deleted: User:bob may Read Topic logs from * | None", entries[1]);
        Assert.Equal("alter the quotas | client-id=<default>, user=bob | producer_byte_rate=1024 | None", entries[2]);
    }

    [Fact]
    public async Task Secrets_are_not_recorded_even_if_the_request_fails()
    {
        await Admin.SetScramPasswordAsync("bob", "hunter2");
        await AlterAsync(ConfigResource.Broker(Broker),
            AlterConfig.Set("listener.name.plaintext.ssl.key.password", "hunter2"),
            AlterConfig.Set("sasl.jass.config", "hunter2"),
            AlterConfig.Set("log.cleaner.threads", "2"));
        await AlterAsync(ConfigResource.Topic("orders"), AlterConfig.Set("my.secret", "hunter2"));

        var entries = string.Join('\n', await EntriesAsync());

        Assert.Contains("set the password | bob | SCRAM-SHA-", entries);
        Assert.Contains("password=[hidden], sasl.jass.config=[hidden], log.cleaner.threads=2", entries);
        Assert.Contains("alter the topic configs | orders | my.secret=[hidden] | InvalidConfig", entries);
        Assert.DoesNotContain("hunter2", entries);
    }

    [Fact]
    public async Task Denied_changes_of_the_cluster_are_recorded()
    {
        await RestrictClusterToAsync(AclOperation.Describe, AclOperation.DescribeConfigs);
        await SendAsync(new UnregisterBrokerRequest { BrokerId = 9 });
        await SendAsync(new UnregisterControllerRequest { ControllerId = 9 });
        await SendAsync(new AddRaftVoterRequest { VoterId = 9 });
        await SendAsync(new RemoveRaftVoterRequest { VoterId = 9 });
        await SendAsync(new UpdateFeaturesRequest { FeatureUpdates = [new() { Feature = "share.version" }] });
        await SendAsync(new ElectLeadersRequest { TopicPartitions = null });
        await SendAsync(new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = "orders", Partitions = [new() { Replicas = [9] }] }],
        });
        await SendAsync(new AlterReplicaLogDirsRequest
        {
            Dirs = [new() { Path = "/data", Topics = [new() { Name = "orders", Partitions = [0] }] }],
        });
        await SendAsync(new CreateAclsRequest { Creations = [new()] });
        await SendAsync(new DeleteAclsRequest { Filters = [new()] });
        await SendAsync(new AlterUserScramCredentialsRequest { Deletions = [new() { Name = "bob" }] });
        await SendAsync(new AlterClientQuotasRequest { Entries = [new() { Entity = [new() { EntityType = "ip" }] }] });

        var denied = (await ReadAsync()).Entries.Where(entry => entry.Outcome != 0).ToList();

        Assert.Equal(
        [
            "unregister the broker", "unregister the controller", "add the voter", "remove the voter",
            "update the feature", "elect the preferred leaders", "start the reassignment", "change the log directory",
            "add ACLs", "delete ACLs", "delete the password", "alter the quotas",
        ], denied.Select(entry => entry.Operation));
        Assert.All(denied, entry => Assert.Equal(ErrorCode.ClusterAuthorizationFailed, (ErrorCode)entry.Outcome));
    }

    [Fact]
    public async Task Denied_changes_of_a_group_are_recorded()
    {
        await Admin.CreateAclsAsync([Allow("User:ANONYMOUS", AclOperation.Describe, AclResourceType.Group, "g")]);
        var topicId = (await SendAsync(new MetadataRequest { Topics = [new() { Name = "orders" }] })).Topics[0].TopicId;

        await SendAsync(new OffsetCommitRequest
        {
            GroupId = "g",
            Topics = [new() { Name = "orders", TopicId = topicId, Partitions = [new() { CommittedOffset = 3 }] }],
        });
        await SendAsync(new AlterShareGroupOffsetsRequest
        {
            GroupId = "g",
            Topics = [new() { TopicName = "orders", Partitions = [new() { StartOffset = 4 }] }],
        });
        await SendAsync(
            new DeleteShareGroupOffsetsRequest { GroupId = "g", Topics = [new() { TopicName = "orders" }] });
        await SendAsync(new DeleteGroupsRequest { GroupsNames = ["g"] });

        Assert.Equal(
        [
            "reset the offsets | g | orders-0 to 3 | GroupAuthorizationFailed",
            "reset the offsets | g | orders-0 to 4 | GroupAuthorizationFailed",
            "delete the offsets | g | orders | GroupAuthorizationFailed",
            "delete the group | g |  | GroupAuthorizationFailed",
        ], (await EntriesAsync()).Skip(1));
    }

    [Fact]
    public async Task A_partly_denied_request_has_an_outcome_for_each_topic()
    {
        await RestrictClusterToAsync(AclOperation.Alter);
        await Admin.CreateAclsAsync([Allow("User:ANONYMOUS", AclOperation.Describe, AclResourceType.Topic, "locked")]);

        await Admin.CreateTopicsAsync([new NewTopic("locked", 1, 1), new NewTopic("open", 1, 1)]);

        Assert.Equal(
        [
            "create the topic | open | partitions=1, replicas=1 | None",
            "create the topic | locked | partitions=1, replicas=1 | TopicAuthorizationFailed",
        ], (await EntriesAsync()).TakeLast(2));
    }

    [Fact]
    public async Task A_reader_needs_the_permission_that_describes_the_resource_and_Describe_on_the_cluster()
    {
        await AlterAsync(ConfigResource.Topic("orders"), AlterConfig.Set("retention.ms", "1000"));
        await Admin.CreateAclsAsync([Allow("User:ANONYMOUS", AclOperation.Describe, AclResourceType.Topic, "orders")]);

        var log = await ReadAsync();
        Assert.Equal(["create the topic", "add ACLs"], log.Entries.Select(entry => entry.Operation));
        Assert.Equal(1, log.Unauthorized);

        await RestrictClusterToAsync();
        Assert.True(await ReadAsync() is { ErrorCode: ErrorCode.ClusterAuthorizationFailed, Entries: [] });
    }

    private Task ResetAsync(long offset) => Admin.AlterGroupOffsetsAsync(
        "billing", new Dictionary<TopicPartition, OffsetAndMetadata> { [Orders0] = new(offset) }).ThrowIfAnyFailed();

    // The client retries while the coordinator loads, and each attempt has an entry.
    private async Task<IEnumerable<string>> SuccessesAsync() =>
        (await EntriesAsync()).Where(entry => entry.EndsWith("| None", StringComparison.Ordinal));
}
