using System.Text.Json;

namespace Platform.Streams.Tests.Oracle;

/// <summary>A result. <paramref name="Step"/> is the index of the input that caused it.</summary>
internal sealed record Result(int Step, string? Key, string? Value, long Time, long? Start = null, long? End = null);

internal sealed record Input(string Side, string? Key, string? Value, long Time);

/// <summary>One operation with its input. The files hold the results that Kafka Streams 4.4 produced without a cache.</summary>
internal sealed record Scenario(string Name, string Operation)
{
    public const string Output = "out";

    public string Kind { get; init; } = "inner";

    public string Emit { get; init; } = "changes";

    public long Size { get; init; }

    public long Advance { get; init; }

    public long Gap { get; init; }

    public long Grace { get; init; }

    public long Before { get; init; }

    public long After { get; init; }

    public long? Retention { get; init; }

    public JsonElement[][] Inputs { get; init; } = [];

    public JsonElement[][] Outputs { get; init; } = [];

    public static IReadOnlyDictionary<string, Scenario> Recorded { get; } = ((string[])["answers.jsonl", "examples.jsonl"])
        .SelectMany(static file => File.ReadLines(Path.Combine(Repository.Root, "tests", "Streams.Tests", "Oracle", file)))
        .Select(static line => JsonSerializer.Deserialize<Scenario>(line, JsonSerializerOptions.Web)!)
        .ToDictionary(static scenario => scenario.Name);

    public bool IsTable => Operation is not ("stream-stream" or "stream-table");

    public List<Input> ReadInputs() =>
        [.. Inputs.Select(static input => new Input(input[0].GetString()!, input[1].GetString(), input[2].GetString(), input[3].GetInt64()))];

    public List<Result> ReadOutputs() =>
    [
        .. Outputs.Select(static output => new Result(output[0].GetInt32(), output[1].GetString(), output[2].GetString(), output[3].GetInt64(),
            output.Length > 4 ? output[4].GetInt64() : null, output.Length > 4 ? output[5].GetInt64() : null)),
    ];

    public static IEnumerable<Result> ReadResults(TopologyTestDriver driver, int step) => driver.Read<Result, string>(Output)
        .Select(record => record.Key with { Step = step, Value = record.Value, Time = record.Timestamp });

    /// <summary>The rows of a table after all its updates.</summary>
    public static List<string> FinalRows(IEnumerable<Result> results) =>
    [
        .. results.GroupBy(static result => (result.Key, result.Start, result.End)).Select(static updates => updates.Last())
            .Where(static row => row.Value is not null).Select(static row => $"{row.Key}|{row.Start}|{row.End}|{row.Value}").Order(StringComparer.Ordinal),
    ];

    public List<Result> Run(IEnumerable<Input> inputs)
    {
        var driver = new TopologyTestDriver(Build());
        var results = new List<Result>();
        foreach (var (step, input) in inputs.Index())
        {
            driver.Write(input.Side, input.Key, input.Value, input.Time);
            results.AddRange(ReadResults(driver, step));
        }
        return results;
    }

    public Topology Build()
    {
        var topology = new Topology("scenario");
        if (Operation is "tumbling" or "hopping" or "sliding" or "session")
        {
            Aggregate(topology.Stream<string, string>("L").GroupByKey()).Select(static total => total.ToString()).ToStream()
                .SelectKey(static (key, _) => new Result(0, key.Key, null, 0, key.Start, key.End)).To(Output);
            return topology;
        }
        Join(topology).SelectKey(static (key, _) => new Result(0, key, null, 0)).To(Output);
        return topology;
    }

    private static TimeSpan Ms(long milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private static string? Pair(string? left, string? right) => $"{left ?? "null"}+{right ?? "null"}";

    private static string? ForeignKeyOf(string value) => value[0] == '-' ? null : value[..1];

    private KTable<Windowed<string>, Total> Aggregate(KGroupedStream<string, string> grouped)
    {
        var windowed = Operation switch
        {
            "tumbling" => grouped.Tumbling(Ms(Size), Ms(Grace)),
            "hopping" => grouped.Hopping(Ms(Size), Ms(Advance), Ms(Grace)),
            "sliding" => grouped.Sliding(Ms(Size), Ms(Grace)),
            _ => grouped.Session(Ms(Gap), Ms(Grace)),
        };
        windowed = Retention is { } retention ? windowed.WithRetention(Ms(retention)) : windowed;
        return (Emit == "final" ? windowed.EmitFinal() : windowed).Aggregate(
            static () => new Total(0, 0), static (total, value) => total.Add(1, long.Parse(value)), static (left, right) => left.Add(right.Count, right.Sum));
    }

    private KStream<string, string?> Join(Topology topology)
    {
        var window = new JoinWindows(Ms(Before), Ms(After), Ms(Grace));
        KStream<string, string> Stream(string topic) => topology.Stream<string, string>(topic);
        KTable<string, string> Table(string topic) => topology.Table<string, string>(topic);

        return (Operation, Kind) switch
        {
            ("stream-stream", "inner") => Stream("L").Join(Stream("R"), window, Pair),
            ("stream-stream", "left") => Stream("L").LeftJoin(Stream("R"), window, Pair),
            ("stream-stream", _) => Stream("L").OuterJoin(Stream("R"), window, Pair),
            ("stream-table", "inner") => Stream("L").Join(Table("R"), Pair),
            ("stream-table", _) => Stream("L").LeftJoin(Table("R"), Pair),
            ("table-table", "inner") => Table("L").Join(Table("R"), Pair).ToStream(),
            ("table-table", "left") => Table("L").LeftJoin(Table("R"), Pair).ToStream(),
            ("table-table", _) => Table("L").OuterJoin(Table("R"), Pair).ToStream(),
            ("foreign-key", "inner") => Table("L").Join(Table("R"), ForeignKeyOf, Pair).ToStream(),
            ("foreign-key", _) => Table("L").LeftJoin(Table("R"), ForeignKeyOf, Pair).ToStream(),
            _ => Table("L").GroupBy(static value => value[..1]).Aggregate(
                    static () => new Total(0, 0), static (total, row) => total.Add(1, long.Parse(row[1..])), static (total, row) =>
                        total.Add(-1, -long.Parse(row[1..])))
                .Select(static total => total.ToString()).ToStream(),
        };
    }

    private sealed record Total(long Count, long Sum)
    {
        public Total Add(long count, long sum) => new(Count + count, Sum + sum);

        public override string ToString() => $"{Count},{Sum}";
    }
}
