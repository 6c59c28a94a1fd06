namespace Platform.ConnectPlugins;

/// <summary>Each task produces the numbers from 1 to <c>count</c>. A Java connector with the same name, records and offsets runs in
/// Apache Kafka's worker, so that tests and benchmarks can compare the two workers.</summary>
[Plugin("oracle.CounterSource", Version = "1", TaskClass = "oracle.CounterSource$Counting")]
public sealed class CounterSource : SourceConnector
{
    private const string Lane = "lane";
    private const int RecordsPerPoll = 10;

    private static readonly ConfigKey<string> Topic = ConfigKey.String("topic", "The topic for the numbers.");
    private static readonly ConfigKey<long> Count = ConfigKey.Int64("count", "The last number.", 10, min: 0);
    private static readonly ConfigKey<long> FailAt = ConfigKey.Int64("fail.at", "The number at which a task fails.", -1);
    private static readonly ConfigKey<string?> Password = ConfigKey.Password("password", "The failure at fail.at quotes it.");
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly Schema Row = Schema.Struct("Count", new(Lane, Schema.String), new("n", Schema.Int64));

    public override ValueTask<IReadOnlyList<Config>> DivideAsync(
        PluginContext context, int maxTasks, CancellationToken cancellation)
    {
        // The Java connector has no such config, so it is not declared.
        var lanes = int.TryParse(context.Config.Values.GetValueOrDefault("lanes"), out var wanted) ? wanted : maxTasks;
        return new([.. Enumerable.Range(0, lanes).Select(lane => new Config((Lane, $"{lane}")))]);
    }

    public override bool SupportsExactlyOnce(Config config) => true;

    public override SourceTask CreateTask(SourceTaskContext context) => new Counting(context, context.Config.Values[Lane]);

    private sealed class Counting(SourceTaskContext context, string lane) : SourceTask
    {
        private readonly OffsetMap _partition = new((Lane, lane));
        private readonly string _topic = context.Config.Get(Topic);
        private readonly long _count = context.Config.Get(Count);
        private readonly long _failAt = context.Config.Get(FailAt);

        // Like "lanes", this config is not declared.
        private readonly int? _topicPartition =
            int.TryParse(context.Config.Values.GetValueOrDefault("partition"), out var partition) ? partition : null;

        private long _last;

        public override async ValueTask StartAsync(CancellationToken cancellation) =>
            _last = (await context.ReadOffsetsAsync(cancellation)).GetValueOrDefault(_partition)?["n"].AsInt64() ?? 0;

        public override async ValueTask<IReadOnlyList<SourceRecord>> PollAsync(CancellationToken cancellation)
        {
            await Task.Delay(PollInterval, context.Plugin.Time, cancellation);
            var records = new List<SourceRecord>(RecordsPerPoll);
            while (_last < _count && records.Count < RecordsPerPoll)
            {
                if (++_last == _failAt)
                    throw new InvalidOperationException($"asked to fail at {_failAt} {context.Config.Get(Password)}".TrimEnd());
                records.Add(new SourceRecord
                {
                    Topic = _topic,
                    Partition = _topicPartition,
                    Key = new(Schema.String, lane),
                    Value = new(Row, Row.NewStruct(lane, _last)),
                    SourcePartition = _partition,
                    SourceOffset = new(("n", _last)),
                });
            }
            return records;
        }
    }
}
