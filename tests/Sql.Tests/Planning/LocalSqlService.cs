using Platform.Client.Producing;
using Platform.Serialization.Registry;
using Platform.Sql.Catalog;
using Platform.Sql.Parsing;
using Platform.Sql.Planning;
using Platform.Sql.Planning.Bounded;
using Platform.Sql.Planning.Queries;
using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Streams;

namespace Platform.Sql.Tests.Planning;

/// <summary>A query for a client, with the rows that it has sent so far.</summary>
internal sealed record LocalResult(ClientQuery Query, List<ResultRow> Rows);

/// <summary>Runs statements without a broker. All topics share one log, and every query reads it from the start.</summary>
internal sealed class LocalSqlService(SchemaRegistryClient? registry = null) : ISqlCluster
{
    private readonly List<ProducerRecord> _log = [];
    private readonly Dictionary<string, RunningQuery> _running = [];

    public SchemaRegistryClient? Registry => registry;

    public SqlCatalog Catalog { get; private set; } = SqlCatalog.Empty;

    public SqlSettings Settings { get; set; } = SqlSettings.Default;

    /// <summary>Whether new persistent queries hold their results back until <see cref="Commit"/>.</summary>
    public bool IsCaching { get; set; }

    public Dictionary<string, SqlTopic> Topics { get; } = [];

    public List<ProcessingError> Errors { get; } = [];

    public IEnumerable<SkippedRecord> Skipped => _running.Values.SelectMany(query => query.Driver.Skipped);

    public Task<SqlTopic?> DescribeTopicAsync(string name, CancellationToken cancellation) => Task.FromResult(Topics.GetValueOrDefault(name));

    public Statement Parse(string text) => StatementParser.Parse(text, Catalog.Types);

    public List<ProducerRecord> RecordsOf(string topic) => _log.FindAll(record => record.Topic == topic);

    public Topology TopologyOf(string sink) => _running[Catalog.CreatorOf(sink)!.Id].Persistent!.Topology;

    /// <summary>Runs each statement of a script, and returns the plan of the last one that has a plan.</summary>
    public async Task<StatementPlan?> ExecuteAsync(string script)
    {
        StatementPlan? plan = null;
        foreach (var part in Script.Split(script))
        {
            var statement = Parse(part.Text);
            if (statement is InsertValues insert)
            {
                var inserter = new RowInserter(Catalog.GetSource(insert.Target, insert.Position), Settings, registry);
                var record = await inserter.RecordOfAsync(insert, default);
                Produce(new ProducerRecord(record.Topic, record.Value, record.Key) { Timestamp = record.Timestamp ?? 0 });
                continue;
            }
            plan = await StatementPlanner.PlanAsync(statement, Catalog, Settings, this, default);
            await ApplyAsync(plan);
        }
        return plan;
    }

    /// <summary>Plans a bounded query over a stream or table. Returns false for another statement.</summary>
    public bool TryPlanBounded(string text)
    {
        if (Parse(text) is not SelectStatement { Query: var query } || !BoundedQuery.Handles(query, Catalog))
            return false;
        var source = Catalog.GetSource(query.From.Name, query.From.Position);
        ClauseRules.CheckPull(query, source.Kind, Settings);
        using var memory = new QueryMemory(long.MaxValue, new(long.MaxValue));
        return new BoundedQuery(query, source, Settings, ProcessingLog.None, memory, now: 0).Columns.Count > 0;
    }

    public async Task<LocalResult> SelectAsync(string text)
    {
        var query = QueryCompiler.Compile(((SelectStatement)Parse(text)).Query, Catalog, Settings, Errors.Add);
        var result = new LocalResult(query, []);
        if (query is TablePullQuery pull)
        {
            result.Rows.AddRange(Read(pull).Select(record => pull.RowOf(record)).OfType<Value[]>().Select(row => new ResultRow(row, IsTombstone: false)));
            return result;
        }
        await StatementPlanner.CheckTopicsAsync(query.Plan, this, default);
        var id = $"transient_{Guid.NewGuid():N}";
        _running[id] = new(new(((StreamingQuery)query).BuildTopology(id, registry, result.Rows.Add)), query.Plan.Topics);
        CatchUp();
        return result;
    }

    public void Produce(ProducerRecord record)
    {
        _log.Add(record);
        CatchUp();
    }

    public void Commit()
    {
        foreach (var query in _running.Values.Where(static query => query.Sink is not null))
        {
            query.Driver.Commit();
            _log.AddRange(query.Driver.ReadSerialized(query.Sink!));
        }
        CatchUp();
    }

    private async Task ApplyAsync(StatementPlan plan)
    {
        foreach (var topic in plan.TopicsToCreate)
            Topics.Add(topic.Name, topic);
        foreach (var (subject, schema) in plan.SchemasToRegister)
            await registry!.RegisterAsync(subject, schema);
        if (plan.Change is null)
            return;

        // The server stores each change as JSON.
        var change = CatalogChange.FromJson(plan.Change.ToJson());
        Catalog = Catalog.Apply(change);
        foreach (var id in change.TerminatedQueries ?? [])
            _running.Remove(id);
        foreach (var topic in plan.TopicsToDelete)
            Topics.Remove(topic);
        if (change.Query is not { } definition)
            return;
        var query = QueryCompiler.Compile(definition, definition.Id, registry, Errors.Add);
        _running[definition.Id] = new(new(query.Topology, IsCaching), query.Plan.Topics)
        {
            Persistent = query,
            Sink = definition.Sink.Topic,
            Position = _running.GetValueOrDefault(definition.Id)?.Position ?? 0,
        };
        CatchUp();
    }

    private IEnumerable<StreamRecord<SqlKey, Value[]>> Read(TablePullQuery pull)
    {
        var owner = _running[pull.QueryId];
        var store = owner.Persistent!.Table!.Store;
        var view = owner.Driver.Query(store);
        if (pull.Keys is { } keys)
            return keys.SelectMany(view.Find);
        var partitions = Topics[owner.Topics[0]].Partitions;
        return view.All().OrderBy(record => Murmur2.Partition(store.PartitionKey(record.Key with { Window = null }), partitions));
    }

    private void CatchUp()
    {
        while (_running.Values.FirstOrDefault(query => query.Position < _log.Count) is { } query)
        {
            var record = _log[query.Position++];
            if (!query.Topics.Contains(record.Topic))
                continue;
            query.Driver.Write(record);
            if (query.Sink is not null)
                _log.AddRange(query.Driver.ReadSerialized(query.Sink));
        }
    }

    private sealed record RunningQuery(TopologyTestDriver Driver, IReadOnlyList<string> Topics)
    {
        public PersistentQuery? Persistent { get; init; }

        public string? Sink { get; init; }

        /// <summary>The index of the next record of the log.</summary>
        public int Position { get; set; }
    }
}
