using Platform.Streams.Records;
using Platform.Streams.Runtime;

namespace Platform.Streams.Tests;

/// <summary>A count has reached offset 10 of its input.</summary>
public sealed class StartResolverTests
{
    private static readonly TopicPartition Input = new("in", 0);
    private static readonly RecordFingerprint LastRecord = new(Offset: 9, Hash: 1) { LeaderEpoch = 3 };

    private LogRange _log = new("input", 0, 20);
    private PositionTopic _positions = new("positions", new Uuid(1, 1));
    private RecordFingerprint _compared = LastRecord;
    private FoundRecord? _found;
    private bool _hasPosition = true;
    private long? _copiedOffset;

    [Fact]
    public void After_a_truncation_a_reset_to_the_log_start_is_rejected()
    {
        _log = _log with { End = 7 };

        Assert.Contains("ends at offset 7", FailureOf(reset: 0));
        Assert.Equal(7, Resolve(reset: 7));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Another_record_at_the_position_stops_the_count_until_a_reset(bool isRestored)
    {
        _found = new(LastRecord with { Hash = 2 });
        if (isRestored)
        {
            _log = _log with { TopicId = "restored" };
            _positions = _positions with { Id = new Uuid(2, 2) };
        }

        Assert.Contains("another record at offset 9", FailureOf(reset: null));
        Assert.Contains("another record at offset 9", FailureOf(reset: 0));
        Assert.Equal(7, Resolve(reset: 7));
    }

    [Fact]
    public void A_leader_without_the_epoch_of_a_compacted_record_stops_the_count_until_a_reset()
    {
        _found = new(Fingerprint: null) { IsEpochUnknown = true };

        Assert.Contains("may have been truncated", FailureOf(reset: null));
        Assert.Equal(10, Resolve(reset: 10));
        Assert.Equal(10, Resolve(reset: 0));
    }

    [Fact]
    public void An_input_with_a_new_id_is_continued_only_if_it_has_the_same_record()
    {
        _log = _log with { TopicId = "restored" };
        Assert.Contains("created again", FailureOf(reset: null));

        _found = new(LastRecord);
        Assert.Equal(10, Resolve(reset: null));
    }

    [Fact]
    public void A_compacted_record_keeps_its_leader_epoch()
    {
        _found = new(Fingerprint: null);

        Assert.Equal(10, Resolve(reset: null));
        Assert.Equal(LastRecord, StartOf(reset: null).RecordOf(Input));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_restored_input_without_the_compared_record_stops_the_count_until_a_reset(bool isExpired)
    {
        _found = new(Fingerprint: null) { IsExpired = isExpired };
        _log = new("restored", isExpired ? 10 : 0, 20);
        _positions = _positions with { Id = new Uuid(2, 2) };

        Assert.Contains("may have been truncated", FailureOf(reset: null));
        Assert.Equal(10, Resolve(reset: 10));
    }

    [Fact]
    public void A_restored_input_continues_if_the_running_task_saw_the_compared_record_expire()
    {
        _compared = LastRecord with { Offset = 8, IsExpired = true };
        _found = new(Fingerprint: null) { IsExpired = true };
        _log = new("restored", 10, 20) { LeaderEpoch = 0 };
        _positions = _positions with { Id = new Uuid(2, 2) };

        Assert.Equal(10, Resolve(reset: null));
        Assert.True(StartOf(reset: null).RecordOf(Input)?.IsExpired);
    }

    [Fact]
    public void A_stale_leader_that_has_another_record_at_an_expired_offset_stops_the_count()
    {
        _compared = LastRecord with { IsExpired = true };
        _found = new(LastRecord with { Hash = 2 });

        Assert.Contains("another record at offset 9", FailureOf(reset: null));
    }

    [Fact]
    public void Expired_unread_records_are_the_cause_even_if_the_leader_epoch_is_unknown()
    {
        _found = new(Fingerprint: null) { IsExpired = true, IsEpochUnknown = true };
        _log = _log with { Start = 12 };

        Assert.Contains("Offsets 10 to 11 of in-0 were deleted", FailureOf(reset: null));
    }

    [Fact]
    public void Offsets_that_expired_before_an_upgrade_are_needed_only_if_the_input_has_records()
    {
        _hasPosition = false;
        Assert.Contains("reset-offsets app --topic in --to latest", FailureOf(reset: null));
        Assert.Equal(20, Resolve(reset: 20));

        _log = _log with { Start = 20 };
        Assert.Equal(20, Resolve(reset: null));
    }

    [Theory]
    [InlineData(3, 10)]
    [InlineData(4, 9)]
    public void The_offset_of_a_transaction_marker_is_read_again_after_a_leader_change(int epoch, long expected)
    {
        _compared = LastRecord with { Offset = 8 };
        _found = new(_compared);
        _log = _log with { LeaderEpoch = epoch };

        Assert.Equal(expected, Resolve(reset: null));
        Assert.Equal(15, Resolve(reset: 15));
        Assert.Null(StartOf(reset: 15).RecordOf(Input));
    }

    [Fact]
    public void An_offset_that_a_link_has_lowered_to_the_end_of_its_mirror_is_not_a_reset()
    {
        _copiedOffset = 7;
        Assert.Equal(10, Resolve(reset: null));

        _log = _log with { End = 9 };
        Assert.Contains("ends at offset 9, but offset 10 was reached", FailureOf(reset: null));
    }

    private string FailureOf(long? reset) => Assert.Throws<StreamsException>(() => Resolve(reset)).Message;

    private long Resolve(long? reset) => StartOf(reset).Inputs[Input];

    private TaskStart StartOf(long? reset)
    {
        var topology = new Topology("app");
        topology.Stream<string, string>(Input.Topic).GroupByKey().Count();
        var part = topology.Plan.Subtopologies[0];
        var position = new TaskPosition(sequence: 1, isTransactional: true);
        position.SetInputOffset(Input.Topic, 10);
        position.SetFingerprint(Input.Topic, _compared);
        position.SetId(Input.Topic, "input");
        position.SetId(_positions.Name, new Uuid(1, 1).ToString());
        var logs = new Dictionary<TopicPartition, LogRange>
        {
            [Input] = _log,
            [new(topology.Plan.ChangelogOf(part.StateNames[0]), 0)] = new("changelog", 0, 1),
        };
        var offsets = new Dictionary<TopicPartition, OffsetAndMetadata>();
        if (reset is { } offset)
            offsets[Input] = new(offset);
        else if (_copiedOffset is { } copied)
            offsets[Input] = new(copied, Metadata: position.ToString());
        var texts = new Dictionary<string, string>();
        if (_hasPosition)
            texts[PositionTopic.KeyOf(part, 0)] = position.ToString();
        var facts = new TaskFacts(part, 0, new() { [Input] = part.Sources[0] }, logs, new(offsets, texts), _positions);
        var resolver = new StartResolver(topology.Plan, new(), facts, static _ => { });
        if (_found is { } found)
            resolver.Compare(Input, found);
        return resolver.Resolve();
    }
}
