using System.Diagnostics.Metrics;
using Platform.Client.Observability;

namespace Platform.Sql.Engine;

/// <summary>The metrics of the persistent queries on this server.</summary>
internal sealed class QueryMetrics : IDisposable
{
    private const string Prefix = "platform_sql_query_";
    private const string QueryLabel = "query_id";

    private readonly Meter _meter = new("Platform.Sql");
    private readonly Func<IEnumerable<RunningQuery>> _queries;

    public QueryMetrics(Func<IEnumerable<RunningQuery>> queries)
    {
        _queries = queries;
        AddCounter("processed_records_total", "Input records, including those of repartition topics.", static query => query.Counters?.ProcessedRecords);
        AddCounter("skipped_records_total", "Records that could not be decoded, or had an invalid timestamp.", static query => query.Counters?.SkippedRecords);
        AddCounter("late_records_total", "Records that were dropped because their window had closed.", static query => query.Counters?.LateRecords);
        AddCounter("failed_rows_total", "Rows for which an expression or the serialization failed.", static query => query.Counters?.FailedRows);
        AddGauge("active_tasks", "Tasks that this server runs or restores.", static query => query.Counters?.ActiveTasks);
        AddGauge("lag_records", "Input records that this server's tasks have not processed yet.", static query => query.Counters?.Lag);
        AddGauge("state_bytes", "Estimated size of the query's state on this server.", static query => query.Counters?.StateBytes);
        AddGauge("failed", "1 while an error has stopped the query on this server.", static query => query.Failure is null ? 0 : 1);
    }

    public void Dispose() => _meter.Dispose();

    private void AddCounter(string name, string description, Func<RunningQuery, long?> read) =>
        _meter.CreateObservableCounter(Prefix + name, () => Measure(read), unit: null, description, PrometheusExporter.Labels(QueryLabel));

    private void AddGauge(string name, string description, Func<RunningQuery, long?> read) =>
        _meter.CreateObservableGauge(Prefix + name, () => Measure(read), unit: null, description, PrometheusExporter.Labels(QueryLabel));

    private IEnumerable<Measurement<long>> Measure(Func<RunningQuery, long?> read) =>
        _queries().Select(query => new Measurement<long>(read(query) ?? 0, KeyValuePair.Create<string, object?>(QueryLabel, query.Definition.Id)));
}
