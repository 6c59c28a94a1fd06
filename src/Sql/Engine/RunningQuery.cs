using Platform.Client;
using Platform.Operations.Services;
using Platform.Sql.Catalog;
using Platform.Sql.Planning;
using Platform.Sql.Planning.Rows;
using Platform.Sql.Planning.Topologies;
using Platform.Sql.Types;
using Platform.Streams;
using Platform.Streams.Operators;
using Platform.Streams.State;
using Platform.Streams.Topologies;

namespace Platform.Sql.Engine;

/// <summary>This server's instance of a persistent query. It restarts after a failure, because the cause may have been corrected.</summary>
internal sealed class RunningQuery : IAsyncDisposable
{
    private readonly EngineServices _services;
    private readonly SqlSettings _settings;
    private readonly CancellationTokenSource _stop = new();
    private readonly MisplacedKeys _misplacedKeys;
    private readonly GrownTableWatch _grownTables;
    private readonly RecentRecordCounter _recent;
    private readonly Task _run;
    private volatile Instance? _instance;
    private volatile string? _failure;
    private volatile string? _lastRecordError;
    private volatile string? _positionWarning;
    private long _failedRows;

    /// <summary>The failed rows that were dropped, because the sink's format cannot hold them.</summary>
    private long _unwritableRows;

    public RunningQuery(
        EngineServices services, QueryDefinition definition, QueryDeployment deployment, QueryNeighbors neighbors)
    {
        Neighbors = neighbors;
        _services = services;
        _settings = SqlSettings.Restore(definition.Settings);
        Definition = definition;
        Deployment = deployment;
        _recent = new(services.Options.Time);
        _grownTables = new(services, deployment, AdviceOf(definition).MovedKeys);
        _misplacedKeys = new(definition.Sources, warning =>
        {
            services.Logger.KeysMisplaced(definition.Id, warning);
            services.ProcessingLog.Write(definition.Id, new ProcessingError(ProcessingErrorKind.Evaluation, "partitioning", warning));
        });
        _run = Background.Run(services.Options.Time, RunAsync);
    }

    public QueryDefinition Definition { get; }

    public QueryDeployment Deployment { get; }

    public QueryNeighbors Neighbors { get; }

    /// <summary>The error that stopped the query or that it keeps retrying, until it makes progress again.</summary>
    public string? Failure
    {
        get
        {
            if (_grownTables.Error is { } grown)
                return grown;
            if (_instance?.App is not { State: not StreamAppState.Failed } app)
                return _failure;
            return app.LastingError?.Message ?? (app.HasProgressed ? null : _failure);
        }
    }

    public TaskCounts? Tasks => _instance?.App is { } app ? new(app.RunningTasks, app.TotalTasks) : null;

    /// <summary>The last record that was skipped, or the last expression that failed.</summary>
    public string? LastRecordError => _lastRecordError;

    /// <summary>Why the results may be wrong although the query runs.</summary>
    public string? Warning => _misplacedKeys.Warning ?? _positionWarning;

    /// <summary>Null until the query is compiled.</summary>
    public QueryCounters? Counters => _instance?.App.Metrics is { } app
        ? new(app.ProcessedRecords, app.SkippedRecords, app.LateRecords, Volatile.Read(ref _failedRows), app.ActiveTasks, app.Lag, app.StateBytes,
            _misplacedKeys.Count)
        : null;

    /// <summary>Null until the query is compiled.</summary>
    public QueryRecords? Records => _instance?.App.Counters is { } counters
        ? new(counters.Read, counters.Written, SkippedOf(counters), counters.Late, _recent.Current)
        : null;

    /// <summary>The table's store, and those of its partitions that this server can read now.</summary>
    public (StateStore<SqlKey, Value[]> Store, Dictionary<int, IByteStore> Partitions)? LocalTable =>
        _instance is { Table: { } table } instance ? (table.Store, instance.App.LocalPartitionsOf(table.Store)) : null;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Background.WhenEnded(_run);
        _stop.Dispose();
    }

    private static ErrorAdvice AdviceOf(QueryDefinition query)
    {
        var kind = query.Sink.Kind.ToString().ToUpperInvariant();
        const string FromBeginning = "SET 'auto.offset.reset'='earliest'";
        var restart = query.Kind == QueryKind.InsertInto
            ? $"run TERMINATE {query.Id}, {FromBeginning}, and then the INSERT INTO statement again"
            : $"run DROP {kind} {Identifiers.Quote(query.Sink.Name)}, {FromBeginning}, and then its CREATE statement again";
        var policy = query.Sink.Kind == Syntax.SourceKind.Table ? " and cleanup.policy" : "";
        var rebuild = $"To rebuild the state from the records that the input still has, run REBUILD {query.Id};";
        return new(
            rebuild,
            $"To continue without the earlier results, create the topic with its former partition count{policy}. To start over, {restart}.")
        {
            MovedKeys = rebuild,
            Stop = $"run PAUSE {query.Id}",
            Start = $"run RESUME {query.Id}",
        };
    }

    private long SkippedOf(ProcessingCounters counters) => counters.Skipped + Volatile.Read(ref _unwritableRows);

    private async Task RunAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                _instance ??= Compile();
                await _grownTables.RunAsync(_instance.App, _stop.Token);
            }
            catch (Exception error) when (!_stop.IsCancellationRequested)
            {
                _failure = error.Message;
                var backoff = TimeSpan.FromMilliseconds(_settings.NumberOf(SqlSettings.RetryBackoffMs));
                _services.Logger.QueryFailed(Definition.Id, backoff.TotalSeconds, error.Message);
                await Task.Delay(backoff, _services.Options.Time, _stop.Token);
            }
        }
    }

    private Instance Compile()
    {
        if (Definition.PlanVersion > QueryDefinition.CurrentPlanVersion)
        {
            throw new StreamsException($"The query has plan version {Definition.PlanVersion}, which only a newer "
                + $"release can run. Upgrade this server. {AdviceOf(Definition).Rebuild}");
        }
        var failsOnRejection = _settings.IsEnabled(SqlSettings.FailOnRejectedResult);
        var query = QueryCompiler.Compile(Definition, Deployment.ApplicationId, _services.Registry, error =>
        {
            if (error.Kind == ProcessingErrorKind.Serialization && failsOnRejection)
                throw new StreamsException($"The result cannot be written to {error.Step}: {error.Message}");
            Interlocked.Increment(ref _failedRows);
            if (error.Kind == ProcessingErrorKind.Serialization)
                Interlocked.Increment(ref _unwritableRows);
            _lastRecordError = $"{error.Step}: {error.Message}";
            _services.ProcessingLog.Write(Definition.Id, error);
        }, Deployment.Keys);
        if (Deployment.Layout is { } stored && StateLayout.Of(query).ConflictWith(stored) is { } conflict)
            throw new StreamsException($"{conflict} {AdviceOf(Definition).Rebuild}");
        var options = _services.StreamsOptionsOf(_settings) with
        {
            Origin = new(Deployment.StartOffsetsByPartition(), Deployment.PositionTopicId),
            HasSingleTask = Deployment.Keys == KeyPlacement.SingleTask,
            Upstream = Neighbors.CompileWriters(_services),
            WritesLookupTable = Neighbors.WritesLookupTable,
            TopicsInWriteOrder = MovedKeys.TopicsInWriteOrder(query.Plan),
            OnWarning = warning => _positionWarning = warning,
            OnSkippedRecord = record =>
            {
                InvalidRecords.ThrowIfFatal(record, _settings);
                _lastRecordError = $"Skipped offset {record.Offset} of {record.TopicPartition}: {record.Reason}";
                _services.ProcessingLog.Write(Definition.Id, record);
            },
            OnRejectedResult = failsOnRejection ? null : cause =>
            {
                _lastRecordError = $"Skipped the result of offset {cause.Offset} of {cause.TopicPartition}: {cause.Reason}";
                _services.ProcessingLog.WriteRejected(Definition.Id, cause);
            },
            OnRound = counters => _recent.Observe(counters.Read, SkippedOf(counters), counters.Late),
            WatchPartitioning = _misplacedKeys.Watch,
            Advice = AdviceOf(Definition),
        };
        return new(new StreamApp(query.Topology, options), query.Table);
    }

    private sealed record Instance(StreamApp App, TableStore? Table);
}
