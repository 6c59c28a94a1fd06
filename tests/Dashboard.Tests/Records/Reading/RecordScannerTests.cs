using System.Globalization;
using Platform.Dashboard.Records.Filters;
using Platform.Dashboard.Records.Reading;
using Platform.Dashboard.Records.Views;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Tests.Records.Reading;

/// <summary>What a person reads of a topic, and what the page says about it.</summary>
public sealed class RecordScannerTests
{
    private readonly FakeTopic _topic = new(partitions: 2);

    [Fact]
    public async Task Newest_first_takes_the_last_records_of_all_partitions_by_their_time()
    {
        _topic.Append(0, 10, "old").Append(1, 20, "middle").Append(0, 30, "new").Append(1, 40, "newest");

        var first = await _topic.ReadAsync(ScanStart.Newest, maxRecords: 3);
        var second = await _topic.ReadAsync(ScanStart.After(first.Next!), maxRecords: 3);

        Assert.Equal(["newest", "new", "middle"], first.Items);
        Assert.Equal(["old"], second.Items);
        Assert.Null(second.Next);
    }

    [Fact]
    public async Task Records_that_come_later_do_not_move_the_next_page_of_older_ones()
    {
        _topic.Append(0, 10, "a", "b", "c");
        var first = await _topic.ReadAsync(ScanStart.Newest, maxRecords: 2);

        _topic.Append(0, 20, "d", "e").Append(1, 20, "f");

        Assert.Equal(["a"], (await _topic.ReadAsync(ScanStart.After(first.Next!))).Items);
    }

    [Fact]
    public async Task At_the_end_of_the_log_reading_goes_on_with_what_comes_later()
    {
        _topic.Append(0, 10, "a");
        var first = await _topic.ReadAsync(ScanStart.Oldest);

        _topic.Append(1, 20, "b");

        Assert.Equal(ScanEnd.EndOfLog, first.Report.End);
        Assert.Equal(["b"], (await _topic.ReadAsync(ScanStart.After(first.Next!))).Items);
    }

    [Fact]
    public async Task It_begins_at_an_offset_or_at_a_time()
    {
        _topic.Append(0, 10, "a", "b").Append(0, 20, "c").Append(1, 30, "d");

        Assert.Equal(["b", "c"], (await _topic.ReadAsync(ScanStart.At(1))).Items);
        Assert.Equal(["c", "d"], (await _topic.ReadAsync(ScanStart.Since(15))).Items);
        Assert.Empty((await _topic.ReadAsync(ScanStart.Since(99))).Items);
    }

    [Fact]
    public async Task Only_chosen_partitions_are_read()
    {
        _topic.Append(0, 10, "a").Append(1, 20, "b");

        var page = await _topic.ReadAsync(ScanStart.Newest, change: request => request with { Partitions = [1] });

        Assert.Equal(["b"], page.Items);
        Assert.Equal([1], page.Report.Partitions.Select(partition => partition.Partition));
    }

    [Fact]
    public async Task The_page_says_what_was_read_and_why_it_ended()
    {
        _topic.Append(0, 10, "a", "b", "c").Append(1, 20, "d");

        var page = await _topic.ReadAsync(ScanStart.Oldest, maxRecords: 2);

        Assert.Equal(ScanEnd.Full, page.Report.End);
        Assert.Equal(2, page.Report.Found);
        Assert.True(page.Report.Bytes > 0);
        Assert.Equal(new PartitionCoverage(0, From: 0, To: 2, LogStart: 0, LogEnd: 3), page.Report.Partitions[0]);
        Assert.Equal(new PartitionCoverage(1, From: 0, To: 0, LogStart: 0, LogEnd: 1), page.Report.Partitions[1]);
    }

    [Fact]
    public async Task Stopping_a_search_keeps_what_was_found_and_goes_on_from_there()
    {
        for (var i = 0; i < 50; i++)
            _topic.Append(0, i, string.Create(CultureInfo.InvariantCulture, $"{i}"));
        using var stop = new CancellationTokenSource();
        _topic.OnFetch = () =>
        {
            if (_topic.Fetches.Count == 1)
                stop.Cancel();
        };

        var first = await _topic.ReadAsync(ScanStart.Newest, maxRecords: 10, request => request with { Filter = new TextFilter("7") }, stop.Token);
        _topic.OnFetch = static () => { };
        var second = await _topic.ReadAsync(ScanStart.After(first.Next!), change: request => request with { Filter = new TextFilter("7") });

        Assert.Equal(ScanEnd.Cancelled, first.Report.End);
        Assert.Equal(["47", "37", "27", "17", "7"], first.Items.Concat(second.Items));
    }

    [Fact]
    public async Task A_search_ends_when_its_time_is_up()
    {
        _topic.Append(0, 10, "a");
        _topic.OnFetch = static () => SpinWait.SpinUntil(static () => false, 20);

        var page = await _topic.ReadAsync(ScanStart.Oldest, change: request => request with { MaxTime = TimeSpan.FromMilliseconds(1) });

        Assert.Equal(ScanEnd.TimeUp, page.Report.End);
        Assert.Equal(0, page.Report.Partitions[0].To);
    }

    [Fact]
    public async Task A_partition_without_a_leader_is_named_and_does_not_hold_up_the_others()
    {
        _topic.Append(0, 10, "a").Append(1, 20, "b");
        _topic.Leaderless.Add(0);

        var page = await _topic.ReadAsync(ScanStart.Newest);

        Assert.Equal(["b"], page.Items);
        Assert.Equal("the partition is offline", Assert.Single(page.Report.Partitions, partition => partition.Problem is not null).Problem);
    }

    [Fact]
    public async Task A_partition_that_must_not_be_read_says_why()
    {
        _topic.Append(0, 10, "a").Append(1, 20, "b");
        _topic[1].Error = ErrorCode.TopicAuthorizationFailed;

        var page = await _topic.ReadAsync(ScanStart.Newest);

        Assert.Equal(["a"], page.Items);
        Assert.Equal(ErrorCode.TopicAuthorizationFailed.Describe(), page.Report.Partitions[1].Problem);
    }

    [Fact]
    public async Task Records_of_aborted_and_of_open_transactions_are_marked()
    {
        AppendTransactions();

        var page = await _topic.Scanner().ReadAsync(new ScanRequest("orders", ScanStart.Oldest), static record => (record.Offset, record.Transaction));

        Assert.Equal([(0, TransactionMark.Aborted), (2, TransactionMark.None), (3, TransactionMark.Undecided)], page.Items);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Who_wants_committed_records_only_does_not_get_the_others(bool isNewestFirst)
    {
        AppendTransactions();

        var page = await _topic.ReadAsync(isNewestFirst ? ScanStart.Newest : ScanStart.Oldest, change: request => request with { CommittedOnly = true });

        Assert.Equal(["committed"], page.Items);
    }

    private void AppendTransactions()
    {
        AppendOf(producer: 7, "aborted");
        _topic[0].Append(batch =>
        {
            (batch.IsControl, batch.IsTransactional, batch.ProducerId) = (true, true, 7);
            batch.Append(0, [0, 0, 0, 0], [0, 0, 0, 0, 0, 0]);
        });
        _topic[0].Aborted.Add(new FetchResponse.AbortedTransaction { ProducerId = 7, FirstOffset = 0 });
        AppendOf(producer: 8, "committed");
        _topic[0].StableEnd = _topic[0].End;
        AppendOf(producer: 9, "open");
    }

    private void AppendOf(long producer, string value) => _topic[0].Append(batch =>
    {
        (batch.IsTransactional, batch.ProducerId, batch.ProducerEpoch, batch.BaseSequence) = (true, producer, 0, 0);
        batch.Append(0, null, System.Text.Encoding.UTF8.GetBytes(value));
    });
}
