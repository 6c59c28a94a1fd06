using Platform.Broker.Apis.Data;
using Platform.Broker.Apis.Transactions;
using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Broker.Schemas;
using Platform.Broker.Security;
using Platform.Cluster.Configuration;
using Platform.Cluster.FetchSessions;
using Platform.Cluster.Quotas;
using Platform.Cluster.Replication;
using Platform.Cluster.Schemas;
using Platform.Protocol.Records;
using Platform.Storage;
using Platform.Storage.Directories;
using Platform.Storage.Manager;

namespace Platform.Broker.Tests.Apis.Data;

/// <summary>What one request answers for several partitions of which not all are well. Broker 1 leads them on a disk in memory; broker
/// 2, which is in sync, never fetches.</summary>
public sealed partial class DataHandlersTests : IDisposable
{
    private const string Topic = "orders";
    private const int TimeoutMs = 600_000;
    private const int RecordTimeMs = 1000;
    private static readonly Uuid TopicId = new(1, 1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private readonly MemoryFileSystem _files = new();
    private readonly FakeClock _clock = new();
    private readonly TimingWheel _timers;
    private readonly MetadataCache _metadata = new("cluster", 1);
    private readonly ClientQuotaManager _quotas = new(BrokerConfig.Default, TimeProvider.System);
    private readonly BrokerTopicMetrics _metrics = new();
    private readonly ReplicaManager _replicas;

    public DataHandlersTests()
    {
        _timers = new TimingWheel(_clock);
        _files.CreateDirectory("/data");
        new MetaProperties("cluster", 1, new Uuid(7, 1)).Write(_files, "/data");
        var logs = new LogManager(_files, new LogManagerOptions { LogDirectories = ["/data"], NodeId = 1 });
        logs.LoadLogs(nowMs: 0);
        var rules = new ReplicationRules(MaxLagMs: 30_000, static broker => new BrokerStanding(IsActive: true, broker));
        _replicas = new ReplicaManager(
            logs, _timers, new PartitionContext(1, rules, new Unanswered(), new ReplicaCounters(), _clock));
    }

    public void Dispose() => _timers.Dispose();

    [Fact]
    public async Task The_time_of_a_produce_request_runs_once_for_all_of_its_partitions()
    {
        for (var partition = 0; partition < 3; partition++)
            Lead(partition, isr: [1, 2]);
        var answer = ProduceAsync(partitions: 3);
        Assert.False(answer.IsCompleted);

        _timers.Advance(_timers.NowMs + TimeoutMs);

        var errors = (await answer.WaitAsync(Patience))!.Responses[0].PartitionResponses.ConvertAll(partition => partition.ErrorCode);
        Assert.Equal(Enumerable.Repeat(ErrorCode.RequestTimedOut, 3), errors);
    }

    [Fact]
    public async Task The_timeout_of_a_produce_request_starts_again_when_the_one_before_it_completes()
    {
        Lead(0, isr: [1, 2]);
        var connection = ControllerInMemory.Context(version: 9);
        var requests = Enumerable.Range(0, 3).Select(_ => ProduceAsync(partitions: 1, context: connection)).ToList();

        for (var replicated = 1; replicated <= 2; replicated++)
        {
            _clock.Advance(TimeoutMs * 3 / 4);
            var target = new FetchTarget(Topic, TopicId, Partition: 0, replicated, 0, -1, -1, -1);
            _replicas.Find(target)!.ReadForFollower(target, new(BrokerId: 2, BrokerEpoch: 2), 0, minOneMessage: false);
            Assert.Equal(ErrorCode.None, (await requests[replicated - 1])!.Responses[0].PartitionResponses[0].ErrorCode);
        }

        _clock.Advance(TimeoutMs);
        Assert.Equal(ErrorCode.RequestTimedOut, (await requests[2])!.Responses[0].PartitionResponses[0].ErrorCode);
    }

    [Fact]
    public async Task A_write_whose_place_another_leader_took_at_once_is_not_acknowledged()
    {
        Lead(0);
        var partition = _replicas.Find(new TopicPartition(Topic, 0))!;
        partition.FollowerWatchers.Watch(new Interruption(() => ReplaceLastRecord(partition)));

        var answer = await ProduceAsync(partitions: 1);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, answer!.Responses[0].PartitionResponses[0].ErrorCode);
        Assert.Equal((1, 2), (partition.Log.HighWatermark, partition.LeaderEpoch));
    }

    [Fact]
    public async Task A_write_is_acknowledged_when_the_same_broker_leads_on_in_a_new_epoch()
    {
        Lead(0, isr: [1, 2]);
        var partition = _replicas.Find(new TopicPartition(Topic, 0))!;
        var answer = ProduceAsync(partitions: 1);

        partition.BecomeLeader(leaderEpoch: 1, new ReplicaSet([1], [1], 1, PartitionEpoch: 2));

        Assert.Equal(ErrorCode.None, (await answer.WaitAsync(Patience))!.Responses[0].PartitionResponses[0].ErrorCode);
    }

    [Fact]
    public async Task A_time_in_a_damaged_segment_is_no_error_of_other_partitions()
    {
        Lead(0);
        Lead(1);
        await ProduceAsync(partitions: 2);
        _files.Damage($"/data/{Topic}-0/00000000000000000000.log", RecordBatchHeader.Size);

        var asked = new ListOffsetsRequest
        {
            ReplicaId = -1,
            Topics =
            [
                new()
                {
                    Name = Topic,
                    Partitions = [.. Enumerable.Range(0, 2).Select(index => new ListOffsetsRequest.ListOffsetsPartition
                    {
                        PartitionIndex = index, CurrentLeaderEpoch = -1, Timestamp = RecordTimeMs,
                    })],
                },
            ],
        };
        var found = await new ListOffsetsHandler(_replicas, _metadata).HandleAsync(asked, ControllerInMemory.Context(version: 10));

        Assert.Equal([(ErrorCode.CorruptMessage, -1), (ErrorCode.None, 0)],
            found!.Topics[0].Partitions.Select(partition => (partition.ErrorCode, partition.Offset)));
    }

    // Such as "kafka-transactions find-hanging --broker-id", and those that compare replicas.
    [Fact]
    public async Task Followers_answer_tools_that_look_at_one_broker()
    {
        Lead(0);
        await ProduceAsync(partitions: 1, TestBatches.Idempotent(producerId: 7, epoch: 0, sequence: 0));
        _replicas.Follow(
            new TopicIdPartition(TopicId, new TopicPartition(Topic, 0)), LogConfig.Default, leaderId: 2, leaderEpoch: 1);

        var producers = await new DescribeProducersHandler(_replicas, _metadata).HandleAsync(
            new DescribeProducersRequest { Topics = [new() { Name = Topic, PartitionIndexes = [0] }] },
            ControllerInMemory.Context(version: 0));

        Assert.Equal(7, Assert.Single(producers!.Topics[0].Partitions[0].ActiveProducers).ProducerId);
        Assert.Equal((ErrorCode.None, 1), await LastOffsetAsync(replicaId: -2));
        Assert.Equal((ErrorCode.NotLeaderOrFollower, -1), await LastOffsetAsync(replicaId: -1));
    }

    private async Task<(ErrorCode Error, long Offset)> LastOffsetAsync(int replicaId)
    {
        var partition = new ListOffsetsRequest.ListOffsetsPartition { CurrentLeaderEpoch = -1, Timestamp = -1 };
        var found = await new ListOffsetsHandler(_replicas, _metadata).HandleAsync(
            new ListOffsetsRequest { ReplicaId = replicaId, Topics = [new() { Name = Topic, Partitions = [partition] }] },
            ControllerInMemory.Context(version: 10));
        return (found!.Topics[0].Partitions[0].ErrorCode, found.Topics[0].Partitions[0].Offset);
    }

    [Theory, InlineData(9, ErrorCode.UnsupportedCompressionType), InlineData(10, ErrorCode.None)]
    public async Task Clients_that_do_not_know_zstd_are_told_so(short version, ErrorCode expected)
    {
        Lead(0, LogConfig.Default with { CompressionType = CompressionType.Zstd });
        await ProduceAsync(partitions: 1);

        var fetched = await FetchAsync(version);

        Assert.Equal((expected, expected == ErrorCode.None), (fetched.ErrorCode, fetched.Records.SizeInBytes > 0));
    }

    [Theory, InlineData(5, ErrorCode.NotLeaderOrFollower), InlineData(6, ErrorCode.KafkaStorageError)]
    public async Task Clients_that_do_not_know_broken_disks_are_sent_to_look_for_another_leader(short version, ErrorCode expected)
    {
        Lead(0);
        await ProduceAsync(partitions: 1);
        _files.Fault = static (operation, _) => operation == DiskOperation.Write ? new IOException("EIO") : null;
        await ProduceAsync(partitions: 1);

        Assert.Equal(expected, (await FetchAsync(version)).ErrorCode);
    }

    [Fact]
    public async Task Records_of_a_transaction_are_refused_without_its_id()
    {
        Lead(0);

        var answer = await ProduceAsync(partitions: 1, TestBatches.Transactional(producerId: 7, epoch: 0, sequence: 0));

        Assert.Equal(ErrorCode.TransactionalIdAuthorizationFailed, answer!.Responses[0].PartitionResponses[0].ErrorCode);
    }

    // Broker 2 leads for a moment, has another record at the same offset, and loses the lead again.
    private static void ReplaceLastRecord(Partition partition)
    {
        partition.BecomeFollower(leaderId: 2, leaderEpoch: 1);
        partition.TruncateToLeader(leaderEpoch: 1, epoch: -1, endOffset: 0);
        var other = TestBatches.Of("other");
        RecordBatchHeader.PatchOffsetAndEpoch(other, baseOffset: 0, partitionLeaderEpoch: 1);
        Assert.Equal(ErrorCode.None, partition.AppendAsFollower(other, leaderEpoch: 1, leaderHighWatermark: 1, leaderLogStart: 0).Error);
        partition.BecomeLeader(leaderEpoch: 2, new ReplicaSet([1], [1], 1, PartitionEpoch: 3));
    }

    private void Lead(int partition, LogConfig? config = null, int[]? isr = null) => _replicas.Lead(
        new TopicIdPartition(TopicId, new TopicPartition(Topic, partition)), config ?? LogConfig.Default, leaderEpoch: 0,
        new ReplicaSet(isr ?? [1], isr ?? [1], 1));

    private Task<ProduceResponse?> ProduceAsync(int partitions, byte[]? batch = null, RequestContext? context = null)
    {
        var gate = new ProduceGate(
            new TransactionalProduce(_replicas, verifier: null!, static () => true),
            new SchemaValidation(new RegisteredSchemas(), follower: null!, _metadata, properties: null!, TimeProvider.System));
        var handler = new ProduceHandler(_replicas, gate, _metadata, _metrics, _quotas, static () => true);
        var request = new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = TimeoutMs,
            TopicData =
            [
                new()
                {
                    Name = Topic,
                    PartitionData = [.. Enumerable.Range(0, partitions).Select(index => new ProduceRequest.PartitionProduceData
                    {
                        Index = index, Records = new RecordsData(batch ?? TestBatches.At(RecordTimeMs, "a")),
                    })],
                },
            ],
        };
        return handler.HandleAsync(request, context ?? ControllerInMemory.Context(version: 9)).AsTask();
    }

    private async Task<FetchResponse.PartitionData> FetchAsync(short version)
    {
        var handler = new FetchHandler(_replicas, new FetchSessionCache(1000, static () => 1), _metadata, _metrics, _quotas,
            new FetchAccess(Authorizer.Off, _metadata), maxResponseBytes: 1 << 20);
        var request = new FetchRequest
        {
            ReplicaId = -1,
            MaxBytes = 1 << 20,
            SessionEpoch = -1,
            Topics =
            [
                new()
                {
                    Topic = Topic,
                    Partitions = [new() { Partition = 0, CurrentLeaderEpoch = -1, LastFetchedEpoch = -1, PartitionMaxBytes = 1 << 20 }],
                },
            ],
        };
        var response = await handler.HandleAsync(request, ControllerInMemory.Context(version));
        return response!.Responses[0].Partitions[0];
    }

    /// <summary>Runs between an append and whatever its caller does next: watchers are told when the lock is released.</summary>
    private sealed class Interruption(Action action) : DelayedOperation
    {
        protected override bool IsSatisfied(int place) => true;

        protected override void OnComplete() => action();
    }

    private sealed class Unanswered : IIsrChannel
    {
        public void Submit(TopicIdPartition partition, IsrChange change, Func<IsrAnswer, IsrOutcome> onAnswer)
        {
        }
    }
}
