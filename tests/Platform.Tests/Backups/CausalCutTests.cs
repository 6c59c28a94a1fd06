using Platform.Backup.Creating;
using Platform.Backup.Format;
using Platform.Backup.Restoring;
using Platform.Client.Admin;
using Platform.Protocol;
using Platform.Protocol.Records;

namespace Platform.Tests.Backups;

/// <summary>Applications write to simulated logs between any two partitions of a reading.</summary>
public sealed class CausalCutTests
{
    private const string First = "first-task-positions-changelog";
    private const string Second = "second-task-positions-changelog";
    private const string ConnectOffsets = "connect-offsets";
    private const int Seeds = 3_000;

    private readonly Dictionary<string, List<RecordBatch>> _logs = [];
    private readonly List<string> _missing = [];

    [Fact]
    public async Task Chained_exactly_once_queries_are_restored_with_the_input_and_the_output_of_their_positions()
    {
        Step[] steps =
        [
            .. Transaction(1, "input", ConnectOffsets),
            .. Transaction(2, "middle", First),
            .. Transaction(3, "output", Second),
        ];

        await ForEachInterleavingAsync(steps, restored =>
        {
            Assert.Equal(restored["input"], restored[ConnectOffsets]);
            Assert.Equal(restored["middle"], restored[First]);
            Assert.Equal(restored["output"], restored[Second]);
            Assert.InRange(restored[First], restored[Second], restored["input"]);
        });
    }

    [Fact]
    public async Task Progress_without_a_transaction_is_restored_with_the_records_that_it_covers()
    {
        Step[] steps = [new("input"), new(ConnectOffsets), .. Transaction(1, "middle"), new("output"), new(First)];

        await ForEachInterleavingAsync(steps, restored =>
        {
            Assert.InRange(restored[ConnectOffsets], 0, restored["input"]);
            Assert.InRange(restored[First], 0, Math.Min(restored["middle"], restored["output"]));
        });
    }

    [Fact]
    public Task A_record_is_restored_with_its_schema() => ForEachInterleavingAsync(
        [new("_schemas"), new("input")], restored => Assert.InRange(restored["input"], 0, restored["_schemas"]));

    [Fact]
    public async Task One_query_that_commits_during_every_reading_does_not_prevent_a_backup()
    {
        await CutAsync([First, Second], new Random(0), () => Append(new(First), epoch: 0));

        Assert.Empty(_missing);
    }

    [Fact]
    public async Task Two_queries_that_commit_during_every_reading_make_the_backup_incomplete()
    {
        await CutAsync([First, Second], new Random(0), () =>
        {
            Append(new(First), epoch: 0);
            Append(new(Second), epoch: 0);
        });

        Assert.Contains("queries commit faster than their offsets can be read", Assert.Single(_missing));
    }

    private static IEnumerable<Step> Transaction(long producerId, params string[] topics) =>
    [
        .. topics.Select(topic => new Step(topic, producerId)),
        .. topics.Select(topic => new Step(topic, producerId, IsMarker: true)),
    ];

    // Repeats the steps in their order, in random bursts. The check gets the number of restored records by topic.
    private async Task ForEachInterleavingAsync(Step[] steps, Action<Dictionary<string, int>> check)
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var random = new Random(seed);
            var done = 0;
            void Advance(int count)
            {
                for (var end = done + count; done < end; done++)
                    Append(steps[done % steps.Length], (short)(done / steps.Length));
            }
            var scans = await CutAsync([.. steps.Select(step => step.Topic).Distinct()], random,
                () => Advance(done == 0 ? steps.Length : random.Next(4) == 0 ? random.Next(2 * steps.Length) : 0));

            var committed = new CommittedRecords(scans.Values);
            var restored = scans.ToDictionary(
                scan => scan.Key, scan => _logs[scan.Key].Count(batch => committed.Includes(scan.Value, batch.Header)));
            Assert.Empty(_missing);
            Assert.DoesNotContain(0, restored.Values);
            check(restored);
        }
    }

    private async Task<Dictionary<string, PartitionScan>> CutAsync(string[] names, Random random, Action beforeRead)
    {
        var topics = names.Select(TopicOf).ToList();
        foreach (var name in names)
            _logs[name] = [];
        Task<Dictionary<TopicPartition, long>> ReadEndsAsync(Func<SourceTopic, bool> selects)
        {
            var ends = new Dictionary<TopicPartition, long>();
            foreach (var topic in topics.Where(selects).OrderBy(_ => random.Next()))
            {
                beforeRead();
                ends[new(topic.Name, 0)] = _logs[topic.Name].Count;
            }
            return Task.FromResult(ends);
        }
        var starts = names.ToDictionary(name => new TopicPartition(name, 0), _ => 0L);
        var reader = new CutReader(ReadEndsAsync, () => Task.CompletedTask, _missing);
        var ranges = await reader.ReadAsync(topics, starts, "_schemas");
        return ranges.ToDictionary(range => range.Key.Topic, range => Scan(_logs[range.Key.Topic], range.Value));
    }

    private static PartitionScan Scan(List<RecordBatch> log, PartitionRange range)
    {
        var entry = new PartitionEntry(0, range.CommitOffset, range.EndOffset, 0, 0, []);
        var scan = new PartitionScan(entry with { ProgressOffset = range.ProgressOffset }, untilMs: null);
        log[..(int)range.EndOffset].ForEach(scan.Add);
        return scan;
    }

    private static SourceTopic TopicOf(string name) =>
        new(name, Uuid.Zero, 1, 1, [ConfigOf("cleanup.policy", "compact"), ConfigOf("delete.retention.ms", "1000")]);

    private static ConfigEntry ConfigOf(string name, string value) =>
        new(name, value, Client.Admin.ConfigSource.DynamicTopic, false, false, 0, null, []);

    private void Append(Step step, short epoch)
    {
        using var builder = new RecordBatchBuilder
        {
            BaseOffset = _logs[step.Topic].Count,
            ProducerId = step.ProducerId,
            ProducerEpoch = (short)(step.IsMarker ? epoch + 1 : epoch),
            IsTransactional = step.ProducerId >= 0,
            IsControl = step.IsMarker,
        };
        builder.Append(0, ControlRecord.KeyOf(ControlRecordType.Commit), new byte[6]);
        _logs[step.Topic].Add(RecordBatch.Parse(builder.Build().ToArray()));
    }

    private sealed record Step(string Topic, long ProducerId = -1, bool IsMarker = false);
}
