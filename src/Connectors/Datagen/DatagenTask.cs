namespace Platform.Connectors.Datagen;

internal sealed class DatagenTask(SourceTaskContext context) : SourceTask
{
    private const string TaskIdKey = "task.id";
    private const string GenerationKey = "task.generation";
    private const string IterationKey = "current.iteration";
    private const int MaxBatchRecords = 500;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private readonly string _topic = context.Config.Get(DatagenConnector.Topic);
    private readonly long _maxInterval = context.Config.Get(DatagenConnector.MaxInterval);
    private readonly long _limit = context.Config.Get(DatagenConnector.Iterations) is var count and > 0 ? count : long.MaxValue;
    private readonly OffsetMap _partition = new((TaskIdKey, context.Plugin.TaskId));
    private readonly List<SourceRecord> _records = [];
    private Func<(SchemaAndValue Key, SchemaAndValue Value)>? _generate;
    private long _generation;
    private long _iteration;
    private TimeSpan _untilNext;

    public override async ValueTask StartAsync(CancellationToken cancellation)
    {
        if ((await context.ReadOffsetsAsync(cancellation)).TryGetValue(_partition, out var offset))
        {
            _iteration = offset[IterationKey] is { Kind: ValueKind.Integer } iteration ? iteration.AsInt64() : 0;
            _generation = offset[GenerationKey] is { Kind: ValueKind.Integer } generation ? generation.AsInt64() : 0;
        }
        var seed = context.Config.Get(DatagenConnector.Seed);
        var random = seed is null ? new Random() : new Random(unchecked((((seed.Value * 31) + context.Plugin.TaskId) * 1_000_003) + _iteration).GetHashCode());
        _generate = DatagenConnector.CreateGenerator(context.Plugin, random, _iteration);
    }

    public override async ValueTask<IReadOnlyList<SourceRecord>> PollAsync(CancellationToken cancellation)
    {
        _records.Clear();
        var wait = _iteration >= _limit || _untilNext > MaxWait ? MaxWait : _untilNext;
        await Task.Delay(wait, cancellation);
        _untilNext -= wait;
        while (_untilNext <= TimeSpan.Zero && _iteration < _limit && _records.Count < MaxBatchRecords)
        {
            _records.Add(Next());
            _untilNext = TimeSpan.FromMilliseconds(Random.Shared.NextInt64(_maxInterval));
        }
        return _records;
    }

    private SourceRecord Next()
    {
        var (key, value) = _generate!();
        ConnectHeader[] headers =
        [
            new(GenerationKey, new(Schema.Int64, _generation)),
            new(TaskIdKey, new(Schema.Int64, context.Plugin.TaskId)),
            new(IterationKey, new(Schema.Int64, _iteration)),
        ];
        _iteration++;
        if (_iteration == _limit)
            context.Plugin.Logger.LogInformation("The task has generated all its iterations, and stays idle.");
        // The offset describes the next start.
        var offset = new OffsetMap((GenerationKey, _generation + 1), (IterationKey, _iteration));
        return new SourceRecord { Topic = _topic, Key = key, Value = value, Headers = headers, SourcePartition = _partition, SourceOffset = offset };
    }
}
