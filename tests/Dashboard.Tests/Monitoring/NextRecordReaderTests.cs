using Platform.Dashboard.Tests.Records;

namespace Platform.Dashboard.Tests.Monitoring;

/// <summary>The oldest unconsumed record is the first one that a consumer would receive from its committed offset.</summary>
public sealed class NextRecordReaderTests
{
    private const long ProducerId = 7;

    private readonly FakeTopic _topic = new(partitions: 1);

    [Fact]
    public async Task The_timestamp_is_that_of_the_record_and_not_of_its_batch()
    {
        _topic[0].Append(batch =>
        {
            batch.Append(1_000, null, "consumed"u8.ToArray());
            batch.Append(2_000, null, "next"u8.ToArray());
            batch.Append(3_000, null, "later"u8.ToArray());
        });

        Assert.Equal(new NextRecord(1, NextRecordKind.Record) { TimestampMs = 2_000, HasKey = false }, await ReadAsync(offset: 1));
    }

    [Fact]
    public async Task A_commit_marker_is_not_a_record()
    {
        AppendTransaction(isCommitted: true);

        Assert.Equal(new NextRecord(2, NextRecordKind.NoRecord), await ReadAsync(offset: 1));
    }

    [Fact]
    public async Task Aborted_records_are_skipped_and_committed_ones_are_not()
    {
        AppendTransaction(isCommitted: false);
        AppendTransaction(isCommitted: true);

        Assert.Equal((2, NextRecordKind.Record), await ReadAsync(offset: 0) is var next ? (next.Offset, next.Kind) : default);
    }

    [Fact]
    public async Task An_aborted_record_is_skipped_although_its_marker_is_not_in_the_response()
    {
        _topic[0].Append(batch =>
        {
            (batch.IsTransactional, batch.ProducerId) = (true, ProducerId);
            batch.Append(1_000, null, new byte[20_000]);
        });
        AppendTransaction(isCommitted: false);
        _topic[0].Aborted.Add(new() { ProducerId = ProducerId, FirstOffset = 0 });

        Assert.Equal(new NextRecord(1, NextRecordKind.NoRecord), await ReadAsync(offset: 0));
    }

    [Fact]
    public async Task A_record_without_a_timestamp_has_no_age()
    {
        _topic.Append(0, timestampMs: -1, "old client");

        Assert.Null((await ReadAsync(offset: 0)).TimestampMs);
    }

    [Theory]
    [InlineData(false, 1_024)]
    [InlineData(true, 16_384)]
    public async Task Later_reads_of_small_batches_are_small_unless_they_need_a_transaction_marker(bool isTransactional, int bytes)
    {
        if (isTransactional)
            AppendTransaction(isCommitted: true);
        else
            _topic.Append(0, 1_000, "small");
        var reader = new NextRecordReader(_topic, new LimitedQuestions(TimeProvider.System));
        LogPosition[] positions = [new(new TopicPartition("orders", 0), 0)];

        var first = await reader.ReadAsync(positions, default);

        Assert.Equal(first, await reader.ReadAsync(positions, default));
        Assert.Equal(bytes, _topic.LastMaxBytes);
    }

    [Fact]
    public async Task A_topic_that_the_dashboard_may_not_read_is_unreadable()
    {
        _topic.Append(0, 1_000, "secret")[0].Error = ErrorCode.TopicAuthorizationFailed;

        Assert.Equal(NextRecordKind.Unreadable, (await ReadAsync(offset: 0)).Kind);
    }

    private void AppendTransaction(bool isCommitted)
    {
        _topic[0].Append(batch =>
        {
            (batch.IsTransactional, batch.ProducerId) = (true, ProducerId);
            batch.Append(1_000, null, "value"u8.ToArray());
        });
        _topic[0].Append(batch =>
        {
            (batch.IsControl, batch.IsTransactional, batch.ProducerId) = (true, true, ProducerId);
            batch.Append(1_000, new byte[] { 0, 0, 0, isCommitted ? (byte)1 : (byte)0 }, new byte[6]);
        });
    }

    private async Task<NextRecord> ReadAsync(long offset)
    {
        var position = new LogPosition(new TopicPartition("orders", 0), offset);
        var reader = new NextRecordReader(_topic, new LimitedQuestions(TimeProvider.System));
        return (await reader.ReadAsync([position], default))[position];
    }
}
