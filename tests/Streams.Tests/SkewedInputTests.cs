using System.Text;
using Platform.Client.Producing;
using Platform.Streams.Operators;
using Platform.Streams.Records;
using Platform.Streams.State;
using Platform.Streams.Topologies;

namespace Platform.Streams.Tests;

/// <summary>Interleaved in-order sequences give the results of one sorted sequence, despite evictions.</summary>
public sealed class SkewedInputTests
{
    private const int Seeds = 45;
    private const long LastTime = 1_000_000_000_000;

    /// <summary>The times that a history stores even after all its rows have expired.</summary>
    private const int BookkeepingEntries = 4;

    [Theory]
    [InlineData("session", true)]
    [InlineData("sliding", true)]
    [InlineData("hopping", true)]
    [InlineData("join", true)]
    [InlineData("session", false)]
    [InlineData("sliding", false)]
    [InlineData("hopping", false)]
    [InlineData("join", false)]
    public void Skew_does_not_change_final_results(string kind, bool isHeld)
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var random = new Random(seed);
            var unit = new[] { 1L, 300, 600_000 }[seed % 3];
            var inputs = Enumerable.Range(0, 150).Select(index => new Input(
                kind == "join" && random.Next(2) == 0 ? "right" : "left", $"k{random.Next(3)}", $"{index}",
                unit * random.Next(400))).OrderBy(static input => input.Time).ToList();
            var grace = isHeld ? random.Next(2) * unit : 400 * unit;
            var topology = Build(kind, unit * random.Next(1, 12), grace);
            var sorted = new Run(topology, isHeld: false);
            inputs.ForEach(sorted.Write);
            var skewed = new Run(topology, isHeld);
            var queues = inputs.GroupBy(_ => random.Next(3)).Select(static part => new Queue<Input>(part)).ToList();
            while (queues.Count > 0)
            {
                var queue = queues[random.Next(5) > 0 ? 0 : random.Next(queues.Count)];
                skewed.Write(queue.Dequeue());
                queues.RemoveAll(static rest => rest.Count == 0);
                if (queues.Count > 0 && random.Next(10) == 0)
                    skewed.Advance(queues.Min(static rest => rest.Peek().Time));
                if (random.Next(6) == 0)
                    skewed.Commit(random.Next(4));
            }
            Assert.Equal($"seed {seed}: {sorted.Finish()}", $"seed {seed}: {skewed.Finish()}");
        }
    }

    [Fact]
    public void A_stream_that_lags_behind_its_table_finds_the_rows_of_its_time()
    {
        var topology = Lookup();
        for (var seed = 0; seed < Seeds; seed++)
        {
            var random = new Random(seed);
            Input Next(string topic, int index) => new(topic, $"k{random.Next(3)}", $"{index}", 1 + random.Next(400));
            var rows = Enumerable.Range(0, 3).Select(static key => new Input("right", $"k{key}", "first", 0))
                .Concat(Enumerable.Range(0, 100).Select(index => Next("right", index)))
                .OrderBy(static row => row.Time).ToList();
            var records = Enumerable.Range(0, 100).Select(index => Next("left", index)).ToList();
            var sorted = new Run(topology, isHeld: false);
            rows.Concat(records).OrderBy(static input => input.Time).ToList().ForEach(sorted.Write);
            var skewed = new Run(topology, isHeld: true);
            var table = new Queue<Input>(rows);
            var backlog = records.OrderBy(record => record.Time + random.Next(100)).ToList();
            for (; backlog.Count > 0; backlog.RemoveAt(0))
            {
                while (table.TryPeek(out var row) && (row.Time <= backlog[0].Time || random.Next(3) > 0))
                    skewed.Write(table.Dequeue());
                if (random.Next(10) == 0)
                    skewed.Advance(backlog.Min(static record => record.Time));
                if (random.Next(6) == 0)
                    skewed.Commit(random.Next(4));
                skewed.Write(backlog[0]);
            }
            table.ToList().ForEach(skewed.Write);
            Assert.Equal($"seed {seed}: {sorted.Finish()}", $"seed {seed}: {skewed.Finish()}");
            Assert.InRange(skewed.StoredEntries - sorted.StoredEntries, 0, BookkeepingEntries);
        }
    }

    [Fact]
    public void A_row_with_a_timestamp_in_the_future_does_not_expire_the_history_of_other_rows()
    {
        var run = new Run(Lookup(), isHeld: true);
        run.Environment.Now = 100;
        run.Write(new("right", "ahead", "first", 0));
        run.Write(new("right", "ahead", "second", TimeSpan.MillisecondsPerHour));
        run.Advance(LastTime);

        run.Environment.Now = 400;
        run.Write(new("right", "key", "old", 200));
        run.Write(new("right", "key", "new", 300));
        run.Write(new("left", "key", "record", 250));

        Assert.Contains(Convert.ToHexString("record+old"u8), run.Finish());
    }

    private static Topology Lookup()
    {
        var topology = new Topology("skew");
        topology.Stream<string, string>("left").Repartition(partitions: 1)
            .LeftJoin(topology.Table<string, string>("right"), static (record, row) => $"{record}+{row}").To("out");
        return topology;
    }

    private static Topology Build(string kind, long sizeMs, long graceMs)
    {
        var size = TimeSpan.FromMilliseconds(sizeMs);
        var grace = TimeSpan.FromMilliseconds(graceMs);
        var topology = new Topology("skew");
        var left = topology.Stream<string, string>("left").Repartition(partitions: 1);
        if (kind == "join")
        {
            var right = topology.Stream<string, string>("right");
            left.OuterJoin(right, JoinWindows.Within(size, grace), static (a, b) => $"{a}+{b}").To("out");
            return topology;
        }
        var groups = left.GroupByKey();
        var counts = kind switch
        {
            "session" => groups.Session(size, grace).EmitFinal().Count(),
            "sliding" => groups.Sliding(size, grace).EmitFinal().Count(),
            _ => groups.Hopping(2 * size, size, grace).EmitFinal().Count(),
        };
        counts.ToStream().SelectKey(static (window, count) => $"{window.Key}@{window.Start}-{window.End}={count}")
            .To("out");
        return topology;
    }

    private sealed record Input(string Topic, string Key, string Value, long Time);

    private sealed class Run
    {
        private readonly Dictionary<string, MemoryByteStore> _stores = [];
        private readonly List<ProducerRecord> _output = [];
        private readonly ProcessingCounters _counters = new();
        private readonly Topology _topology;
        private readonly bool _isHeld;
        private LocalTopology _task;
        private long _offset;

        public Run(Topology topology, bool isHeld)
        {
            _topology = topology;
            _isHeld = isHeld;
            _task = Start();
        }

        public TaskEnvironment Environment => _task.Graphs.First().Environment;

        public int StoredEntries => _stores.Values.Sum(static store => store.Scan([], [byte.MaxValue]).Count());

        public void Write(Input input) => _task.Process(new RawRecord(new TopicPartition(input.Topic, 0), _offset++,
            input.Time, Encoding.UTF8.GetBytes(input.Key), Encoding.UTF8.GetBytes(input.Value), default));

        public void Advance(long watermark)
        {
            foreach (var clock in _task.Graphs.SelectMany(static graph => graph.Clocks.Values))
            {
                clock.Watermark = watermark;
                while (clock.CanAdvance)
                    clock.AdvanceOneStep();
            }
            _task.Settle();
        }

        // The actions are: keep the caches, evict unused keys, evict all keys, and restart.
        public void Commit(int action)
        {
            _task.Commit();
            if (action == 3)
                _task = Start();
            if (action is not (1 or 2))
                return;
            foreach (var state in _task.Graphs.SelectMany(static graph => graph.States))
                state.Evict(all: action == 2);
        }

        public string Finish()
        {
            Write(new("left", "last", "last", LastTime));
            Advance(LastTime);
            _task.Commit();
            Assert.NotEmpty(_output);
            var rows = _output.Select(static row => $"{Encoding.UTF8.GetString(row.Key!.Value.Span)}"
                + $":{Convert.ToHexString(row.Value!.Value.Span)}:{row.Timestamp}");
            return $"{_counters.Late} late, {string.Join(' ', rows.Order(StringComparer.Ordinal))}";
        }

        private LocalTopology Start()
        {
            var environment = new TaskEnvironment
            {
                OpenGlobalStore = StoreOf,
                Counters = _counters,
                Now = LastTime,
                Flow = _isHeld ? new Dataflow(new(_topology.Plan, false, 0), UpstreamApps.None) : null,
            };
            return new(_topology.Plan, environment, StoreOf, _output.Add);
        }

        private MemoryByteStore StoreOf(string name) =>
            _stores.TryGetValue(name, out var store) ? store : _stores[name] = new MemoryByteStore();
    }
}
