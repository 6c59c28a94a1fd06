using Platform.Client;
using Platform.Connect;
using Platform.Connectors.Links;

namespace Platform.Tests.Links;

/// <summary>The task of a link without a worker, so that a test can stop it at any time.</summary>
internal sealed class RunningLink : IAsyncDisposable
{
    /// <summary>Most steps of a test wait for a refresh and a report. Links on workers keep the defaults.</summary>
    private const int IntervalMs = 200;

    private const int LastingMs = 3000;

    private readonly CancellationTokenSource _stopping = new();
    private readonly LinkTask _task;
    private readonly Task _running;

    /// <param name="name">The name of the link.</param>
    /// <param name="source">The bootstrap servers of the source.</param>
    /// <param name="target">The client of the target.</param>
    /// <param name="configs">Further configs, as NAME=VALUE.</param>
    public RunningLink(string name, string source, ClientOptions target, params string[] configs)
        : this(name, source, target, taskId: 0, configs)
    {
    }

    /// <summary>Runs one of several tasks.</summary>
    public RunningLink(string name, string source, ClientOptions target, int taskId, string[] configs)
    {
        string[] all =
            [$"source.cluster.bootstrap.servers={source}", "consumer.offset.sync.ms=100", "metadata.sync.ms=100",
                .. configs];
        var config = new Config([.. all.Select(text => text.Split('=', 2)).Select(parts => (parts[0], parts[1]))]);
        _task = new LinkTask(new PluginContext(config) { ConnectorName = name, Kafka = target, TaskId = taskId })
        {
            RefreshIntervalMs = IntervalMs,
            ReportIntervalMs = IntervalMs,
            LastingMs = LastingMs,
        };
        _running = RunAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        await _task.DisposeAsync();
        _stopping.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            await _task.StartAsync(_stopping.Token);
            while (true)
                await _task.PollAsync(_stopping.Token);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The test has stopped the link.
        }
    }
}
