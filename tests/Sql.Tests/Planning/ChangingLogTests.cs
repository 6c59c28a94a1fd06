using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Client;
using Platform.Protocol.Messages;
using Platform.Protocol.Records;
using Platform.Sql.Catalog;
using Platform.Sql.Engine;
using Platform.Sql.Parsing;
using Platform.Sql.Planning;
using Platform.Sql.Planning.Bounded;
using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Streams;
using Platform.Streams.Runtime;
using Platform.Streams.Storage;
using Platform.Testing.Fakes;

namespace Platform.Sql.Tests.Planning;

/// <summary>A log changes while a bounded query reads it. The query is right, or its error has a remedy.</summary>
public sealed class ChangingLogTests : IAsyncLifetime
{
    private const string Sum = "SELECT SUM(n) FROM t;";

    private readonly FakeCluster _cluster = new FakeCluster().WithTopic("t");

    private FakePartition Log => _cluster["t"];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData(true, false, "11")]
    [InlineData(true, true, "12")]
    [InlineData(false, false, "11")]
    [InlineData(false, true, "12")]
    public async Task A_total_has_a_row_that_is_replaced_during_the_query(bool isTable, bool isCompacted, string total)
    {
        Append("a", "1");
        Append("b", "10");

        var rows = await RunAsync(Sum, isTable ? SourceKind.Table : SourceKind.Stream, () =>
        {
            Append("a", "2");
            if (isCompacted)
                Log.Batches.RemoveAt(0);
        });

        Assert.Equal(total, rows);
    }

    [Fact]
    public async Task The_advised_compaction_lag_gives_the_total_of_a_table_that_changes_before_each_fetch()
    {
        Append("b", "10");
        Append("a", "1");
        // The lag of this cleaner is a number of batches, so that the test does not depend on time.
        var compactionLag = 1;
        _cluster.Interfere(exchange =>
        {
            if (exchange.Request is not FetchRequest)
                return null;
            Append("a", "1");
            Log.Batches.RemoveRange(1, Math.Max(0, Log.Batches.Count - 1 - compactionLag));
            return null;
        });
        var error = await Assert.ThrowsAsync<SqlServiceException>(() => RunAsync(Sum, SourceKind.Table));
        Assert.Contains("Raise its min.compaction.lag.ms", error.Message);

        compactionLag = 10;

        Assert.Equal("11", await RunAsync(Sum, SourceKind.Table));
    }

    [Fact]
    public async Task The_advised_second_run_has_the_type_of_a_record_that_arrived_during_the_first()
    {
        const string Query = "SELECT n FROM t ORDER BY n;";
        Append("a", """{"n":1}""");
        Append("b", """{"n":10}""");
        var error = await Assert.ThrowsAsync<SqlException>(() => RunAsync(Query, declared: null, () =>
        {
            Append("a", """{"n":2.5}""");
            Log.Batches.RemoveAt(0);
        }));
        Assert.Contains("has changed its types. Run it again.", error.Message);

        Assert.Equal("2.5 10", await RunAsync(Query, declared: null));
    }

    [Fact]
    public async Task The_advised_second_run_reads_the_records_that_follow_a_truncation()
    {
        Append("a", "1");
        Append("b", "10");
        _cluster.Interfere<FetchRequest>(1, exchange =>
        {
            Log.TruncateTo(1);
            Log.LeaderEpoch++;
            Append("c", "100");
            var response = FakeData.NoRecords(exchange);
            response.Responses[0].Partitions[0].DivergingEpoch = new() { Epoch = 0, EndOffset = 1 };
            return new Reaction.Respond(response);
        });
        var error = await Assert.ThrowsAsync<StreamsException>(() => RunAsync(Sum, SourceKind.Stream));
        Assert.Contains("was truncated to offset 1 or deleted while the query was reading it. Run", error.Message);

        Assert.Equal("101", await RunAsync(Sum, SourceKind.Stream));
    }

    [Fact]
    public async Task The_advised_second_run_ends_where_a_new_leader_ends()
    {
        Append("a", "1");
        Append("b", "10");
        var isShorter = false;
        // The fake leader would delay each empty response.
        _cluster.Interfere(exchange =>
            isShorter && exchange.Request is FetchRequest { Topics: [{ Partitions: [{ FetchOffset: 1 }] }] }
                ? new Reaction.Respond(FakeData.NoRecords(exchange))
                : null);
        var error = await Assert.ThrowsAsync<SqlServiceException>(() => RunAsync(Sum, SourceKind.Stream, () =>
        {
            Log.TruncateTo(1);
            isShorter = true;
        }));
        Assert.Contains("offset 1, which existed when the query started. Run the query again.", error.Message);

        Assert.Equal("1", await RunAsync(Sum, SourceKind.Stream));
    }

    private void Append(string key, string value)
    {
        using var batch = new RecordBatchBuilder();
        batch.Append(timestamp: 1, Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value));
        Log.Append(batch.Build());
    }

    /// <summary>Returns the first column of each row. Without a declared kind, a sample gives the columns.</summary>
    private async Task<string> RunAsync(string text, SourceKind? declared, Action? afterPlanning = null)
    {
        await using var fetcher = new BatchFetcher(new ClientOptions { BootstrapServers = _cluster.BootstrapServers });
        var snapshot = await TopicSnapshot.TakeAsync(fetcher.Admin, "t", default);
        var source = declared is { } kind ? Declare(kind) : await InferAsync(fetcher, snapshot);
        using var directory = new TemporaryDirectory();
        using var state = StateDirectory.Open(directory.Path);
        var options = new SqlEngineOptions(fetcher.Admin.Cluster.Options, directory.Path);
        var log = new ProcessingLogWriter(options, fetcher.Admin, NullLogger.Instance);
        var services = new EngineServices(options, fetcher.Admin, Registry: null, state, log, NullLogger.Instance);
        var select = (SelectStatement)StatementParser.Parse(text, SqlCatalog.Empty.Types);
        using var memory = new QueryMemory(long.MaxValue, new BufferBudget(long.MaxValue));
        var query = new BoundedQuery(
            select.Query, source.Definition, SqlSettings.Default, ProcessingLog.None, memory, now: 0);
        using var run = new BoundedRun(services, new(query, source, snapshot), new QueryNotices(services));
        afterPlanning?.Invoke();
        var sink = new FirstColumnSink();
        await run.RunAsync(fetcher, sink, default);
        return string.Join(' ', sink.Values);
    }

    private static ScanSource Declare(SourceKind kind)
    {
        Column[] columns = [new("K", SqlType.String, ColumnRole.Key), new("N", SqlType.BigInt)];
        return new(new SourceDefinition("T", kind, columns, "t", new("KAFKA"), new("DELIMITED")));
    }

    private static async Task<ScanSource> InferAsync(BatchFetcher fetcher, TopicSnapshot snapshot)
    {
        var sample = new TopicSample("t", registry: null);
        await sample.AddAsync(fetcher, snapshot, records: 100, default);
        return await sample.InferAsync("T", default);
    }

    private sealed class FirstColumnSink : IResultSink
    {
        public List<Value> Values { get; } = [];

        public Task BeginAsync(string queryId, IReadOnlyList<Column> columns, CancellationToken cancellation) =>
            Task.CompletedTask;

        public Task WriteAsync(IReadOnlyList<ResultRow> rows, CancellationToken cancellation)
        {
            Values.AddRange(rows.Select(static row => row.Columns[0]));
            return Task.CompletedTask;
        }

        public Task WriteTextAsync(string text, CancellationToken cancellation) => Task.CompletedTask;

        public Task EndAsync(string? finalMessage, CancellationToken cancellation) => Task.CompletedTask;
    }
}
