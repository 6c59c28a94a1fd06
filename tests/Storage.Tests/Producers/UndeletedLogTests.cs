using System.Text;
using Platform.Protocol.Records;
using Platform.Storage.Manager;
using Platform.Storage.Producers;

namespace Platform.Storage.Tests.Producers;

/// <summary>An idempotent producer wrote the sequence numbers 0 to 6 in leader epoch 0. The topic was then undeleted with epoch 1.</summary>
public sealed class UndeletedLogTests : IDisposable
{
    private const ErrorCode Accepted = ErrorCode.None;
    private const ErrorCode Retry = ErrorCode.NotLeaderOrFollower;
    private const ErrorCode OutOfOrder = ErrorCode.OutOfOrderSequenceNumber;
    private const int Written = 7;

    private readonly LogManager _manager;
    private readonly UnifiedLog _log;

    public UndeletedLogTests()
    {
        var files = new MemoryFileSystem();
        new MetaProperties("cluster", 1, new Uuid(0, 1)).Write(files, "/data");
        _manager = new LogManager(files, new LogManagerOptions { LogDirectories = ["/data"], NodeId = 1 });
        _manager.LoadLogs(nowMs: 0);
        _log = _manager.GetOrCreate(new TopicIdPartition(Uuid.Zero, new TopicPartition("t", 0)), LogConfig.Default);
        for (var sequence = 0; sequence < Written; sequence++)
            _log.AppendAsLeader(TestBatches.Idempotent(7, 0, sequence), 0, AppendOrigin.Client, nowMs: 1);
        _log.AssignLeaderEpoch(1, Written);
        _log.ExpectSequenceGaps(undeleteEpoch: 1, renameEpoch: 0);
    }

    [Fact]
    public void The_next_batch_is_accepted_at_once() => Assert.Equal([Accepted], Send(7));

    [Fact]
    public void A_gap_is_accepted_once_when_the_earliest_batch_is_retried()
    {
        Assert.Equal([Retry, Retry, Retry, Retry, Accepted, Accepted, Accepted], Send(21, 22, 20, 21, 20, 21, 22));
        Assert.Equal([OutOfOrder, OutOfOrder], Send(30, 30));
    }

    [Fact]
    public void A_batch_that_the_producer_has_given_up_blocks_later_ones_for_a_limited_time()
    {
        Send(20);

        var later = Enumerable.Range(0, 2).Select(_ => Append(21, nowMs: 1 + RefusedBatches.LifetimeMs)).ToList();

        Assert.Equal([Retry, Accepted], later);
    }

    [Fact]
    public void A_batch_from_before_the_deletion_is_never_appended_again()
    {
        Assert.Equal([Accepted, Accepted, OutOfOrder, OutOfOrder], Send(6, 5, 0, 0));
        Assert.Equal(Written, _log.LogEndOffset);
    }

    [Theory]
    [InlineData(TimestampType.CreateTime, CompressionType.None)]
    [InlineData(TimestampType.LogAppendTime, CompressionType.Zstd)]
    public void A_restarted_sequence_is_rejected_and_a_retry_is_acknowledged(TimestampType type, CompressionType codec)
    {
        _log.Config = LogConfig.Default with { TimestampType = type, CompressionType = codec };
        Assert.Equal(Accepted, SendFirstBatch("old", timestamp: 1000, nowMs: 1));
        _log.AssignLeaderEpoch(2, _log.LogEndOffset);
        _log.ExpectSequenceGaps(undeleteEpoch: 2, renameEpoch: 0);

        Assert.Equal(OutOfOrder, SendFirstBatch("new", timestamp: 1000, nowMs: 2));
        Assert.Equal(OutOfOrder, SendFirstBatch("old", timestamp: 1001, nowMs: 2));
        Assert.Equal(Accepted, SendFirstBatch("old", timestamp: 1000, nowMs: 2));
        Assert.Equal(Written + 1, _log.LogEndOffset);

        ErrorCode SendFirstBatch(string value, long timestamp, long nowMs)
        {
            using var batch = new RecordBatchBuilder { ProducerId = 8, ProducerEpoch = 0, BaseSequence = 0 };
            batch.Append(timestamp, null, Encoding.UTF8.GetBytes(value));
            return _log.AppendAsLeader(batch.Build(), _log.LatestEpoch, AppendOrigin.Client, nowMs).Error;
        }
    }

    [Fact]
    public void Under_a_new_name_the_same_sequence_numbers_are_new_records()
    {
        _log.ExpectSequenceGaps(undeleteEpoch: 1, renameEpoch: 1);

        Assert.Equal([Retry, Accepted, Accepted, Accepted, Accepted], Send(3, 3, 4, 5, 5));
        Assert.Equal(Written + 3, _log.LogEndOffset);
    }

    [Fact]
    public void An_unknown_producer_must_retry_its_first_batch_unless_it_starts_at_sequence_zero()
    {
        Assert.Equal([Retry, Accepted, Accepted], [AppendAs(producerId: 8, sequence: 40), AppendAs(8, 40), AppendAs(9, 0)]);

        ErrorCode AppendAs(long producerId, int sequence) =>
            _log.AppendAsLeader(TestBatches.Idempotent(producerId, 0, sequence), 1, AppendOrigin.Client, nowMs: 1).Error;
    }

    public void Dispose() => _manager.Dispose();

    private List<ErrorCode> Send(params int[] sequences) => [.. sequences.Select(sequence => Append(sequence, nowMs: 1))];

    private ErrorCode Append(int sequence, long nowMs) => _log.AppendAsLeader(TestBatches.Idempotent(7, 0, sequence), 1, AppendOrigin.Client, nowMs).Error;
}
