using System.Collections.Concurrent;
using Platform.Client.Network;
using Platform.Connect.Configuration;
using Platform.Connect.Herding;
using Platform.Connect.Membership;
using Platform.Connect.Plugins;
using Platform.Connect.Storage;
using Platform.Operations.Services;

namespace Platform.Connect.Workers;

/// <summary>Writes the statuses of this worker's connectors and tasks, and the topics that they use, to the status topic.</summary>
internal sealed class StatusPublisher(WorkerContext worker, StatusStore statuses, ConfigStore configs, IMembership membership, string workerId)
    : IAsyncDisposable
{
    /// <summary>Collects changes into one write, and slows two workers that briefly both claim a task.</summary>
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RetryBackoff = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LastWriteTimeout = TimeSpan.FromSeconds(2);

    private readonly bool _tracksTopics = worker.Config.Get(WorkerKeys.TrackTopics);
    private readonly ConcurrentDictionary<UsedTopic, int> _newTopics = new();
    private readonly Wakeup _wakeup = new(worker.Time);
    private readonly CancellationTokenSource _closing = new();
    private Func<IReadOnlyDictionary<WorkItem, WorkStatus>>? _local;
    private Task _loop = Task.CompletedTask;

    public void Start(Func<IReadOnlyDictionary<WorkItem, WorkStatus>> local)
    {
        _local = local;
        statuses.Changed += Wake;
        _loop = Background.Run(worker.Time, RunAsync);
    }

    public void Wake() => _wakeup.Set();

    public void OnTopicUsed(WorkItem task, string topic)
    {
        var used = new UsedTopic(task.Connector, topic);
        if (_tracksTopics && !statuses.Current.Topics.Contains(used) && _newTopics.TryAdd(used, task.Task))
            Wake();
    }

    /// <summary>Writes the final statuses, if Kafka is available.</summary>
    public async ValueTask DisposeAsync()
    {
        await Background.CancelAsync(worker.Time, _closing);
        Wake();
        await _loop;
        using var timeout = new CancellationTokenSource(LastWriteTimeout, worker.Time);
        if (_local is not null)
            await Background.WhenEnded(WriteChangesAsync(timeout.Token));
    }

    private async Task RunAsync()
    {
        while (!_closing.IsCancellationRequested)
        {
            try
            {
                if (await WriteChangesAsync(_closing.Token))
                    await Task.Delay(WriteInterval, worker.Time, _closing.Token);
                else
                    await _wakeup.WaitAsync(Timeout.Infinite);
            }
            catch (Exception error) when (error is KafkaException or ConnectException or OperationCanceledException)
            {
                if (!_closing.IsCancellationRequested)
                    worker.Logger.LogWarning("Writing to the status topic failed and is retried: {Reason}", error.Message);
                await Background.WhenEnded(Task.Delay(RetryBackoff, worker.Time, _closing.Token));
            }
        }
    }

    private async Task<bool> WriteChangesAsync(CancellationToken cancellation)
    {
        var member = membership.Current;
        var stored = statuses.Current;
        var config = configs.Current;
        var nowMs = worker.Time.GetUtcNow().ToUnixTimeMilliseconds();
        // Only the dictionary's own ToArray is atomic. LINQ copies it in two steps, and fails if a task adds a topic in between.
        var newTopics = _newTopics.ToArray().OrderBy(topic => topic.Key.ToString(), StringComparer.Ordinal).ToList();
        List<StateEntry> entries =
        [
            .. StatusPlan.Changes(stored, config, _local!(), workerId, member.Led)
                .Select(change => ClusterStatus.Record(change.Item, change.Status, member.Generation)),
            .. newTopics.Where(topic => config.Connectors.ContainsKey(topic.Key.Connector))
                .Select(topic => ClusterStatus.Record(topic.Key, topic.Value, nowMs)),
        ];
        await statuses.WriteAsync(entries, cancellation);
        foreach (var topic in newTopics)
            _newTopics.TryRemove(topic.Key, out _);
        return entries.Count > 0;
    }
}
