using System.Diagnostics.Metrics;
using Platform.Client.Observability;
using Platform.Connect.Herding;
using Platform.Connect.Plugins;
using Platform.Connect.Tasks;

namespace Platform.Connect.Workers;

/// <summary>The metrics of a worker, under the Prometheus names that Strimzi gives Apache Kafka's. A failed task keeps its metrics.</summary>
/// <remarks>Prometheus reserves the suffix <c>_count</c> for histograms, so gauges end in a plural instead.</remarks>
internal sealed class WorkerMetrics : IDisposable
{
    private const string Prefix = "kafka_connect_";
    private const string ConnectorLabel = "connector";
    private const string TaskLabel = "task";
    private const string StatusLabel = "status";

    private readonly Meter _meter = new("Platform.Connect");
    private readonly Worker _worker;

    public WorkerMetrics(Worker worker)
    {
        _worker = worker;
        AddWorkerGauge("worker_connectors", "Connectors on this worker.", () => Connectors.Count());
        AddWorkerGauge("worker_tasks", "Tasks on this worker.", () => Tasks.Count());
        AddWorkerGauge("worker_rebalance_epoch", "Generation of the worker's group; -1 while the worker is not a member.", () => worker.Member.Generation);
        Gauge("connector_status", "1 for the current state of each connector.", [ConnectorLabel, StatusLabel],
            () => Connectors.Select(runner => Measure(1, (ConnectorLabel, runner.Item.Connector), (StatusLabel, NameOf(runner.Status.State)))));
        Gauge("connector_task_status", "1 for the current state of each task.", [ConnectorLabel, StatusLabel, TaskLabel],
            () => Tasks.Select(runner =>
                Measure(1, (ConnectorLabel, runner.Item.Connector), (StatusLabel, NameOf(runner.Status.State)), (TaskLabel, $"{runner.Item.Task}"))));
        Gauge("connector_task_warning", "1 while the status of a task has a warning.", [ConnectorLabel, TaskLabel],
            () => Tasks.Select(runner => Measure(runner.Status.Warning is null ? 0 : 1,
                (ConnectorLabel, runner.Item.Connector), (TaskLabel, $"{runner.Item.Task}"))));
        AddTaskCount("total", "Tasks of each connector on this worker.", _ => true);
        foreach (var state in (WorkState[])[WorkState.Running, WorkState.Paused, WorkState.Failed, WorkState.Unassigned, WorkState.Restarting])
            AddTaskCount(NameOf(state), $"{state} tasks of each connector on this worker.", runner => runner.Status.State == state);

        AddCounter("source_task_source_record_poll_total", "Records that a source task has polled.", PluginKind.Source, task => task.Read);
        AddCounter("source_task_source_record_write_total", "Records that a source task has sent to Kafka.", PluginKind.Source, task => task.Written);
        AddCounter("sink_task_sink_record_read_total", "Records that a sink task has consumed.", PluginKind.Sink, task => task.Read);
        AddCounter("sink_task_sink_record_send_total", "Records that were put into a sink task.", PluginKind.Sink, task => task.Written);
        AddCounter("connector_task_offset_commit_total", "Successful offset commits.", null, task => task.Commits);
        AddCounter("connector_task_offset_commit_failure_total", "Failed offset commits.", null, task => task.FailedCommits);
        AddCounter("task_error_total_record_errors", "Records that could not be processed.", null, task => task.Errors);
        AddCounter("task_error_total_records_skipped", "Records that were skipped because of errors.tolerance=all.", null, task => task.Skipped);
        AddCounter("task_error_total_retries", "Retries after temporary failures.", null, task => task.Retries);
        AddCounter("task_error_deadletterqueue_produce_requests", "Records that were sent to the dead-letter topic.", PluginKind.Sink,
            task => task.DeadLetters);
        Gauge("task_error_last_error_timestamp", "Time of the last bad record, in milliseconds since 1970.", [ConnectorLabel, TaskLabel],
            () => PerTask(null, task => task.LastErrorAtMs));
        Gauge("sink_task_partitions", "Partitions that a sink task owns.", [ConnectorLabel, TaskLabel],
            () => PerTask(PluginKind.Sink, task => task.Partitions));
        Gauge("source_task_slot_retained_wal_bytes", "WAL that PostgreSQL retains for the task's replication slot.",
            [ConnectorLabel, TaskLabel],
            () => PerTask(PluginKind.Source, task => task.RetainedBytes).Where(sample => sample.Value >= 0));
    }

    private IEnumerable<WorkRunner> Connectors => _worker.Runners.Values.Where(runner => !runner.Item.IsTask);

    private IEnumerable<WorkRunner> Tasks => _worker.Runners.Values.Where(runner => runner.Item.IsTask);

    public void Dispose() => _meter.Dispose();

    private static string NameOf(WorkState state) => state.ToString().ToLowerInvariant();

    private static Measurement<long> Measure(long value, params (string Name, string Value)[] labels) =>
        new(value, labels.Select(label => new KeyValuePair<string, object?>(label.Name, label.Value)));

    private IEnumerable<Measurement<long>> PerTask(PluginKind? kind, Func<TaskCounters, long> read) => Tasks
        .Where(runner => kind is null || runner.Plugin?.Kind == kind)
        .Select(runner => Measure(read(runner.Counters), (ConnectorLabel, runner.Item.Connector), (TaskLabel, $"{runner.Item.Task}")));

    private void Gauge(string name, string description, string[] labels, Func<IEnumerable<Measurement<long>>> observe) =>
        _meter.CreateObservableGauge(Prefix + name, observe, unit: null, description, PrometheusExporter.Labels(labels));

    private void AddWorkerGauge(string name, string description, Func<long> read) => Gauge(name, description, [], () => [Measure(read())]);

    private void AddTaskCount(string state, string description, Func<WorkRunner, bool> isCounted) =>
        Gauge($"worker_connector_{state}_tasks", description, [ConnectorLabel],
            () => Tasks.GroupBy(runner => runner.Item.Connector).Select(tasks => Measure(tasks.Count(isCounted), (ConnectorLabel, tasks.Key))));

    private void AddCounter(string name, string description, PluginKind? kind, Func<TaskCounters, long> read) =>
        _meter.CreateObservableCounter(Prefix + name, () => PerTask(kind, read), unit: null, description, PrometheusExporter.Labels(ConnectorLabel, TaskLabel));
}
