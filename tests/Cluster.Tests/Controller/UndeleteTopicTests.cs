using Platform.Cluster.Diagnosis;
using Replica = Platform.Protocol.Messages.DescribeDeletedReplicasResponse.Replica;

namespace Platform.Cluster.Tests.Controller;

/// <summary>The topic "orders" has one partition on brokers 1, 2 and 3, and broker 1 leads it.</summary>
public sealed class UndeleteTopicTests
{
    private const long Hour = 3_600_000;
    private const long Producer = 7;
    private readonly TestController _controller = new();
    private readonly Uuid _id;

    public UndeleteTopicTests()
    {
        foreach (var broker in new[] { 1, 2, 3 })
            Start(broker);
        _controller.CreateTopic("orders", [1, 2, 3]);
        _controller.Replay([new ConfigRecord { ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = "orders", Name = "retention.ms", Value = "5" }]);
        _id = _controller.Image.Topics.Find("orders")!.Id;
    }

    [Fact]
    public void A_deleted_topic_is_gone_but_listed_for_an_hour()
    {
        Delete();

        Assert.Null(_controller.Image.Topics.Find("orders"));
        Assert.Empty(_controller.Image.Configurations.OfTopic("orders"));
        var listed = Assert.Single(List().Topics);
        Assert.Equal(("orders", _id, _controller.NowMs + Hour), (listed.Name, listed.TopicId, listed.ExpiresAtMs));

        _controller.NowMs += Hour - 1;
        Assert.Equal(0, _controller.Run(PurgeDeletedTopics.Expired));
        _controller.NowMs++;
        Assert.Equal(1, _controller.Run(PurgeDeletedTopics.Expired));
        Assert.Equal(ErrorCode.UnknownTopicId, Undelete("orders").ErrorCode);
    }

    [Fact]
    public void Under_its_own_name_a_topic_keeps_its_id_leader_and_configs_and_continues_its_epochs()
    {
        Delete();

        var response = Undelete("orders", (1, Log(10)), (2, Log(10)), (3, Log(8)));

        var partition = _controller.Partition("orders", 0);
        Assert.Equal(_id, response.TopicId);
        Assert.Equal((1, 1, 1), (partition.Leader, partition.LeaderEpoch, partition.PartitionEpoch));
        Assert.Equal([1, 2, 3], partition.Isr);
        Assert.Equal("5", _controller.Image.Configurations.OfTopic("orders")["retention.ms"]);
        Assert.Empty(List().Topics);
    }

    [Fact]
    public void Each_deletion_and_undelete_is_an_event_of_its_own()
    {
        var events = new List<ClusterEvent>();
        Action undelete = () => Undelete("orders", (1, Log(10)), (2, Log(10)), (3, Log(10)));

        foreach (var change in new[] { () => Delete(), undelete, () => Delete(), undelete })
        {
            var before = _controller.Image;
            change();
            var delta = MetadataDelta.Between(before, _controller.Image);
            events.AddRange(MetadataExplainer.Explain(delta, _controller.Image, nowMs: 0));
        }

        Assert.Equal("topic orders was undeleted, with 1 partition", events[^1].Text);
        Assert.Equal(4, events.DistinctBy(one => one.Key).Count());
    }

    [Fact]
    public void Under_another_name_a_topic_gets_a_new_id_and_a_retry_succeeds()
    {
        Delete();

        var response = Undelete("old-orders", (1, Log(10)));

        var topic = _controller.Image.Topics.Find("old-orders")!;
        Assert.NotEqual(_id, topic.Id);
        Assert.Equal(_id, topic.OriginalId);
        Assert.Equal("5", _controller.Image.Configurations.OfTopic("old-orders")["retention.ms"]);
        Assert.Equal((ErrorCode.None, response.TopicId), (Undelete("old-orders").ErrorCode, Undelete("old-orders").TopicId));
    }

    [Fact]
    public void A_name_in_use_is_rejected_unless_its_topic_is_replaced_recoverably()
    {
        Delete();
        _controller.CreateTopic("orders", [2]);
        var newId = _controller.Image.Topics.Find("orders")!.Id;

        Assert.Equal(ErrorCode.TopicAlreadyExists, Undelete("orders", (1, Log(10))).ErrorCode);
        Assert.Equal(ErrorCode.None, Undelete(new UndeleteTopicRequest { Name = "orders", Replace = true }, (1, Log(10))).ErrorCode);

        Assert.Equal(_id, _controller.Image.Topics.Find("orders")!.Id);
        Assert.Equal(newId, Assert.Single(List().Topics).TopicId);
    }

    [Theory]
    [InlineData("a/b")]
    [InlineData("__consumer_offsets")]
    public void An_invalid_name_is_rejected(string name)
    {
        Delete();

        Assert.Equal(ErrorCode.InvalidTopicException, Undelete(name, (1, Log(10))).ErrorCode);
    }

    [Fact]
    public void A_leader_that_crashed_or_lost_its_disk_is_not_elected_over_a_complete_replica()
    {
        Delete();

        Undelete("orders", (1, Log(12, isComplete: false)), (2, Log(10)), (3, new Replica { HasLog = false, LastEpoch = -1 }));

        Assert.Equal(2, _controller.Partition("orders", 0).Leader);
        Assert.Equal([2], _controller.Partition("orders", 0).Isr);
    }

    [Fact]
    public void Without_a_complete_replica_all_in_sync_replicas_must_report_and_the_longest_log_wins()
    {
        Delete();

        var early = Undelete("orders", (1, Log(8, isComplete: false)), (2, Log(9, isComplete: false)));
        Undelete("orders", (1, Log(8, isComplete: false)), (2, Log(9, isComplete: false)), (3, Log(10, isComplete: false)));

        Assert.Equal(ErrorCode.EligibleLeadersNotAvailable, early.ErrorCode);
        Assert.Contains("broker 3", early.ErrorMessage);
        Assert.Equal(3, _controller.Partition("orders", 0).Leader);
    }

    [Fact]
    public void A_replica_that_was_out_of_sync_leads_only_by_force()
    {
        _controller.Replay([new PartitionChangeRecord { TopicId = _id, PartitionId = 0, Isr = [1, 2] }]);
        Delete();

        Assert.Equal(ErrorCode.BrokerNotAvailable, Undelete(new UndeleteTopicRequest { Name = "orders", Force = true }).ErrorCode);
        Assert.Equal(ErrorCode.EligibleLeadersNotAvailable, Undelete("orders", (3, Log(4))).ErrorCode);
        Assert.Equal(ErrorCode.None, Undelete(new UndeleteTopicRequest { Name = "orders", Force = true }, (3, Log(4))).ErrorCode);
    }

    [Fact]
    public void A_report_from_before_a_restart_of_the_broker_is_ignored()
    {
        Delete();
        var request = new UndeleteTopicRequest { TopicId = _id, Name = "orders", Reports = [Report(1, Log(10))] };
        Restart(1);

        Assert.Equal(ErrorCode.BrokerNotAvailable, _controller.Run(context => UndeleteTopic.Handle(context, request)).ErrorCode);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_first_transaction_that_ends_after_the_deletion_decides_the_missed_marker(bool isCommitted)
    {
        Delete();
        EndTransaction(isCommitted);
        EndTransaction(!isCommitted);

        Undelete("orders", (1, LogWithOpenTransaction()));

        Assert.Equal([new MissedMarker(0, Producer, 4, isCommitted)], _controller.Image.Topics.Find("orders")!.MissedMarkers);
    }

    [Fact]
    public void A_marker_that_only_the_leader_has_is_also_a_missed_marker()
    {
        Delete();
        EndTransaction(isCommitted: true);

        Undelete("orders", (1, Log(11)), (2, LogWithOpenTransaction()));

        Assert.Single(_controller.Image.Topics.Find("orders")!.MissedMarkers);
    }

    [Fact]
    public void An_ongoing_transaction_stays_open_under_the_old_name_and_blocks_a_new_name()
    {
        Delete();

        Assert.Equal(ErrorCode.ConcurrentTransactions, Undelete("old-orders", (1, LogWithOpenTransaction())).ErrorCode);
        Assert.Equal(ErrorCode.None, Undelete("orders", (1, LogWithOpenTransaction())).ErrorCode);
        Assert.Empty(_controller.Image.Topics.Find("orders")!.MissedMarkers);
    }

    [Fact]
    public void A_snapshot_keeps_deleted_topics_in_records_that_Kafka_skips()
    {
        Delete();
        EndTransaction(isCommitted: true);
        _controller.CreateTopic("orders", [2]);

        var loaded = _controller.ReadSnapshot();

        var (before, after) = (_controller.Image.DeletedTopics.Find(_id)!, loaded.DeletedTopics.Find(_id)!);
        Assert.Equal((before.DeletionOffset, before.DeletedAtMs), (after.DeletionOffset, after.DeletedAtMs));
        Assert.Equal(before.Configs, after.Configs);
        Assert.Equal(before.TransactionResults, after.TransactionResults);
        Assert.Equal([1, 2, 3], after.Topic.Partitions[0].Isr);
        Assert.Empty(loaded.Configurations.OfTopic("orders"));
        Assert.Single(_controller.Image.ToRecords().OfType<TopicRecord>());
        Assert.DoesNotContain(_controller.Image.ToRecords(), record => record is RemoveTopicRecord or DeletedTopicTxnRecord);
    }

    [Fact]
    public void A_quorum_recovery_keeps_deleted_topics_and_advances_their_epochs()
    {
        Delete();
        var recovered = new MetadataDelta(MetadataImage.Empty);

        recovered.Replay(new RecoveredMetadata(_controller.Image, highestEpoch: 1, DateTimeOffset.UnixEpoch).Records());

        Assert.Equal(RecoveredMetadata.EpochGap, recovered.Apply(0, 0).DeletedTopics.Find(_id)!.Topic.Partitions[0].LeaderEpoch);
    }

    [Fact]
    public void A_node_that_catches_up_by_snapshot_sees_deletions_purges_and_missed_markers()
    {
        var live = _controller.Image;
        Delete();
        var deleted = _controller.Image;
        EndTransaction(isCommitted: true);
        Undelete("orders", (1, LogWithOpenTransaction()));

        Assert.Single(MetadataDelta.Between(live, deleted).DeletedTopics.Added);
        Assert.Empty(MetadataDelta.Between(live, deleted).PermanentlyDeleted(new TopicLineage(deleted)));
        Assert.Single(MetadataDelta.Between(live, _controller.Image).Apply(0, 0).Topics.Find(_id)!.MissedMarkers);
        Assert.Single(MetadataDelta.Between(deleted, MetadataImage.Empty).PermanentlyDeleted(new TopicLineage(MetadataImage.Empty)));
    }

    [Theory]
    [InlineData("orders", new int[0])]
    [InlineData("old-orders", new[] { 1 })]
    public void The_topic_records_the_leader_epochs_of_its_undelete_also_for_a_node_that_catches_up_by_snapshot(string name, int[] renameEpochs)
    {
        var live = _controller.Image;
        Delete();

        Undelete(name, (1, Log(10)));

        foreach (var image in new[] { _controller.Image, MetadataDelta.Between(live, _controller.Image).Apply(0, 0) })
        {
            Assert.Equal([1], image.Topics.Find(name)!.UndeleteEpochs);
            Assert.Equal(renameEpochs, image.Topics.Find(name)!.RenameEpochs);
        }
    }

    [Fact]
    public void A_broker_without_undelete_turns_it_off_and_purges_the_deleted_topics()
    {
        Delete();
        _controller.AddBroker(4);
        _controller.CreateTopic("orders", [1]);
        Delete();

        Assert.Empty(List().Topics);
        Assert.StartsWith("broker 4 runs Apache Kafka or an older release", List().DisabledReason);

        _controller.Run(context => UnregisterBroker.Handle(context, new() { BrokerId = 4 }));
        Assert.Null(List().DisabledReason);
    }

    [Fact]
    public void A_voter_of_unknown_version_turns_undelete_off() =>
        Assert.Contains("controller 9", UndeleteSupport.DisabledReason(_controller.Context with { Voters = [9] }));

    [Fact]
    public void A_broker_without_undelete_cannot_join_while_a_tiered_topic_has_a_former_id()
    {
        _controller.Replay(
            [new ConfigRecord { ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = "orders", Name = "remote.storage.enable", Value = "true" }]);
        Delete();
        Undelete("old-orders", (1, Log(10)));

        Assert.Equal(ErrorCode.UnsupportedVersion, _controller.Run(context => RegisterBroker.Handle(context, TestController.Registration(4))).ErrorCode);
    }

    [Fact]
    public void A_permanent_deletion_and_a_duration_of_zero_leave_nothing_to_undelete()
    {
        Delete(isPermanent: true);
        Assert.Empty(List().Topics);

        _controller.CreateTopic("orders", [1]);
        Delete();
        _controller.Replay(
            [new ConfigRecord { ResourceType = (sbyte)ConfigResourceType.Broker, ResourceName = "", Name = "platform.topic.undelete.ms", Value = "0" }]);

        Assert.Equal(1, _controller.Run(PurgeDeletedTopics.Expired));
        Assert.Equal("platform.topic.undelete.ms is 0", List().DisabledReason);
    }

    private void Start(int broker, int incarnation = 1)
    {
        var registration = TestController.Registration(broker, incarnation);
        registration.Features.Add(new() { Name = SupportedFeatures.Undelete, MaxSupportedVersion = 1 });
        Assert.Equal(ErrorCode.None, _controller.Run(context => RegisterBroker.Handle(context, registration)).ErrorCode);
        _controller.Run(context => BrokerHeartbeat.Handle(context, _controller.Heartbeat(broker)));
    }

    private void Restart(int broker)
    {
        _controller.Heartbeats.Remove(broker);
        Start(broker, incarnation: 2);
    }

    private void Delete(bool isPermanent = false) =>
        _controller.Run(context => DeleteTopics.Handle(context, new() { TopicNames = ["orders"], Permanent = isPermanent }));

    private ListDeletedTopicsResponse List() => _controller.Run(context => ListDeletedTopics.Handle(context, new()));

    private void EndTransaction(bool isCommitted) => _controller.Run(context => EndDeletedTopicTxn.Handle(
        context, new() { TopicId = _id, Partitions = [0], ProducerId = Producer, ProducerEpoch = 1, Committed = isCommitted }));

    private UndeleteTopicResponse Undelete(string name, params (int Broker, Replica Log)[] replicas) =>
        Undelete(new UndeleteTopicRequest { Name = name }, replicas);

    private UndeleteTopicResponse Undelete(UndeleteTopicRequest request, params (int Broker, Replica Log)[] replicas)
    {
        request.TopicId = _id;
        request.Reports = [.. replicas.Select(replica => Report(replica.Broker, replica.Log))];
        return _controller.Run(context => UndeleteTopic.Handle(context, request));
    }

    private UndeleteTopicRequest.ReplicaReport Report(int broker, Replica log)
    {
        var response = new DescribeDeletedReplicasResponse
        {
            BrokerId = broker,
            BrokerEpoch = _controller.Image.Cluster.Broker(broker)!.Epoch,
            Topics = [new() { TopicId = _id, DeletionOffset = _controller.Image.DeletedTopics.Find(_id)!.DeletionOffset, Replicas = [log] }],
        };
        using var writer = new ProtocolWriter();
        response.Write(writer, 0);
        return new() { Response = writer.Written.ToArray() };
    }

    private static Replica Log(long endOffset, bool isComplete = true) => new() { HasLog = true, IsComplete = isComplete, LogEndOffset = endOffset };

    private static Replica LogWithOpenTransaction()
    {
        var log = Log(10);
        log.OpenTransactions = [new() { ProducerId = Producer, FirstOffset = 4 }];
        return log;
    }
}
