using Microsoft.Extensions.Hosting;
using Platform.Api.SchemaRegistry.Leadership;
using Platform.Api.SchemaRegistry.Storage;
using Platform.Client;

namespace Platform.Api.SchemaRegistry.Exporters;

/// <summary>Keeps the exporters at work where the registry leads, and nowhere else.</summary>
internal sealed class ExporterRunner(
    ExporterStore exporters, ExporterLog log, ExporterWriter writer, SchemaStore store, ChangeIndex changes, ISchemaLog schemas,
    RegistryLeadership leadership, ApiOptions options, ILogger<ExporterRunner> logger) : BackgroundService
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    private readonly Dictionary<(string Name, Guid Run), (CancellationTokenSource Stop, Task Work)> _runs = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await schemas.Loaded.WaitAsync(stoppingToken);
            while (true)
            {
                await leadership.WhenKnownAsync().WaitAsync(stoppingToken);
                if (leadership.IsLeader)
                    await LeadAsync(stoppingToken);
                await Task.Delay(LookInterval, options.Time, stoppingToken);
            }
        }
        catch (OperationCanceledException)
        {
            // The process stops, or the topic's reader has stopped already.
            return;
        }
    }

    private async Task LeadAsync(CancellationToken stopping)
    {
        try
        {
            // When there are none yet, the request that makes the first one opens the topic.
            await log.ReadIfThereAsync(stopping);
            while (leadership.IsLeader)
            {
                var wanted = exporters.All.Where(one => one.State != StoredExporter.Paused);
                await MatchAsync(wanted.ToDictionary(one => (one.Name, one.Run)), stopping);
                await Task.Delay(LookInterval, options.Time, stopping);
            }
        }
        catch (KafkaException)
        {
            // The readers of the topics tell of it.
            await Task.Delay(RetryPause, options.Time, stopping);
        }
        finally
        {
            await MatchAsync([], CancellationToken.None);
        }
    }

    // An exporter with another order is another run: the old one ends before the new one begins.
    private async Task MatchAsync(Dictionary<(string Name, Guid Run), StoredExporter> wanted, CancellationToken stopping)
    {
        var ended = _runs.Where(run => !wanted.ContainsKey(run.Key) || run.Value.Work.IsCompleted).ToList();
        foreach (var (_, run) in ended)
            await run.Stop.CancelAsync();
        foreach (var (id, run) in ended)
        {
            await run.Work;
            run.Stop.Dispose();
            _runs.Remove(id);
        }
        foreach (var (id, exporter) in wanted.Where(one => !_runs.ContainsKey(one.Key)))
        {
            var stop = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            _runs.Add(id, (stop, Background.Run(options.Time, () => RunAsync(exporter, stop.Token))));
        }
    }

    private async Task RunAsync(StoredExporter exporter, CancellationToken stopping)
    {
        try
        {
            var planner = new ExportPlanner(store, changes, new ExportScope(exporter));
            await new ExporterRun(exporter, planner, schemas, writer, options).RunAsync(stopping);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            return;
        }
        catch (NotLeaderException)
        {
            // The new leader goes on with it.
            return;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            logger.ExporterFailed(error, exporter.Name);
            await Task.Delay(RetryPause, options.Time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}

internal static partial class ExporterRunnerMessages
{
    [LoggerMessage(LogLevel.Error, "The exporter {Exporter} stopped and is being restarted")]
    public static partial void ExporterFailed(this ILogger logger, Exception error, string exporter);
}
